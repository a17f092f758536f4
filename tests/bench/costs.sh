# shellcheck shell=bash
# What the services cost while nothing fails. Sourced by `run`.
#
# One node has everything: it leads, holds the virtual IP and serves the users, so no node has more to do.

# settle_together: sets LEADER, which is the active node too.
settle_together() {
	wait_until 40 vip_is_settled || die "the VIP is on: $(vip_holders | xargs)"
	lead "$(holder)"
	if [ "$PHASE" = recipe ]; then
		settle
	else
		LEADER=$("$LAB" leader)
		wait_until 30 node_exec cc1 cmonha-ui status --cluster || die "$(node_exec cc1 cmonha-ui status --cluster)"
	fi
}

# load CASE OPTION...: see ./load.
load() {
	local line
	line=$(node_exec client /usr/bin/python3 -B "$BENCH/load" --node "/proc/$(node_init "$LEADER")/root" "${@:2}")
	printf '%s\n' "$line" >>"$OUT/$PHASE.$1.jsonl"
}

# The manual setup checks a node every 20 s, or every 30 s while it is down, so its time is a multiple of both.
case_idle() {
	local seconds=40
	[ "$PHASE" = ours ] || seconds=60
	settle_together
	report "$PHASE: at rest for $seconds s"
	load "$1" --seconds "$seconds"
}

# What each controller gets at rest; in the second sample it closes its connection after every reply.
case_requests() {
	local ways=(keep close) node
	settle_together
	report "$PHASE: requests at rest for 30 s, with connections=${ways[$2 - 1]}"
	for node in "${NODES[@]}"; do sim "$node" habit "connections=${ways[$2 - 1]}" >/dev/null; done
	sleep 5
	for node in "${NODES[@]}"; do sim "$node" reset-counters >/dev/null; done
	sleep 30
	for node in "${NODES[@]}"; do sim "$node" status; done | jq -sc '{way: .[0].habits.connections, controllers: map({role,
		seconds: ((.monotonic_ms - .counters.since_ms) / 1000)} + (.counters | {requests, connections}))}' >>"$OUT/$PHASE.$1.jsonl"
	for node in "${NODES[@]}"; do sim "$node" habit reset >/dev/null; done
}

# Another node asks the leader's check, with a new connection each time.
case_check() {
	local count=10000 group before seen
	[ "$PHASE" = ours ] || count=50
	settle_together
	report "$PHASE: $count checks"
	group=/proc/$(node_init "$LEADER")/root/sys/fs/cgroup/system.slice/$(unit check)
	before=$(cpu_us "$group")
	seen=$(node_exec "$(another "$LEADER")" /opt/bench/ask "$(node_address "$LEADER")" 9201 "$count")
	printf '{"asked": %s, "cpu_us": %s}\n' "$seen" "$(($(cpu_us "$group") - before))" >>"$OUT/$PHASE.$1.jsonl"
}
cpu_us() { sed -n 's/^usage_usec //p' "$1/cpu.stat"; }

# On a follower, one curl pings the leader's controller directly and through the leader port in turns, and keeps both
# connections. The first pair opens them and is not counted.
case_leader_port() {
	local i urls=() seen
	settle_together
	report "$PHASE: 2,000 pings through the leader port, and as many direct ones"
	for ((i = 0; i <= 2000; i++)); do
		urls+=(-o /dev/null "https://$(node_address "$LEADER"):9501/v2/controller/" -o /dev/null https://127.0.0.1:10001/v2/controller/)
	done
	seen=$(node_exec "$(random_other "$LEADER")" curl -sSfk --fail-early --http1.1 -m 10 -H 'Content-Type: application/json' \
		-d '{"operation":"ping"}' -w '[%{remote_port}, %{time_total}, %{num_connects}]\n' "${urls[@]}")
	jq -sc '.[2:] | {direct: map(select(.[0] == 9501)[1]), through: map(select(.[0] == 10001)[1]), connects: map(.[2]) | add}' \
		<<<"$seen" >>"$OUT/$PHASE.$1.jsonl"
}

# The users have ten addresses, because by default one address may have only 250 connections. Those of the third sample ask
# seldom, which shows whether connections are kept.
case_users() {
	local counts=(50 500 50) pauses=(3 3 15) seconds=(15 15 45) address options=()
	settle_together
	for address in "$LAB_NET".2{0..9}; do
		node_exec client ip address replace "$address/24" dev eth1
		options+=(--source "$address")
	done
	report "$PHASE: ${counts[$2 - 1]} users for ${seconds[$2 - 1]} s"
	load "$1" --seconds "${seconds[$2 - 1]}" --users "${counts[$2 - 1]}" --every "${pauses[$2 - 1]}" --site "$LAB_VIP" --home "$LEADER" "${options[@]}"
}
