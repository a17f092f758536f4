# shellcheck shell=sh
# The users' web UI takes no new connections from the holder, as under a connection limit or a stateful firewall.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

NODES='cc1 cc2 cc3'
TABLE='add table inet t; add chain inet t i { type filter hook input priority 0; }'
if ! nft "$TABLE; add rule inet t i tcp dport 1 reject; delete table inet t" 2>err; then
	skip "a web UI that takes no new connections: nft does not work in this namespace"
	return
fi

# The file `kept` gets the node of each response on one connection, which is never opened again.
keep_connection() {
	rm -f kept
	host exec client /usr/bin/python3 -uIc '
import http.client, ssl, sys, time
link = http.client.HTTPSConnection(sys.argv[1], 81, context=ssl._create_unverified_context())
link.connect()
link.auto_open = False
while True:
    link.request("GET", "/node.txt", headers={"Cookie": "cmonha.node=cc1"})
    print(link.getresponse().read().decode().strip())
    time.sleep(0.2)' "$VIP" >kept 2>&1 &
	eventually "a user works on cc1" grep -qx cc1 kept
}
has_lines() { [ "$(wc -l <kept)" -ge "$1" ]; }
# gets NODE [OPTION...]: a new connection leads to that web UI.
gets() { wanted=$1 && shift && [ "$(host exec client curl -sk -m 2 "$@" "https://$VIP:81/node.txt")" = "$wanted" ]; }
cc1_is() { reports cc2 "[.haproxy.servers[] | select(.name == \"cc1\").state] | unique == [\"$1\"]"; }
# A server is up while it is avoided, and the entries that say so outlive a reload.
has_no_exclusions() { ask_haproxy cc2 'show table cmonha_ui_excluded' | grep -q 'used:0$'; }

# cc2 has the virtual IP, and new users get cc1.
serve() {
	for node in cc2 cc1 cc3; do
		configure "$node" "$NODES"
		exits 0 "$node" sed -i '/^forward/d' "$CONF"
		exits 0 "$node" cmonha-ui apply
		eventually "cc2 has the virtual IP" holds cc2
	done
	eventually "cc1 is up" cc1_is up
	eventually "the former worker has ended" has_one_worker cc2
}
bar() { host join cc1 nft "$TABLE; add rule inet t i ip saddr 10.0.0.102 tcp dport 443 $1"; }

# only_newcomers_move VERDICT
only_newcomers_move() {
	keep_connection
	bar "tcp flags == syn $1"
	# cc1 goes on serving over HAProxy's idle connections, and nobody has to move.
	# These belong to one server name, so a request for another name needs a new connection.
	eventually "the user's new connections get another web UI" gets cc2 -b cmonha.node=cc1 -H 'Host: ui.example.com'
	eventually "the open connection goes on" has_lines $(($(wc -l <kept) + 10))
	is "it has stayed on cc1" test "$(sort -u kept)" = cc1
	is "cc1 is still up" cc1_is up
	is "the virtual IP has stayed" holds cc2
}

HOSTS_ELECTIONS=no LAB_UI=ccmgr host up cc1 cc2 cc3
start_controllers "$NODES"
host join client ip address add 10.0.0.51/24 dev eth1

serve
label="new connections are rejected"
only_newcomers_move reject
eventually "a new user gets another web UI" gets cc2 --interface 10.0.0.51
bar drop
eventually "cc1 is left out when its connections hang too" cc1_is down
host join cc1 nft delete table inet t
eventually "no entry keeps users from cc1 once it can be reached" has_no_exclusions

eventually "cc1 is up again" cc1_is up
label="new connections are dropped"
only_newcomers_move drop
