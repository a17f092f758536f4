# shellcheck shell=bash
# What dies, and what the user sees of it. How long it takes is for `make bench`; here it must happen at all.
# shellcheck source=common.sh
. "$LAB_DIR/cases/common.sh"

haproxy_killed() {
	local from
	wait_until 5 one_holder
	from=$(holder)
	kill_unit "$from" cmonha-ui-haproxy.service KILL
	page_of_leader 5 || wrong "the VIP does not answer"
	wait_until 5 one_holder || wrong "the VIP is on: $(vip_holders | xargs)"
	wait_until 5 node_exec "$from" systemctl is-active --quiet cmonha-ui-haproxy.service || wrong "HAProxy is not started again"
}

haproxy_hangs() {
	local from pids
	from=$(holder)
	pids=$(unit_pids "$from" cmonha-ui-haproxy.service)
	# shellcheck disable=SC2086 # a list
	node_exec "$from" kill -STOP $pids
	wait_until 5 holder_is_not "$from" || wrong "the VIP stays"
	page_of_leader 5 || wrong "the VIP does not answer"
	# shellcheck disable=SC2086
	node_exec "$from" kill -CONT $pids
	stays_away "$from"
}

# A node that is back does not take the VIP: by its own record it has been a backup for longer than any VRRP timer runs.
stays_away() {
	wait_until 5 status_has "$1" '.vrrp.state == "backup" and .vrrp.since_ms > 4000' || wrong "$1 does not stay a backup"
	holder_is_not "$1" || wrong "the VIP is on: $(vip_holders | xargs)"
}

# keepalived_killed WATCH SIGNAL PID-FILE...: these processes, in this order, while WATCH opens connections.
keepalived_killed() {
	local from node
	for node in "${NODES[@]}"; do serves "$node"; done
	from=$(holder)
	"$1" kill_keepalived "$from" "${@:2}" || wrong "the VIP did not answer as it should"
	page_of_leader 5 || wrong "the VIP does not answer"
	serves "$from"
	stays_away "$from"
}
# The main process may have ended by itself, after its child.
kill_keepalived() {
	# shellcheck disable=SC2016 # for the inner shell
	node_exec "$1" sh -c 'cd /run/keepalived-cmonha-ui && kill "-$0" $(cat "$@")' "${@:2}" || true
	wait_until 5 holder_is_not "$1" || wrong "the VIP is on: $(vip_holders | xargs)"
	wait_until 3 has_let_go "$1" || wrong "the VIP stays on lo"
}
# Each connection is made, if only by a repetition of its first packet. drain.sh has the length of the gap.
without_failed_connection() {
	knocked "$@"
	[ "$TRIES" -gt 0 ] && [ "$FAILED" = 0 ]
}
has_let_go() { [ -z "$(ip -n "$LAB_NS$1" -o address show to "$LAB_VIP")" ]; }

holder_cut_off() {
	local from
	from=$(holder)
	"$LAB" cut "$from" >/dev/null
	page_of_leader 20 || { "$LAB" heal >/dev/null; wrong "the VIP does not answer"; }
	"$LAB" heal >/dev/null
	wait_until 3 one_holder || wrong "the VIP is on: $(vip_holders | xargs)"
	stays_away "$from"
}

# The cut-off node keeps the VIP too, and the client learns of the other one: after the heal it must find back.
holder_cut_off_silently() {
	local from
	from=$(holder)
	"$LAB" cut "$from" silent >/dev/null
	page_of_leader 20 || { "$LAB" heal >/dev/null; wrong "the VIP does not answer"; }
	"$LAB" heal >/dev/null
	wait_until 3 one_holder || wrong "the VIP is on: $(vip_holders | xargs)"
	page_of_leader 3 || wrong "the client does not find back"
}

holder_powered_off() {
	local from
	from=$(holder)
	"$LAB" power-off "$from" >/dev/null
	page_of_leader 20 || wrong "the VIP does not answer"
	"$LAB" boot "$from"
	wait_until 15 node_exec "$from" cmonha-ui status || wrong "$from is not well after its boot"
	stays_away "$from"
}

leader_powered_off() {
	local from
	from=$(settled_leader)
	"$LAB" power-off "$from" >/dev/null
	page_of_leader 20 || wrong "no new leader is shown"
	"$LAB" boot "$from"
	wait_until 15 node_exec "$from" cmonha-ui status || wrong "$from is not well after its boot"
	page_of_leader
}

# A unit of the administrator that is part of cmonha-ui-active.target runs where the VIP is, and nowhere else.
follows_vip() {
	local node from
	for node in $(node_names); do
		node_exec "$node" sh -c 'printf "[Unit]\nPartOf=%s\n[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=true\n[Install]\nWantedBy=%s\n" \
			cmonha-ui-active.target cmonha-ui-active.target >/etc/systemd/system/follows-vip.service
			systemctl enable -q follows-vip.service'
	done
	for unit in haproxy keepalived; do
		from=$(holder)
		kill_unit "$from" "cmonha-ui-$unit.service" KILL
		wait_until 5 holder_is_not "$from" || wrong "the VIP stays"
		wait_until 5 runs_where_vip_is || wrong "$unit killed: the VIP is on $(vip_holders | xargs), the unit runs on: $(runs_on | xargs)"
	done
	node_exec "$(holder)" systemctl stop cmonha-ui-keepalived.service
	wait_until 5 runs_where_vip_is || wrong "keepalived stopped: the VIP is on $(vip_holders | xargs), the unit runs on: $(runs_on | xargs)"
	for node in $(node_names); do
		node_exec "$node" systemctl start cmonha-ui-keepalived.service
		node_exec "$node" sh -c 'systemctl disable -q --now follows-vip.service; rm /etc/systemd/system/follows-vip.service; systemctl daemon-reload'
	done
}
runs_where_vip_is() { one_holder && [ "$(runs_on)" = "$(holder)" ]; }
runs_on() {
	local node
	for node in $(node_names); do
		! node_exec "$node" systemctl is-active --quiet follows-vip.service || printf '%s\n' "$node"
	done
}

t_run "HAProxy killed on the VIP holder" haproxy_killed
t_run "HAProxy hangs on the VIP holder: the VIP moves and stays" haproxy_hangs
t_run "keepalived killed on the VIP holder: the VIP moves without a gap" keepalived_killed without_lost_packet KILL vrrp.pid keepalived.pid
t_run "its VRRP process alone is killed: the same" keepalived_killed without_lost_packet KILL vrrp.pid
# At the death of its parent the VRRP process gets SIGTERM from Linux, and may or may not act on it before systemd kills it.
t_run "its VRRP process resigns by itself: connections wait, and none fails" keepalived_killed without_failed_connection TERM vrrp.pid
t_run "the VIP holder is cut off: the VIP moves, and stays after the heal" holder_cut_off
t_run "the VIP holder is cut off with its link up: the client finds back after the heal" holder_cut_off_silently
t_run "the VIP holder is powered off and boots" holder_powered_off
t_run "the leader's node is powered off and boots" leader_powered_off
t_run "a unit of the administrator runs on the node that holds the VIP" follows_vip
