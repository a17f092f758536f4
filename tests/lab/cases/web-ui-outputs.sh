# shellcheck shell=bash
# The output that cmonha-ui(8) shows has the form of the real one, and the way in of cmonha-ui-troubleshooting(7) works.
# Needs: nodes with the dependencies
# shellcheck source=common.sh
. "$LAB_DIR/cases/common.sh"
# shellcheck source=readme-steps.sh
. "$LAB_DIR/cases/readme-steps.sh"
# shellcheck source=manual-steps.sh
. "$LAB_DIR/cases/manual-steps.sh"

# form: leaves of each line what is the same in every run, and prints each such line once.
form() {
	sed -E '/^# cmonha-ui|^cmonha-ui: still waiting for|^$/d; s/\b[0-9a-f]{16}\b|(\b[0-9A-F]{2}:){3}[0-9A-F]{2}/SUM/; s/[0-9][0-9.]*/0/g; s/ +/ /g; s/…/.../; s/(cc0, )+//' |
		sed -E 's/^cc0 (leader|follower) (leader|follower) (0|-) (cc0|idle) /NODE /' | sort -u
}

# prints_like FILE COMMAND...: on cc1.
prints_like() {
	node_exec cc1 cmonha-ui "${@:2}" >"$LAB_RUN/said" 2>&1 || true
	diff <(form <"$1") <(form <"$LAB_RUN/said") >"$LAB_RUN/difference"
}
is_shown_in() { wait_until 10 prints_like "$@" || wrong "the form of \"${*:2}\" has changed: $(cat "$LAB_RUN/difference")"; }
is_shown() {
	manual_block 8 "$1" 1 >"$LAB_RUN/shown"
	# shellcheck disable=SC2086 # words
	is_shown_in "$LAB_RUN/shown" $1
}

installation() {
	quietly ssh_between_nodes
	quietly readme_install "$PACKAGE"
	make_leader cc3
	quietly readme_set_up cc1
	node_exits 0 cc1 cmonha-ui status --cluster
	shows cc3
	all_well
}

healthy_cluster() {
	is_shown 'status --cluster'
	is_shown status
	is_shown verify
}

# Which further events are recorded depends on the moment of the election.
has_lines_of_history() {
	node_exec cc1 cmonha-ui history --since "$1" >"$LAB_RUN/said"
	manual_block 8 history 1 | form | comm -23 - <(form <"$LAB_RUN/said") >"$LAB_RUN/difference"
	[ ! -s "$LAB_RUN/difference" ]
}
incident() {
	local since
	since=$(date -u '+%F %T')
	"$LAB" power-off cc3 >/dev/null
	wait_until 20 has_one_leader || wrong "no leader was elected"
	"$LAB" boot cc3
	wait_until 20 has_lines_of_history "$since" || wrong "history lacks: $(cat "$LAB_RUN/difference"); it has: $(cat "$LAB_RUN/said")"
	all_well
}

# The leader port accepts requests and answers none, so that the web UI cannot fall back by itself.
way_in() {
	local heading='I need ClusterControl now, and suspect this package' leader own
	leader=$(settled_leader) own=https://$(node_address "$leader")
	"$LAB" kill "$leader" cmonha-ui-leader.service STOP >/dev/null
	! log_in "$own" -m 2 || wrong "the web UI works without its leader port"
	manual_run "$leader" "$heading" 1
	shows "$leader" "$own"
	"$LAB" kill "$leader" cmonha-ui-leader.service CONT >/dev/null
	manual_run "$leader" "$heading" 2
	said 'follows the leader'
	all_well
	shows "$leader"
}

# manual_line NODE NUMBER LINE: runs one line of that example below $heading.
manual_line() { quietly node_exec "$1" bash -ec "$(manual_block 7 "$heading" "$2" | sed -n "$3p")" </dev/null; }
opens_page() { node_exec client curl -fsk -m 2 "https://$LAB_VIP/node.txt"; }

# Neither program can start. Each failed start of keepalived would delete the address, and each of HAProxy redirect it.
address_by_hand() {
	local heading='I need ClusterControl now, and suspect this package' leader
	leader=$(settled_leader)
	on_all node_exec sh -ec 'for unit in haproxy keepalived; do
			mkdir /run/systemd/system/cmonha-ui-$unit.service.d
			printf "[Service]\nExecStart=\nExecStart=/bin/false\n" >/run/systemd/system/cmonha-ui-$unit.service.d/broken.conf
		done; systemctl daemon-reload; systemctl restart cmonha-ui-haproxy cmonha-ui-keepalived 2>/dev/null || true'
	wait_until 15 eval '! opens_page' || wrong "the virtual IP still works"
	on_all manual_line 3 1
	manual_line "$leader" 3 2
	node_exec client ip neighbour flush all
	for _ in {1..8}; do
		[ "$(opens_page)" = "$leader" ] || wrong "the virtual IP does not lead to the web UI of $leader"
		sleep 1
	done
	shows "$leader"
	on_all node_exec sh -ec 'rm -r /run/systemd/system/cmonha-ui-*.service.d; systemctl daemon-reload'
	manual_line "$leader" 4 1
	on_all manual_line 4 2
	all_well
	shows "$leader"
}

t_run "the README's cluster serves, and its nodes share one note" installation
t_run "status and verify print what the manual shows" healthy_cluster
t_run "history prints what the manual shows" incident
t_run "the manual's way to ClusterControl works while the leader port hangs, and so does the way back" way_in
t_run "so do the commands that give a node the virtual IP by hand, while neither HAProxy nor keepalived starts" address_by_hand
