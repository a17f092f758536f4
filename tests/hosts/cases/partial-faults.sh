# shellcheck shell=sh
# What status and the history say while the network half works. Each fault stays, because the virtual IP may not move.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

NODES='cc1 cc2 cc3'
cluster_is() { host exec cc3 cmonha-ui status --cluster --json | tee cluster.json | jq -e -n "input | $1"; }
history_is() { host exec cc3 cmonha-ui history --incidents --json | tee history.json | jq -e -n "input | $1"; }
measures() { host exec "$1" jq -e ".current.kind == \"$2\"" /run/cmonha-ui/history/live.json; }
all_pass() { measures cc1 passed-locally && measures cc2 passed && measures cc3 passed && reports cc3 .service.served; }
# drop RULE: the switch drops those frames.
drop() { nft "add table bridge t; add chain bridge t f { type filter hook forward priority 0; }; add rule bridge t f $1 drop"; }
repair() { nft delete table bridge t; eventually "all requests pass again" all_pass; }

NAT='add table ip t; add chain ip t p { type nat hook postrouting priority 100; }; add rule ip t p masquerade'
if ! { drop 'ip daddr 192.0.2.1' && nft "$NAT" && nft 'delete table bridge t; delete table ip t'; } 2>err; then
	skip "faults of the network: nft does not work in this namespace"
	return
fi

HOSTS_ELECTIONS=no LAB_UI=ccmgr host up cc1 cc2 cc3
for node in $NODES; do
	ip link set "$node" mtu 9000
	# A virtual link would pass several segments as one frame.
	host join "$node" ip link set eth1 mtu 9000 gso_max_segs 1
	host join "$node" nft "$NAT"
done
start_controllers "$NODES"
for node in $NODES; do
	configure "$node" "$NODES" 'ui.forward=81:443, 83:443/tcp' cluster.yield_when_impaired=no
	exits 0 "$node" cmonha-ui apply
	eventually "cc1 has the virtual IP" holds cc1
done
label="with masquerading"
eventually "all requests pass" all_pass

label="the holder's jumbo frames are lost"
drop 'iifname cc1 meta length > 8950'
eventually "the measurement misses its response" measures cc3 rejected
eventually "the probes find it too" reports cc1 'any(.problems[]; .kind == "impaired")'
eventually "the holder doubts its own requests" measures cc1 doubted
is "masqueraded probes have raised no alarm meanwhile" reports cc3 'all(.problems[]; .kind != "way" or (.remedy | contains("MTU")))'
repair

label="only the nodes are barred"
drop "ip saddr != 10.0.0.50 ip daddr $VIP"
host exec cc3 systemctl restart cmonha-ui-history
eventually "a restarted service objects too" measures cc3 unreachable
is "a user is served" host exec client curl -fsk -m 20 "https://$VIP:81/node.txt"
eventually "status says unknown, and warns" cluster_is '.service.served == null and .severity == "warning" and any(.problems[]; .kind == "disputed")'
eventually "the history has unknown time" history_is '.availability.unknown_ms > 5000'
repair

label="one node cannot ask the leader's check"
drop 'iifname cc3 oifname cc1 tcp dport 9201'
eventually "it trusts the web UI that answers" measures cc3 answered
eventually "it records its loss" reports cc3 'any(.history[]; .kind == "node-lost" and .node == "cc1")'
eventually "status says served" cluster_is '.service.served and .severity == "warning"'
is "the leader is not called lost" history_is 'all(.incidents[]; .cause | test("cc1.* (was lost|stopped leading)") | not)'
