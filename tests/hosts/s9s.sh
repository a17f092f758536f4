# shellcheck shell=sh
# Functions for tests on hosts whose role comes from s9s. Source this file after functions.sh.

all_report() { for node in $NODES; do reports "$node" "$1" || return; done; }
failed_logins() { for node in $NODES; do sim "$node" status; done | jq -s 'map(.counters.failed_logins) | add'; }
have_failed() { is "$1 logins have failed" test "$(failed_logins)" -eq "$1"; }
leads() { reports "$1" '.role == "leader" and .source == "s9s"' && all_report '.shown and .web_ui.reaches_leader'; }
set_password() { host exec "$1" sed -i "s/^cmon_password.*/cmon_password = \"$2\"/" /etc/s9s.conf; }

# Root's home is then /var/lib, and not that of whoever runs the test.
install_s9s() {
	for node in $NODES; do
		give_s9s "$node"
		host exec "$node" sed -i '/^root:/s|:/root:|:/var/lib:|' /etc/passwd
	done
}

# is_stopped_by HOST NODES: HOST reports that the refusals of these nodes keep its s9s from running.
is_stopped_by() { reports "$1" "any(.problems[].text; test(\"CMON refused its login on $2: \"))"; }

# record_runs: from now on each run of s9s as root adds a line to /run/s9s-runs of its host, which `runs HOST` counts.
record_runs() {
	for node in $NODES; do
		put "$node" /usr/local/sbin/s9s <<-'END'
			#!/bin/sh
			echo >>/run/s9s-runs
			exec /usr/bin/s9s "$@"
		END
		host exec "$node" sh -c 'chmod 755 /usr/local/sbin/s9s && : >/run/s9s-runs'
	done
}
runs() { wc -l <"$HOSTS/$1/run/s9s-runs"; }

# The stand-in for systemd only queues what the watcher starts.
was_queued() { events "$1" | grep -qx 'queue cmonha-ui-s9s.service'; }
run_unit() {
	eventually "the watcher of $1 starts the unit" was_queued "$1"
	exits 0 "$1" systemctl start cmonha-ui-s9s.service
}

# asks_again HOST: its s9s poller has once more run s9s, or decided not to.
asked_at() { host exec "$1" cat /run/cmonha-ui/s9s.json | jq .asked; }
asked_after() { [ "$(asked_at "$1")" -gt "$2" ]; }
asks_again() { eventually "the s9s poller of $1 still runs" asked_after "$1" "$(asked_at "$1")"; }
