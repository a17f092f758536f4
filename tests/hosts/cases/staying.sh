# shellcheck shell=sh
# The virtual IP stays with a node that works, and users stay with a web UI that has a page.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

WEB_ROOT=/var/www/html/clustercontrol-mcc

export HOSTS_ELECTIONS=no
serve_on_three

is_only_holder() { [ "$(host vip)" = "$1" ]; }
offset_is() { test "$(host exec "$1" cat /run/keepalived-cmonha-ui/priority)" "$2" 0; }
has_problems() { reports "$1" "[.problems[].kind] == [$2]"; }
has_marked() { reports "$1" "any(.haproxy.servers[]; .name == \"$2\" and .state == \"$3\")"; }
gets() { [ "$(host exec client curl -sk -m 5 -o /dev/null -w '%{http_code}' "https://$VIP:81$1")" = "$2" ]; }
find_successor() { successor=$(host vip | grep -vx cc1) && [ "$(echo "$successor" | wc -l)" = 1 ]; }
returns_in_vain() {
	eventually "$successor raises its priority" offset_is "$successor" -gt
	host thaw cc1
	eventually "$successor lowers it again" offset_is "$successor" -eq
	eventually "$successor alone has the virtual IP" is_only_holder "$successor"
	is_not "it has never lost it" grep "^Deleted.* $VIP/" addresses
}

eventually "cc1, which has the highest priority, is the holder" is_only_holder cc1
for node in cc2 cc3; do eventually "$node is a standby" reports $node '.vrrp.state == "backup"'; done
host freeze cc1
eventually "another node takes over" find_successor
record_addresses "$successor"
eventually "its priority is raised before a reload" offset_is "$successor" -gt
exits 0 "$successor" systemctl reload cmonha-ui-keepalived
returns_in_vain

host freeze cc1
sleep 3 # This is the fault: the standby's timer expires.
returns_in_vain

exits 0 cc1 ip address add "$VIP/25" dev eth1
eventually "a standby reports a stray address" has_problems cc1 '"stray-address"'
for node in cc2 cc3; do eventually "$node blames one node" has_problems $node '"two-holders"'; done
on cc3 cmonha-ui status
says out "run \"ip address flush to $VIP\" there"
on cc3 cmonha-ui status --cluster
says out "run \"ip address del $VIP/25 dev eth1\" on the standby cc1"
lacks out "and so has"
lacks out "beside the active node"
exits 0 cc1 ip address del "$VIP/25" dev eth1
for node in $NODES; do eventually "$node has no problem left" has_problems "$node" ''; done

for node in cc1 cc2; do exits 0 $node mv $WEB_ROOT/index.html $WEB_ROOT/gone; done
eventually "cc1 reports the loss of its page" has_problems cc1 '"page-missing"'
sleep 2 # This is the fault: an update is under way.
is "it keeps its users for the time being" has_marked "$successor" cc1 up
for node in cc1 cc2; do
	eventually "$node is left out without its page" has_marked "$successor" $node down
	eventually "$node reports that alone" has_problems $node '"page-missing"'
done
eventually "users get the page" gets / 200
eventually "the last web UI still reaches the leader" host exec cc3 curl -fs -m 5 http://127.0.0.1:9201/reaches-leader
exits 0 cc3 mv $WEB_ROOT/index.html $WEB_ROOT/gone
for node in $NODES; do eventually "$node is used when no node has a page" has_marked "$successor" "$node" up; done
eventually "other paths still work" gets /node.txt 200
for node in $NODES; do exits 0 "$node" mv $WEB_ROOT/gone $WEB_ROOT/index.html; done
for node in $NODES; do eventually "$node has its page again" has_problems "$node" ''; done
