# shellcheck shell=bash
# The one assertion in which every way of installing ends. The files route-* source it.
# shellcheck source=web-ui.sh
. "$LAB_DIR/cases/web-ui.sh"
# shellcheck source=ssh.sh
. "$LAB_DIR/cases/ssh.sh"

sees_leader() { has_one_leader && [ "${BASH_REMATCH[0]}" = "$(data_from "$SITE" -L)" ]; }
has_all_sessions() { log_in "$SITE" -m 60 && [ "$(grep -o '~cc[0-9]:' "$LAB_RUN/cookies" | wc -l)" = "${#NODES[@]}" ]; }

# finish_as_printed NODE LOG: runs the step that the installation has printed into LOG, as it stands. Until then, verify names it.
finish_as_printed() {
	local step
	step=$(tr -d '\r' <"$2" | sed -n '/^One step is left/,$s/^    \(cmonha-ui .*\)/\1/p' | head -n 1)
	[ -n "$step" ] || wrong "the installation names no finishing step: $(tail -n 20 "$2")"
	quietly ssh_between_nodes
	all_well
	node_exits 0 "$(other "$1")" cmonha-ui verify
	said "^note: .*\"$step\""
	node_exits 0 "$1" sh -c "$step"
}

# A client that knows only the certificate and the passwords of cc1 opens the UI and the cluster page of this node.
has_the_secrets_of_cc1() {
	local user trusting=(curl -sSf -m 60 -o /dev/null --cacert "$LAB_RUN/authority.pem" --connect-to "::$(node_address "$1"):")
	node_exec cc1 openssl x509 -in /etc/cmonha-ui/certificate.pem >"$LAB_RUN/authority.pem"
	node_exec client "${trusting[@]}" "$SITE:81/" || wrong "$1 does not present the certificate of cc1"
	for user in admin stats; do
		node_exec client "${trusting[@]}" -u "$user:$(node_exec cc1 sed -n "s/^$user //p" /etc/cmonha-ui/stats.passwords)" "$SITE:9600/" ||
			wrong "$1 refuses the password that $user has on cc1"
	done
}

is_the_readmes_cluster() {
	local node lost
	all_well
	for node in "${NODES[@]}"; do
		has_the_secrets_of_cc1 "$node"
		node_exits 0 "$node" cmonha-ui verify
		! grep -E '^note: .*(certificate|password|apply --cluster)' "$LAB_RUN/said" || wrong "verify on $node still has that note"
	done

	rm -f "$LAB_RUN/cookies"
	wait_until 5 has_all_sessions || wrong "the login is not shared: $(cat "$LAB_RUN/cookies")"
	wait_until 5 sees_leader || wrong "the user gets no data: $(plugin)"
	make_leader "$(other "$(settled_leader)")"
	wait_until 5 sees_leader || wrong "a change of leader has logged the user out"

	lost=$(browser -f "$SITE/node.txt")
	"$LAB" power-off "$lost" >/dev/null
	wait_until 10 sees_leader || wrong "the loss of $lost, which served the user, has logged them out"
	"$LAB" boot "$lost"
	all_well
}

# t_route NAME
t_route() { t_run "$1: one certificate, the same passwords, verify on every node, and a login that outlives the leader and its node" is_the_readmes_cluster; }

# boot_from IMAGE: all nodes become new machines with that disk.
boot_from() {
	local node
	for node in "${NODES[@]}"; do
		"$LAB" power-off "$node" >/dev/null
		"$LAB" reinstall "$node" "$1"
	done
	for node in "${NODES[@]}"; do "$LAB" boot "$node" --no-wait; done
	for node in "${NODES[@]}"; do "$LAB" boot-wait "$node"; done
}

# pose_as_ubuntu NODE: its keepalived describes itself as that of Ubuntu 22.04, which needs VRRP version 2.
pose_as_ubuntu() {
	node_exec "$1" sh -c 'cd /usr/local/sbin && cat >keepalived && chmod +x keepalived' <<-'END'
		#!/bin/sh
		[ "$1" = --version ] || exec /usr/sbin/keepalived "$@"
		printf 'Keepalived v2.2.4\n\nconfigure options: CFLAGS=-flto=auto\n' >&2
	END
}
