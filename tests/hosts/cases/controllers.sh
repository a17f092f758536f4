# shellcheck shell=sh
# Controllers that are slow, or close their connections: how often they are asked, and who gets the users.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

all_follow() { for node in $NODES; do reports "$node" '.shown and .web_ui.reaches_leader' || return; done; }
leads() { reports "$1" '.role == "leader"' && all_follow; }

export HOSTS_ELECTIONS=no
serve_on_three
eventually "cc1 leads" leads cc1

# gets_at_most COUNTER RATE: at rest, COUNTER of each controller grows by at most RATE a second. A busy machine can only
# lower the count. Five clients ask a leader, and the first request of each may fall into the beginning of the time.
gets_at_most() {
	label="$1 at rest"
	begin=$(date +%s%3N)
	for node in $NODES; do sim "$node" reset-counters >/dev/null; done
	sleep 6
	for node in $NODES; do
		count=$(sim "$node" status | jq ".counters.$1")
		took=$(($(date +%s%3N) - begin))
		is "$node gets at most $2 requests a second ($count in $took ms)" test "$count" -gt 0 -a "$count" -le $(($2 * took / 1000 + 3))
	done
}
# await_pings OWN OTHERS: waits until each controller has had so many further pings from its own node, and from the others.
await_pings() {
	for node in $NODES; do sim "$node" reset-counters >/dev/null; done
	for node in $NODES; do eventually "$node is pinged" is_pinged "$node" "$@"; done
}
is_pinged() { sim "$1" status | jq -e -n "input.counters | .own_pings >= $2 and .pings - .own_pings >= $3"; }

# Nodes that had no leader yet have made the others hurry, for five of their rounds.
await_pings 7 0
gets_at_most requests 5
habit connections=close
# A client slows down when it has needed a new connection twice.
await_pings 4 3
gets_at_most connections 2
habit connections=keep

# Times are those of the check's own clock, uptime_ms. What it has heard 4 s after the change was a slow reply.
label="every reply takes 2 s"
changes=$(reported cc1 .counters.transitions)
habit delay=2000
slow=$(reported cc1 '.uptime_ms + 4000')
eventually "a slow reply of its own controller arrives" reports cc1 ".controller.reply_ms >= 2000 and .uptime_ms - .age_ms > $slow"
for peer in 0 1; do
	eventually "a slow reply of peer $peer arrives" reports cc1 ".uptime_ms - .peers[$peer].last_answer_ms > $slow"
done
is "cc1 keeps its role" reports cc1 ".role == \"leader\" and .counters.transitions == $changes"
is "no web UI has lost the leader" all_follow
on cc2 cmonha-ui status
is "the delay is reported" grep -qE 'the controller is slow: it takes [2-9]\.' out err
exits 0 cc1 cmonhachk
says out "cc1: leader (leader) by rpc"
exits 0 cc2 /usr/lib/hosts/cmon-simctl lead
eventually "the leadership moves to cc2" leads cc2
eventually "cc1 is a follower" reports cc1 '.role == "follower"'

# The leader's pings are open and acknowledged when the link goes, and would wait for 10 s.
label="a leader whose slow peers fall silent"
sim cc2 habit delay=0 >/dev/null
for node in cc1 cc3; do sim "$node" habit delay=9000 >/dev/null; done
for peer in 0 1; do
	eventually "peer $peer counts while it thinks" \
		reports cc2 ".role == \"leader\" and (.peers[$peer] | .last_answer_ms > 2700 and .reachable)"
done
before=$(reported cc2 .uptime_ms)
ip link set cc2 nomaster
after=$(reported cc2 .uptime_ms)
eventually "it loses its majority" reports cc2 '.reason == "no-quorum"'
lost=$(reported cc2 ".uptime_ms - (.transitions | min_by(.ago_ms) | select(.reason == \"no-quorum\").ago_ms)")
is "it keeps its majority until the link goes down" test "$lost" -ge "$before"
is "it does not wait for the replies" test "$lost" -lt $((after + 4000))
