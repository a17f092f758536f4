# shellcheck shell=bash
# What the services cost while nothing fails. Sourced by `run`.
#
# One node has everything: it leads, holds the virtual IP and serves the users, so no node has more to do.

# settle_together: sets LEADER, which is the active node too.
settle_together() {
	wait_until 40 vip_is_settled || die "the VIP is on: $(vip_holders | xargs)"
	lead "$(holder)"
	LEADER=$("$LAB" leader)
	if [ "$PHASE" = ours ]; then
		wait_until 30 node_exec cc1 cmonha-ui status --cluster || die "$(node_exec cc1 cmonha-ui status --cluster)"
	else
		announce_leader
	fi
}

# The web UI makes a TLS handshake for every second read, so its key exchange decides much of the CPU time. For a moment OpenSSL
# takes the place of a follower's controller, and shows what it agrees on with the web UI.
note_key_exchange() {
	local node server
	wait_until 30 "$LAB" leader || die "no leader"
	node=$(random_other "$("$LAB" leader)")
	wait_until 30 node_exec "$node" curl -sfk https://127.0.0.1/node.txt || die "the web UI of $node does not answer"
	node_exec "$node" systemctl stop cmon
	node_exec "$node" timeout 5 openssl s_server -accept 9501 -www -trace -cert /usr/share/ccmgr/server.crt \
		-key /usr/share/ccmgr/server.key >"$OUT/handshake" 2>&1 &
	server=$!
	sleep 1
	node_exec "$node" curl -sk -m 3 -o /dev/null -d '{"username":"dba","password":"secret"}' https://127.0.0.1/proxy/auth/login || true
	wait "$server" || true
	node_exec "$node" systemctl start cmon
	sed -n '/ServerHello/,$s/.*NamedGroup: \([^ ]*\).*/\1/p' "$OUT/handshake" | head -n 1 >"$OUT/key-exchange"
}

# load CASE OPTION...: see ./load.
load() {
	local line
	line=$(node_exec client /usr/bin/python3 -B "$BENCH/load" --node "/proc/$(node_init "$LEADER")/root" "${@:2}")
	printf '%s\n' "$line" >>"$OUT/$PHASE.$1.jsonl"
}

# The published setup checks a node every 20 s, or every 30 s while it is down, so its time is a multiple of both.
case_idle() {
	local seconds=30
	[ "$PHASE" != recipe ] || seconds=60
	settle_together
	report "$PHASE: at rest for $seconds s"
	load "$1" --seconds "$seconds"
}

# What each controller gets at rest; in the second sample it closes its connection after every reply.
case_requests() {
	local ways=(keep close) node
	settle_together
	report "$PHASE: requests at rest for 30 s, with connections=${ways[$2 - 1]}"
	for node in "${NODES[@]}"; do node_sim "$node" habit "connections=${ways[$2 - 1]}" >/dev/null; done
	sleep 5
	for node in "${NODES[@]}"; do node_sim "$node" reset-counters >/dev/null; done
	sleep 30
	for node in "${NODES[@]}"; do node_sim "$node" status; done | jq -sc '{way: .[0].habits.connections, controllers: map({role,
		seconds: ((.monotonic_ms - .counters.since_ms) / 1000)} + (.counters | {requests, connections}))}' >>"$OUT/$PHASE.$1.jsonl"
	for node in "${NODES[@]}"; do node_sim "$node" habit reset >/dev/null; done
}

# The same users work in every setup. They have ten addresses, because by default one address may have only 250 connections.
# In the phase "direct" nothing is installed yet, and they open the leader's own web UI.
case_users() {
	local address site=$LAB_VIP:443 options=()
	# The manual setup has only port 81.
	[[ $PHASE != recipe && $PHASE != tuned ]] || site=$LAB_VIP:81
	if [ "$PHASE" = direct ]; then
		wait_until 30 "$LAB" leader || die "no leader"
		LEADER=$("$LAB" leader)
		site=$(node_address "$LEADER"):443
		wait_until 30 node_exec client curl -sfk "https://$site/node.txt" || die "the web UI of $LEADER does not answer"
	else
		settle_together
	fi
	for address in "$LAB_NET".2{0..9}; do
		node_exec client ip address replace "$address/24" dev eth1
		options+=(--source "$address")
	done
	report "$PHASE: $USERS users for 30 s"
	load "$1" --seconds 30 --users "$USERS" --every 10 --site "$site" --home "$LEADER" "${options[@]}"
}

# The manual setup's checks cost the same for any number of users, whereas our costs grow with it.
case_few_users() { USERS=$((USERS / 4)) case_users "$1"; }
