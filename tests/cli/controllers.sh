# shellcheck shell=sh
# Controllers that are slow, or close their connections: how often they are asked, and who gets the users.
# Needs: hosts
# shellcheck source=../hosts/functions.sh
. "$repository/tests/hosts/functions.sh"

all_follow() { for node in $NODES; do reports "$node" '.shown and .web_ui.reaches_leader' || return; done; }
leads() { reports "$1" '.role == "leader"' && all_follow; }

serve_on_three
eventually "cc1 does not lead" leads cc1

# gets_at_most COUNTER RATE: each controller, a second, at rest. A busy machine can only lower the count. Five clients ask a
# leader, and the first request of each may fall into the beginning of the time.
gets_at_most() {
	label="$1 at rest"
	begin=$(date +%s%3N)
	for node in $NODES; do sim "$node" reset-counters >/dev/null; done
	sleep 6
	for node in $NODES; do
		count=$(sim "$node" status | jq ".counters.$1")
		took=$(($(date +%s%3N) - begin))
		is "$node got $count in $took ms" test "$count" -gt 0 -a "$count" -le $(($2 * took / 1000 + 3))
	done
}
sleep 2 # nodes that had no leader yet have made the others hurry
gets_at_most requests 5
habit connections=close
sleep 3 # for each client to see that twice
gets_at_most connections 2
habit connections=keep

label="every reply takes 2 s"
changes=$(host exec cc1 curl -s http://127.0.0.1:9201/status | jq .counters.transitions)
habit delay=2000
eventually "no slow reply arrives" reports cc1 '.controller.reply_ms >= 2000 and all(.peers[]; .last_answer_ms > 1500 and .reachable)'
is "cc1 has lost its role" reports cc1 ".role == \"leader\" and .counters.transitions == $changes"
is "a web UI has lost the leader" all_follow
on cc2 cmonha-ui status
cat out err >both
says both "the controller is slow: it takes 2."
exits 0 cc1 cmonhachk
says out "cc1: leader (leader) by rpc"
host lead cc2 >/dev/null
eventually "the leadership does not move to cc2" leads cc2
eventually "cc1 is no follower" reports cc1 '.role == "follower"'

# Its pings are open and acknowledged when the link goes, and would wait for 10 s.
label="a leader whose slow peers fall silent"
sim cc2 habit delay=0 >/dev/null
for node in cc1 cc3; do sim "$node" habit delay=9000 >/dev/null; done
eventually "no ping is open for long" reports cc2 '.role == "leader" and all(.peers[]; .last_answer_ms > 2700)'
ip link set cc2 nomaster
eventually "it keeps its majority" reports cc2 '.reason == "no-quorum"'
is "it has waited for the replies" reports cc2 'all(.peers[]; .last_answer_ms < 10000)'
