# shellcheck shell=sh
# The watcher's probes through the real HAProxy: what is broken is reported with a remedy that helps, and nothing else is.
# LAB_CCMGR=FILE runs it with the real web UI server.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

NODES="cc1 cc2 cc3" CHROOT=/run/cmonha-ui/chroot
WAYS='[.problems[] | select(.kind == "way")]'

# is_broken HOST WORDS OF-USERS: HOST reports exactly one broken request path, with these words.
is_broken() {
	label="$1: $2"
	eventually "$1 reports: $2" reports "$1" "$WAYS | length == 1 and (.[0] | (.text | contains(\"$2\")) and .way_of_users == $3)" ||
		reported "$1" "$WAYS"
}
# remedy HOST: runs the command that the finding of HOST names.
remedy() { exits 0 "$1" sh -c "$(reported "$1" "${WAYS}[0].remedy" | jq -r . | cut -d '"' -f 2)"; }
all_whole() { for node in $NODES; do eventually "$node recovers" reports "$node" "$WAYS == []" || reported "$node" "$WAYS"; done; }
all_up() { for node in $NODES; do eventually "all servers are up at $node" reports "$node" '[.haproxy.servers[].state == "up"] | any and all'; done; }
# counted HOST FRONTEND: prints the number of its connections. await_rounds HOST FRONTEND: waits for two more probes
# there.
counted() { ask_haproxy "$1" 'show stat' | awk -F, -v name="cmonha_ui_$2" '$1 == name && $2 == "FRONTEND" { print $8 }'; }
exceeds() { [ "$(counted "$1" "$2")" -gt "$3" ]; }
await_rounds() { eventually "probes arrive at $2" exceeds "$1" "$2" $(($(counted "$1" "$2") + 1)); }
# traces HOST: prints the counters that a user or a refusal would change.
traces() {
	ask_haproxy "$1" 'show stat' | awk -F, '$2 ~ /^cc/ { print $1, $2, $8 } $2 == "FRONTEND" { print $1, $11 }'
	for table in 81_servers refused_connections refused_changes; do ask_haproxy "$1" "show table cmonha_ui_$table" | grep -c key=; done
}
login_pid() { host exec "$1" systemctl show --property=MainPID cmonha-ui-login.service; }
has_other_login() { [ "$(login_pid "$1")" != "$2" ] && [ "$(login_pid "$1")" != 0 ]; }
# set_up SETTING…: applies a cluster file with pins on all nodes.
set_up() {
	for node in $NODES; do
		configure "$node" "$NODES" ui.client_connections=20 cluster.yield_when_impaired=no "$@"
		host exec "$node" cmonha-ui pins >keys 2>err
		for each in $NODES; do host exec "$node" sed -i "/^\[node $each]/a $(grep -A 1 "node $each" keys | tail -n 1)" "$CONF"; done
		exits 0 "$node" cmonha-ui apply
	done
	all_up
}

HOSTS_ELECTIONS=no LAB_UI=ccmgr host up cc1 cc2 cc3
start_controllers "$NODES"
give_certificate cc1 cc2 cc3
has_nft=yes
nft list ruleset >out 2>err || has_nft=
for node in $NODES; do
	[ -z "$has_nft" ] || { put "$node" /usr/sbin/nft <"$(command -v nft)" && host exec "$node" chmod 755 /usr/sbin/nft; }
done

set_up 'ui.forward=81:443, 83:443/tcp' ui.rpc_address=yes
label="probes with a /tcp forward"
traces cc1 >before
await_rounds cc1 83
traces cc1 >after
is "probes count neither as users nor as refusals" diff before after
for node in $NODES; do is "$node has no false alarm" reports "$node" "$WAYS == []"; done
host exec cc1 rm "$CHROOT/leader/rpc.sock"
host exec cc2 rm "$CHROOT/leader/rpc.sock"
ask_haproxy cc3 'disable frontend cmonha_ui_83' >out
is_broken cc1 "rpc_address is broken" false
is_broken cc3 "port 83 is broken" false
is "no node without the virtual IP probes rpc_address" test "$(counted cc2 rpc)" -eq 0
remedy cc1
remedy cc3
exits 0 cc2 systemctl restart cmonha-ui-leader.service
all_whole

set_up ui.forward=81:443 ui.certificate="$CERTIFICATE" ui.shared_login=yes ui.rpc_address=yes
label="probes with a shared login"
traces cc1 >before
await_rounds cc1 81_nodes
traces cc1 >after
is "probes count neither as users nor as refusals" diff before after
for node in $NODES; do is "$node has no false alarm" reports "$node" "$WAYS == []"; done
is "probes are no recent users" reports cc2 '[.haproxy.servers[].recent] | add == 0'
for _ in 1 2 3; do exits 0 cc3 curl -skf -m 20 https://10.0.0.102:81/node.txt; done
eventually "three requests are recent" reports cc2 '[.haproxy.servers[].recent] | add == 3'
on cc1 cmonha-ui status
says out "RPC address https://$VIP:"
says out "certificate valid until $(date -u -d "$(openssl x509 -in ui.pem -noout -enddate | cut -d = -f 2)" '+%F %T')"
says out "(shared_login = yes)"

# The login service hangs: on cc1 for good, since its restart fails. On cc3 its socket is stopped.
hung=$(login_pid cc2)
host exec cc1 touch /run/systemd/fail.stop.cmonha-ui-login.service
kill -STOP "$hung" "$(login_pid cc1)"
exits 0 cc3 systemctl stop cmonha-ui-login.socket
is_broken cc1 "so nobody can log in" true
is_broken cc3 "so a login reaches only one node" false
exits 2 cc3 cmonha-ui status --cluster --monitoring
# Until its service is restarted, cc2 has the same problem and shares the sentence.
is "the plugin names the fault of cc1" grep -qE 'cc1(, cc2)?: the shared login is broken' out
host exec cc1 curl -s -m 20 http://127.0.0.1:9201/metrics >out
says out 'cmonha_problems{kind="way"} 1'
label="a login service that hangs"
eventually "the login service is restarted" has_other_login cc2 "$hung"
is "its restart is reported" reports cc2 'any(.notes[]; .kind == "restarted")'
remedy cc1
exits 0 cc3 cmonha-ui apply
says out "started cmonha-ui-login.socket"
all_whole

host exec cc1 rm "$CHROOT/leader/attempt.sock"
host exec cc2 rm "$CHROOT/81-secure.sock"
host exec cc3 rm "$CHROOT/pinned.sock"
is_broken cc1 "the leader port 10001 is broken" true
is "users of other proxies are said to suffer" reports cc1 "${WAYS}[0].of_all_proxies"
is_broken cc2 "HTTPS at port 81 is broken" true
is_broken cc3 "the relay to pinned controllers" false
for node in $NODES; do remedy "$node"; done
all_whole

if [ -n "$has_nft" ]; then
	all_up
	exits 0 cc1 nft flush ruleset
	exits 0 cc2 systemctl stop cmonha-ui-address.service
	exits 0 cc3 nft 'add table inet t; add chain inet t o { type filter hook output priority 0; }; add rule inet t o tcp dport 443 ip daddr 10.0.0.102 drop'
	is_broken cc1 "port 9501 of the virtual IP" true
	is_broken cc2 "port 443 of the virtual IP" true
	is_broken cc3 "to port 443 of cc2" false
	remedy cc1
	remedy cc2
	exits 0 cc3 nft delete table inet t
	all_whole
else
	skip "the ports of the virtual IP: nft does not work in this namespace"
fi
label="all of this"
is "with yield_when_impaired = no the virtual IP has not moved" holds cc1
