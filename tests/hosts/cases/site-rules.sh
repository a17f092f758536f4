# shellcheck shell=sh disable=SC2034,SC2154,SC2086 # the variables are those of tests/cli/one; lists of words
# A site's firewall rules for the ports of ClusterControl hold at the virtual IP, and HAProxy's own ports are no way around them.
# Root's hosts are ordinary ones, and those of another user stand for unprivileged containers. tests/parts runs this file in both ways.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"
# shellcheck source=../switch.sh
. "$repository/tests/hosts/switch.sh"

nft list ruleset >out 2>err || { skip "the site's rules: nft does not work here" && return; }

NODES='cc1 cc2' PEERS='{ 10.0.0.101, 10.0.0.102 }' VIP6=fd00:c::200
# The client has the addresses that end in these numbers, in both families.
OFFICE=50 STRANGER=66
AT_443="https://$VIP/node.txt https://[$VIP6]/node.txt"
AT_80="http://$VIP/ http://[$VIP6]/"
AT_9501="https://$VIP:9501/echo https://[$VIP6]:9501/echo"
AT_81="https://$VIP:81/node.txt https://[$VIP6]:81/node.txt https://10.0.0.101:81/node.txt"

LAB_UI=ccmgr HOSTS_ELECTIONS=no host up $NODES
give_nft $NODES
give_certificate $NODES
exits 0 client sh -ec "ip address add 10.0.0.$STRANGER/24 dev eth1
	for last in $OFFICE $STRANGER; do ip address add fd00:c::\$last/64 dev eth1 nodad; done"
start_controllers "$NODES"
for node in $NODES; do
	exits 0 "$node" ip address add "fd00:c::10${node#cc}/64" dev eth1 nodad
	initialize "$node" --vip "$VIP" --vip "$VIP6" --node cc1=10.0.0.101,cc2=10.0.0.102 \
		--certificate "$CERTIFICATE" --set ui.rpc_address=yes
	exits 0 "$node" cmonha-ui apply
	eventually "cc1 has the virtual IP" holds cc1
done

