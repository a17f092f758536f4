# shellcheck shell=bash
# What breaks, and for how long the page at the VIP was not the leader's. Sourced by `run`; the same code measures
# every setup.
#
# Each sample is one line of JSON in $OUT/PHASE.CASE.jsonl: what probe saw (tests/lab/probe, `during --json`), and what
# else belongs to it. A fault comes at a random moment of the checks' pace: RANDOM_PHASE ms at most.

# sample CASE CONDITION... -- CMD...: one measurement; PROBED is probe's object. A case that does not recover within
# LIMIT seconds is a sample too.
sample() {
	local status=0
	random_pause
	PROBED=$(probe during --url "$(page_at)" --interval 15 --json --limit "$LIMIT" "${@:2}") || status=$?
	[ "$status" -lt 2 ] || die "$1: the fault itself failed"
	[ -n "$PROBED" ] || die "$1: no measurement"
	PROBED_MS=$(sed -E 's/^\{"ms": ([0-9.]+|null).*/\1/' <<<"$PROBED")
}

random_pause() {
	sleep "$(awk -v max="$RANDOM_PHASE" -v seed="$RANDOM" 'BEGIN { srand(seed); printf "%.3f", rand() * max / 1000 }')"
}

# keep CASE [EXTRA]: writes the sample down; EXTRA are members of the object.
keep() {
	printf '{"probe": %s, "limit": %s%s}\n' "$PROBED" "$((LIMIT * 1000))" "${2:+, $2}" >>"$OUT/$PHASE.$1.jsonl"
	[ "$PROBED_MS" = null ] && PROBED_MS="more than ${LIMIT}000"
	report "$PHASE, $1: ${PROBED_MS%.*} ms${2:+  ($(tr -d '"' <<<"$2"))}"
}

# ---------------------------------------------------------------- leadership

# This shows only when an open session to the old leader is cut. That session also draws the manual setup's new connections
# to the new leader, through "balance leastconn", so their time would say nothing.
case_leader_moved() {
	local from to watch log=$OUT/stream cut=null
	settle
	from=$LEADER
	to=$(random_other "$from")
	rm -f "$log"
	nsenter --net="/run/netns/${LAB_NS}client" -- "$BENCH/watch-stream" "$(page_at)stream" "$log" &
	watch=$!
	wait_until 5 test -s "$log" || die "no stream through the VIP"
	sample "$1" node="$to" role=leader -- "$LAB" lead "$to"
	within 2 grep -q '^cut' "$log" || kill "$watch"
	wait "$watch" || true
	cut=$(sed -n 's/^cut //p' "$log")
	keep "$1" "\"from\": \"$from\", \"to\": \"$to\", \"cut_at\": ${cut:-null}, \"watched_until\": $(now_ms)"
}

# The leader's controller stops while a page has requests open, and each login takes 1 s, as with a slow LDAP server.
case_slow_logins() {
	local node line site=https://$LAB_VIP:81
	[ "$PHASE" != ours ] || site=https://$LAB_VIP
	settle_together
	for node in "${NODES[@]}"; do node_sim "$node" habit login-delay=1000 >/dev/null; done
	line=$(node_exec client "$BENCH/open-page" "$site" "$LAB" exec "$LEADER" systemctl stop cmon)
	jq -c --argjson elected "$(elected_at "$("$LAB" leader)")" '.election = $elected - .at' <<<"$line" >>"$OUT/$PHASE.$1.jsonl"
	report "$PHASE, $1: $(jq '.ms // .limit | round' <<<"$line") ms"
	node_exec "$LEADER" systemctl start cmon
	for node in "${NODES[@]}"; do wait_until 20 node_sim "$node" habit reset; done
}

# ---------------------------------------------------------------- HAProxy

# systemd does not start it again, so another node has to take over.
case_haproxy_gone() {
	local drop
	settle_for "$2"
	drop=/run/systemd/system/$(unit haproxy).d
	node_exec "$HOLDER" sh -c "mkdir -p $drop && printf '[Service]\nRestart=no\n' >$drop/bench.conf &&
		systemctl daemon-reload"
	sample "$1" role=leader -- "$LAB" kill "$HOLDER" "$(unit haproxy)" KILL
	keep "$1"
	node_exec "$HOLDER" sh -c "rm -r $drop && systemctl daemon-reload && systemctl start $(unit haproxy)"
	# The next sample may hand the address to this HAProxy, which at a real site would not have just started.
	sleep 3
}

case_haproxy_hangs() {
	settle_for "$2"
	sample "$1" role=leader -- "$LAB" kill "$HOLDER" "$(unit haproxy)" STOP
	keep "$1"
	"$LAB" kill "$HOLDER" "$(unit haproxy)" CONT >/dev/null || true
}

# ---------------------------------------------------------------- the VIP's holder

# A keepalived that is killed cannot remove the VIP. The client goes on for longer than the address may linger and than an
# election takes, so that it would see a gap after either.
case_keepalived_killed() {
	settle_for "$2"
	sample "$1" --hold 4 role=leader -- "$LAB" kill "$HOLDER" "$(unit keepalived)" KILL
	keep "$1" "\"holders\": $(vip_holders | wc -l)"
	node_exec "$HOLDER" systemctl start "$(unit keepalived)"
}

# The link stays up, so the cut-off node keeps the VIP as well: how long do two have it after the heal?
case_holder_silent() {
	local healed
	settle_for "$2"
	sample "$1" role=leader -- "$LAB" cut "$HOLDER" silent
	random_pause
	"$LAB" heal
	now_us
	healed=$NOW_US
	wait_until 30 one_holder || die "two nodes keep the VIP"
	now_us
	keep "$1" "\"two_holders\": $(((NOW_US - healed) / 1000))"
}

# ---------------------------------------------------------------- an active node that half works

# The firewall of the active node, which is a follower, drops the users' packets.
case_users_blocked() {
	local node
	# A watcher takes longer to trust a node that has failed before, and forgets that when it restarts.
	if [ "$PHASE" = ours ]; then
		for node in "${NODES[@]}"; do node_exec "$node" systemctl restart cmonha-ui-watch; done
		sleep 12
	fi
	settle_for 0
	sample "$1" --hold 4 role=leader -- "$LAB" exec "$HOLDER" nft "add table inet bench
		add chain inet bench rules { type filter hook input priority 0; }
		add rule inet bench rules iifname eth1 ip daddr $LAB_VIP tcp dport { 80, 81, 443 } drop"
	keep "$1"
	node_exec "$HOLDER" nft delete table inet bench
}
