# shellcheck shell=sh disable=SC2154,SC2034 # the variables are those of tests/cli/one
# Drains that are started on several nodes at once take turns.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

NODES='cc1 cc2 cc3'
READY='(.vrrp.state | IN("master", "backup")) and any(.haproxy.servers[]; .state == "up") and .claim != "unknown"'

all_are_ready() {
	eventually "cc1 has the virtual IP" holds cc1
	for node in $NODES; do eventually "$node is ready" reports "$node" "$READY"; done
}

# start_drain NODE: its output goes to NODE.said, and in the end its status to NODE.status.
start_drain() {
	rm -f "$1.status"
	{ host exec "$1" cmonha-ui drain >"$1.said" 2>&1; echo $? >"$1.status"; } &
}
await_drains() { for node; do eventually "the drain of $node ends" test -s "$node.status"; done; }

HOSTS_ELECTIONS=no host up cc1 cc2 cc3
for node in $NODES; do exits 0 "$node" systemctl start cmon; done
for node in $NODES; do
	configure "$node" "$NODES" ui.follow=no cluster.preempt=yes
	exits 0 "$node" cmonha-ui apply
done

all_are_ready
label="all nodes at once"
for node in $NODES; do start_drain "$node"; done
await_drains cc1 cc2 cc3
is "two drains succeed" test "$(sort cc?.status | xargs)" = '0 0 69'
is "the last node refuses, and keeps the virtual IP" grep -q 'no other proxy is healthy' "$(host vip).said"
is "only the second drain warns" test "$(cat cc?.said | grep -c 'warning: no majority of the controllers')" = 1
for node in $NODES; do exits 0 "$node" cmonha-ui undrain; done

# A drain hangs in its turn, at its first call of systemctl. The others wait for it although it is forced.
all_are_ready
put cc3 /usr/sbin/systemctl <<'END'
#!/bin/sh
[ -z "$HANG" ] || kill -STOP "$HANG"
exec /usr/bin/systemctl "$@"
END
exits 0 cc3 chmod +x /usr/sbin/systemctl
host exec cc3 sh -c 'HANG=$$ exec cmonha-ui drain --force' &
hung=$!
eventually "cc3 has the turn" reports cc3 '.drain_turn == "claimed"'
hurried 69 cc2 cmonha-ui drain
says err '"cmonha-ui drain" is still running on cc3'
waited 120
exits 0 cc2 cmonha-ui drain --force
exits 0 cc2 cmonha-ui undrain

all_are_ready
label="the drain that has the turn is killed"
for node in cc1 cc2; do
	start_drain $node
	eventually "$node waits" reports $node '.drain_turn == "waiting" and .drain == null'
done
kill -KILL $hung
await_drains cc1 cc2
is "the others succeed" test "$(cat cc1.status cc2.status | xargs)" = '0 0'
is "the active node has gone last, although it began first" grep -q 'the virtual IP is on cc1' cc2.said
is "cc3 has the virtual IP" holds cc3