# opens WHO URL SECONDS: curl passes only HAProxy's public key, so that a node's own web UI cannot stand in for it.
KEY=sha256//$(openssl x509 -in ui.pem -pubkey -noout | openssl pkey -pubin -outform der | openssl sha256 -binary | base64)
opens() {
	case $2 in *\[*) from=fd00:c::$1 ;; *) from=10.0.0.$1 ;; esac
	# Port 81 only redirects. The redirect of port 80 is not followed, so that its own rules show.
	case $2 in *:81/*) follow=--location ;; *) follow=--no-location ;; esac
	host exec client curl -fsSgk $follow -m "$3" --pinnedpubkey "$KEY" --interface "$from" -o /dev/null "$2"
}
# admits WHO URL…
admits() {
	who=$1 && shift
	for url; do eventually "the client .$who opens $url" opens "$who" "$url" 5; done
}
# bars WHO URL…
bars() {
	who=$1 && shift
	for url; do { ! opens "$who" "$url" 2 2>/dev/null || echo "$url"; } & done | cat >opened
	is_not "the client .$who opens none of $*" grep . opened
}
# site HOST INPUT [OUTPUT]: replaces the rules of that host's own firewall.
site() {
	is "$1 loads the site's rules" host exec "$1" nft "add table inet site; delete table inet site; table inet site {
		chain in { type filter hook input priority 0; $2; }; chain out { type filter hook output priority 0; ${3:-accept}; }; }"
}
ban() { site cc1 "ip saddr 10.0.0.$STRANGER tcp dport $1 drop; ip6 saddr fd00:c::$STRANGER tcp dport $1 drop"; }
# close PORTS: the firewall is closed in both directions, and opens these ports to the office. Like firewalld, it admits all NAT.
close() {
	known='policy drop; ct state established,related accept; ct state invalid drop; ct status dnat accept; meta l4proto icmpv6 accept'
	site cc1 "$known; iif lo accept; ip saddr $PEERS meta l4proto != tcp accept
		ip saddr $PEERS tcp dport { 80, 81, 443, 9201, 9501$(! uses_nat || echo , 10002) } accept
		ip saddr 10.0.0.$OFFICE tcp dport { $1 } accept; ip6 saddr fd00:c::$OFFICE tcp dport { $1 } accept" \
		"$known; oif lo accept; ip daddr $PEERS accept"
}
is_well() { host exec cc1 cmonha-ui status --cluster; }
# The probes give their verdict within 10 s.
stays_well() {
	since=$(reported_at cc1)
	eventually "the probes have had their time" has_reported_at cc1 $((since + 10))
	is "the cluster reports no problem" is_well
	is "cc1 still has the virtual IP" holds cc1
}

eventually "the cluster is healthy" is_well
on cc1 grep '^\s*bind .* transparent' /etc/cmonha-ui/haproxy.cfg
if uses_nat; then lines out 3; else silent out; fi

label="no rules"
admits $STRANGER $AT_443 $AT_80 $AT_9501 $AT_81
bars $OFFICE "https://$VIP:80/node.txt" "https://[$VIP6]:80/node.txt"
# connects HOST ADDRESS PORT
connects() { host exec "$1" timeout 2 bash -c "exec 3<>/dev/tcp/$2/$3"; }
for port in 10002 10003 10004; do
	is "another node connects to port $port" connects cc2 10.0.0.101 $port
	for address in 10.0.0.101 fd00:c::101 $VIP $VIP6; do { ! connects client "$address" $port || echo "$address $port"; } & done
done | cat >opened
is_not "the client connects to ports 10002 to 10004 at no address" grep . opened

label="a ban for port 443"
ban 443
admits $OFFICE $AT_443 $AT_81
admits $STRANGER $AT_80 $AT_9501
BANNED="$AT_443 $AT_81"
bars $STRANGER $BANNED
for way in 'systemctl restart cmonha-ui-address' 'systemctl reload cmonha-ui-address' \
	'nft delete table inet cmonha_ui && systemctl start cmonha-ui-flushed' \
	'nft list ruleset >/run/saved && nft flush ruleset && nft -f /run/saved'; do
	exits 0 cc1 sh -c "$way && nft --stateless list table inet cmonha_ui | diff /run/cmonha-ui/address.loaded -"
	admits $OFFICE "https://$VIP/node.txt"
	bars $STRANGER $BANNED
done

label="an open firewall accepts established connections, and keeps port 443 for the office"
OPEN="ct state established accept; iif lo accept; ip saddr $PEERS accept
	ip saddr != 10.0.0.$OFFICE tcp dport 443 drop; ip6 saddr != fd00:c::$OFFICE tcp dport 443 drop"
site cc1 "$OPEN"
admits $OFFICE $AT_443 $AT_81
bars $STRANGER $AT_443 $AT_81

label="a ban for ports 80 and 9501"
ban '{ 80, 9501 }'
admits $STRANGER $AT_443
bars $STRANGER $AT_80 $AT_9501

label="connection tracking and the outgoing rules"
site cc1 'iif eth1 tcp dport 443 ct original proto-dst != 443 ip daddr != 10.0.0.101 drop' \
	'oif eth1 ip daddr != 10.0.0.102 tcp sport != 443 drop'
admits $OFFICE "https://$VIP/node.txt"
bars $OFFICE "http://$VIP/" "https://$VIP:9501/echo"

label="a closed firewall opens only port 81"
close 81
bars $OFFICE $AT_81 $AT_443 $AT_80 $AT_9501

label="a closed firewall opens only port 443"
close 443
admits $OFFICE $AT_443
bars $OFFICE $AT_81 $AT_80 $AT_9501
bars $STRANGER $AT_443 $AT_81
exits 0 cc1 sh -c 'echo 2 >/proc/sys/net/ipv4/tcp_syncookies'
admits $OFFICE $AT_443
stays_well

if ! uses_nat; then
	label="a rule keeps port 443 for the office and the nodes, without an exception for loopback"
	site cc1 "ip saddr $PEERS accept; ip saddr != 10.0.0.$OFFICE tcp dport { 80, 443, 9501 } drop"
	bars $STRANGER "https://$VIP/node.txt" "https://$VIP:81/node.txt"
	stays_well
	exits 0 cc1 cmonha-ui verify
	says out "ok: API clients reach a controller at $VIP:9501"
fi

label="a ban names only the node's own address"
site cc1 "ip saddr 10.0.0.$STRANGER ip daddr 10.0.0.101 tcp dport 443 drop"
admits $STRANGER "https://$VIP/node.txt"
exits 0 cc1 cmonha-ui hook inspect
eventually "monitoring warns" reports cc1 'any(.problems[]; .kind == "exposed")'
exits 1 cc1 cmonha-ui verify
grep 'the firewall blocks hosts' out >warnings
lines warnings 1
says warnings "by the rule \"ip saddr 10.0.0.$STRANGER ip daddr 10.0.0.101 tcp dport 443 drop\""
says warnings "delete the destination from that rule"
ban 443
exits 0 cc1 cmonha-ui hook inspect
bars $STRANGER "https://$VIP/node.txt"
eventually "the warning ends" is_well

label="the holder's firewall closes port 443"
site cc1 'iif eth1 tcp dport 443 drop'
eventually "the holder warns" warns cc1 "users' ports"
is "nobody blames the MTU" reports cc2 'all(.problems[]; .remedy // "" | contains("MTU between") | not)'
site cc1 accept
eventually "the cluster is healthy again" is_well

# own_template SCRIPT: cc1 gets a copy of haproxy.cfg, as sed edits it.
own_template() { host exec cc1 sed "$1" /usr/share/cmonha-ui/templates/haproxy.cfg | put cc1 /etc/cmonha-ui/templates/haproxy.cfg; }
if uses_nat; then
	label="an own haproxy.cfg lacks the word transparent"
	own_template 's/ transparent//'
	exits 0 cc1 sh -c 'cmonha-ui drain --force && cmonha-ui apply'
	eventually "the probes find the broken ports" reports cc1 'any(.problems[]; .kind == "way")'
	exits 1 cc1 cmonha-ui status
	exits 0 cc1 sh -c 'rm /etc/cmonha-ui/templates/haproxy.cfg && cmonha-ui apply && systemctl restart cmonha-ui-haproxy && cmonha-ui undrain'
	eventually "the cluster is healthy with the word" is_well
	exits 0 cc2 sh -c 'cmonha-ui drain --force && cmonha-ui undrain'
	eventually "cc1 has the virtual IP again" holds cc1
	admits $OFFICE $AT_443 $AT_80 $AT_9501
	eventually "the cluster is healthy after the move" is_well
fi

label="the virtual IP moves"
mkfifo pause
sleep 600 >pause &
pauser=$!
host exec client "$repository/tests/hosts/idle" 10.0.0.$OFFICE "https://$VIP/node.txt" >idle 2>&1 <pause &
idler=$!
eventually "a connection is open" grep -qx open idle
exits 0 cc1 cmonha-ui drain --force
has_let_go() { ! host exec cc1 ip -o address | grep -F " $VIP/"; }
eventually "cc1 lets go of the virtual IP" has_let_go
# HAProxy closes its connections when it stops.
exits 0 cc1 sh -ec "nft 'add chain inet site sent { type filter hook postrouting priority 500; }'
	nft add rule inet site sent ip saddr $VIP counter; systemctl stop cmonha-ui-haproxy; nft list chain inet site sent"
says out 'counter packets 0 '
kill $pauser
wait $idler
is_not "the old connection does not hang" grep -e hangs -e answers idle
admits $OFFICE $AT_443
