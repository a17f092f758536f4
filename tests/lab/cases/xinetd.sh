# shellcheck shell=bash
# Somebody stops xinetd, which serves the check, or removes it and installs it again while clients ask. An apply reloads it.
# shellcheck source=common.sh
. "$LAB_DIR/cases/common.sh"

apt() { node_exec "$1" env DEBIAN_FRONTEND=noninteractive apt-get -y -q -o Dpkg::Use-Pty=0 "${@:2}" >"$LAB_RUN/$1.apt" 2>&1; }
got() { apt "$@" || wrong "$1: apt ${*:2}: $(tail -n 5 "$LAB_RUN/$1.apt")"; }

locked() { node_exec "$1" flock /var/lib/cmonha-ui/lock "${@:2}"; }
is_guarded() { wait_until 5 node_exec "$1" systemctl is-active --quiet cmonha-ui-xinetd.service || wrong "the guard of xinetd does not run"; }

# An inspection has the lock while it compares the certificate. The second stop only waits for the first one.
stopped_during_an_inspection() {
	local node
	node=$(other "$(leader)")
	is_guarded "$node"
	locked "$node" sh -ec 'systemctl --no-block stop xinetd.service; sleep 1'
	node_exec "$node" systemctl stop xinetd.service
	wait_until 5 socket_serves "$node" || wrong "systemd's socket has not taken over"
	wait_until 5 check_says "$node" 503 || wrong "the check does not answer"
	back_to_xinetd "$node"
	serves "$node"
}

stopped_during_a_long_run() {
	local node
	node=$(other "$(leader)")
	is_guarded "$node"
	locked "$node" systemctl stop xinetd.service
	wait_until 5 unit_logged "$node" cmonha-ui-xinetd.service 'if xinetd stays stopped, run: cmonha-ui apply' ||
		wrong "the guard gives up without a word"
	! socket_serves "$node" || wrong "the guard has changed the node without the lock"
	node_exec "$node" cmonha-ui apply || wrong "apply failed"
	wait_until 5 check_says "$node" 503 || wrong "the remedy does not bring the check back"
	serves "$node"
}

# An apply switches the files, the check exits because of that, and xinetd starts the next check before its reload, with the former
# name. On a busy node that process reads its files only after the reload. The two scripts below force this order.
renamed_while_the_check_starts() {
	local node
	node=$(other "$(leader)")
	node_exec "$node" install -D /dev/stdin /usr/local/sbin/slow-check <<-'END'
		#!/bin/sh
		if [ -e /tmp/slow ] && [ ! -e /tmp/reloaded ]; then
			touch /tmp/started
			until [ -e /tmp/reloaded ]; do sleep 0.1; done
			sleep 1
		fi
		exec /usr/sbin/cmonhachk "$@"
	END
	node_exec "$node" sh -ec 'cd /etc/cmonha-ui; mkdir -p templates
		sed s,/usr/sbin/cmonhachk,/usr/local/sbin/slow-check, /usr/share/cmonha-ui/templates/xinetd >templates/xinetd
		cmonha-ui apply' >/dev/null
	node_exec "$node" install -D -m 0644 /dev/stdin /run/systemd/system/xinetd.service.d/late.conf <<-'END'
		[Service]
		ExecReload=
		ExecReload=/bin/sh -c 'until [ -e /tmp/started ]; do sleep 0.1; done; pkill -HUP -ox xinetd; touch /tmp/reloaded'
	END
	node_exec "$node" sh -ec "systemctl daemon-reload; touch /tmp/slow
		sed -i 's/^\[node $node\]/[node renamed]/' /etc/cmonha-ui/cluster.conf; cmonha-ui apply" >/dev/null || wrong "apply failed"
	node_exec "$node" test -e /tmp/reloaded || wrong "xinetd was not reloaded"
	status_has "$node" '.node == "renamed"' || wrong "the check has kept the former name"
	"$LAB" copy "$LAB_RUN/cluster.conf" "$node:/etc/cmonha-ui/cluster.conf"
	node_exec "$node" sh -ec 'rm -r /run/systemd/system/xinetd.service.d /etc/cmonha-ui/templates; systemctl daemon-reload
		cmonha-ui apply; rm /usr/local/sbin/slow-check /tmp/slow /tmp/started /tmp/reloaded' >/dev/null
	serves "$node"
}

removed_on_the_leader() {
	local node
	node=$(leader)
	page "$node"
	every_try got "$node" purge xinetd
	socket_serves "$node" || wrong "systemd's socket does not serve the check"
	node_exec "$node" test ! -e /etc/xinetd.d/cmonhachk || wrong "xinetd's file is still there"
	serves "$node"
}

# Nor does an upgrade of this package take the check from the socket. An administrator's apply does.
installed_again() {
	local node
	node=$(leader)
	# shellcheck disable=SC2317 # called by every_try
	comes_back() { got "$node" install xinetd && got "$node" install --reinstall cmonha-ui; }
	every_try comes_back
	socket_serves "$node" || wrong "systemd's socket does not serve the check any more"
	serves "$node"
	node_exec "$node" cmonha-ui apply || wrong "apply failed"
	node_exec "$node" test -e /etc/xinetd.d/cmonhachk || wrong "apply does not select xinetd"
	serves "$node"
}

# Where the cluster file says xinetd, nothing takes its place; apt and status report what is missing.
named_in_the_file() {
	local node
	node=$(other "$(leader)")
	node_exec "$node" sh -c 'printf "\n[check]\nserver = xinetd\n" >>/etc/cmonha-ui/cluster.conf && cmonha-ui apply' || wrong "apply failed"
	got "$node" purge xinetd
	grep -q 'xinetd is not installed, so the check is not served' "$LAB_RUN/$node.apt" || wrong "apt does not say it: $(tail -n 5 "$LAB_RUN/$node.apt")"
	! node_exec "$node" cmonha-ui status >"$LAB_RUN/status" || wrong "status does not report it"
	grep -q '^problem: /usr/sbin/xinetd: not installed, so nothing serves the check: install xinetd, or set server = auto' "$LAB_RUN/status" ||
		wrong "$(cat "$LAB_RUN/status")"
	got "$node" install xinetd
	serves "$node"
	"$LAB" copy "$LAB_RUN/cluster.conf" "$node:/etc/cmonha-ui/cluster.conf"
	node_exec "$node" cmonha-ui apply
	serves "$node"
}

t_run "xinetd is stopped while the lock is held for a moment: systemd's socket takes over" stopped_during_an_inspection
t_run "the lock stays held: xinetd stops all the same, and the remedy in the journal works" stopped_during_a_long_run
t_run "a node is renamed while xinetd starts a check with the former name: that check is replaced" renamed_while_the_check_starts
t_run "xinetd is purged on the leader's node: systemd's socket takes over, every try meets the leader" removed_on_the_leader
t_run "xinetd is installed again, then the package: every try meets the leader" installed_again
t_run "server = xinetd, and it is purged: apt and status say what is missing" named_in_the_file
