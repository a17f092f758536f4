# shellcheck shell=bash
# Who leads is who is shown.
# shellcheck source=common.sh
. "$LAB_DIR/cases/common.sh"

shown_when_leading() {
	local node
	make_leader "$1"
	page "$1" || wrong "the VIP does not show $1"
	for node in "${NODES[@]}"; do
		wait_until 3 check_says "$node" "$([ "$node" = "$1" ] && echo 200 || echo 503)" ||
			wrong "$node answers $(check_answer "$node")"
	done
	all_know_their_roles "$1"
}

# tells_role NODE ROLE: another node gets the sentence that the manual setup's check sends.
tells_role() { node_exec "$(other "$1")" curl -s "http://$(node_address "$1"):9201/" | grep -q "^This node is a $2\."; }

# all_know_their_roles LEADER. A former leader answers 503 as soon as it hears of the new one, but learns that it is a follower
# only from its own controller, which takes a moment with s9s.
all_know_their_roles() {
	local node role
	for node in "${NODES[@]}"; do
		role=follower
		[ "$node" != "$1" ] || role=leader
		wait_until 10 tells_role "$node" "$role" || wrong "$node does not say that it is a $role"
	done
}

# The page of nobody else after the new leader's page was first seen, and a session to the former leader is cut.
leader_moves() {
	local from to=cc1 seen
	from=$(settled_leader)
	[ "$from" != cc1 ] || to=cc2
	page "$from"
	# Without a time limit, which would end the session as well.
	node_exec client curl -sNk "https://$LAB_VIP/stream" >"$LAB_RUN/stream" &
	seen=$!
	wait_until 5 test -s "$LAB_RUN/stream" || wrong "no stream"
	make_leader "$to"
	page "$to" || wrong "the VIP does not show $to"
	wait_until 3 process_is_gone "$seen" || wrong "the session to the former leader lives on"
	for _ in $(seq 20); do
		node_exec client curl -sk -m 60 -o /dev/null -D - "https://$LAB_VIP/" | grep -qi "^X-Sim-Node: $to" || wrong "the VIP has left $to"
	done
}

command_line_says() {
	local node status
	all_know_their_roles "$(leader)"
	for node in "${NODES[@]}"; do
		status=0
		node_exec "$node" cmonhachk >"$LAB_RUN/said" || status=$?
		[ "$status" = "$([ "$node" = "$(leader)" ] && echo 0 || echo 1)" ] || wrong "$node: exit status $status: $(cat "$LAB_RUN/said")"
	done
}

for node in "${NODES[@]}"; do t_run "$node leads: the VIP shows it, its check says 200, the others' 503" shown_when_leading "$node"; done
t_run "the leader moves: the VIP follows, open sessions are cut" leader_moves
t_run "cmonhachk on the command line: 0 for the leader, 1 for followers" command_line_says
