# shellcheck shell=sh disable=SC2034,SC2154 # the variables are those of tests/cli/one
# What works at a node's own port works at the virtual IP: for a user behind a gateway with a small MTU and a short memory, and for
# a container on a standby. The nodes have nftables, which redirects the ports that these users type.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"
# shellcheck source=../gateway.sh
. "$repository/tests/hosts/gateway.sh"

nft list ruleset >out 2>err || { skip "distant users: nft does not work here" && return; }

NODES='cc1 cc2 cc3' VIP6=$SEGMENT6:200
MEMORY=20 ABSENCE=40 # seconds
TRAVELLER=172.17.5.10

LAB_UI=ccmgr HOSTS_ELECTIONS=no host up cc1 cc2 cc3
give_nft cc1 cc2 cc3
give_certificate cc1 cc2 cc3
distant_user 1280 $MEMORY cc1 cc2 cc3
exits 0 user ip address add $TRAVELLER/24 dev eth1
head -c 100000 /dev/urandom >large
start_controllers "$NODES"
for node in $NODES; do
	put "$node" /var/www/html/clustercontrol-mcc/large.js <large
	initialize "$node" --vip "$VIP" --vip "$VIP6" --node cc1=10.0.0.101,cc2=10.0.0.102,cc3=10.0.0.103 \
		--certificate "$CERTIFICATE" --set ui.rpc_address=yes --set ui.redirect_81=no
	exits 0 "$node" cmonha-ui apply
	[ "$node" != cc1 ] || eventually "cc1 gets the virtual IP" holds cc1
done
is_ready() { reports "$1" '(.vrrp.state | IN("backup", "master")) and .problems == [] and all(.haproxy.servers[]; .state == "up")'; }
settle() { for node in $NODES; do eventually "$node is ready" is_ready "$node"; done; }
settle

# is_redirected HOST [SECONDS]: without the redirection the node's own web UI would answer, with another certificate.
is_redirected() { host exec "$1" curl -fsS --cacert "$here/ui.pem" -m "${2:-20}" "https://$VIP/node.txt"; }
# as_new_user WORD…: runs curl as a user whose path no node knows.
as_new_user() { forget_path_mtu cc1 cc2 cc3 && host exec user curl -fsSgk -m 20 "$@"; }
gets_file() { as_new_user "https://$1/large.js" | cmp - large; }
gets_echo() { as_new_user --data-binary "@$here/large" "https://$1:9501/echo" | cmp - large; }
# A long URL makes the redirect to HTTPS longer than one packet.
gets_redirect() { as_new_user -I "http://$1/$(printf %04000d 0)" | grep -qi '^location: https://.*/0\{4000\}'; }

# A program that reads the pipe `pause` goes on until end_pause.
mkfifo pause
begin_pause() {
	sleep 600 >pause &
	pauser=$!
}
end_pause() { kill "$pauser"; }

# Each of these connections stays idle while the other tests run.
begin_pause
idlers=
# go_idle NAME SOURCE URL
go_idle() {
	host exec user "$repository/tests/hosts/idle" "$2" "$3" >"idle.$1" 2>&1 <pause &
	idlers="$idlers $!"
	eventually "a connection to $3 is open" grep -qx open "idle.$1"
}
# The simulated controller sends no keep-alive, which shows that the gateway forgets.
go_idle unkept $DISTANT https://10.0.0.101:9501/echo
go_idle directly $DISTANT https://10.0.0.101/node.txt
go_idle port-443 $DISTANT "https://$VIP/node.txt"
go_idle port-443-ipv6 $DISTANT6 "https://[$VIP6]/node.txt"
go_idle port-81 $DISTANT "https://$VIP:81/node.txt"
go_idle port-80 $DISTANT "http://$VIP/cmonha-ui/probe"
go_idle port-9501 $DISTANT "https://$VIP:9501/echo"
go_idle absent-directly $TRAVELLER https://10.0.0.101/node.txt
go_idle absent $TRAVELLER "https://$VIP/node.txt"
# HAProxy closes this one after a minute, so it begins last, and the pause does not wait for the other tests.
go_idle port-9600 $DISTANT "https://$VIP:9600/cmonha-ui/probe"
absent_for $ABSENCE $TRAVELLER
{ sleep $ABSENCE && end_pause; } &

for place in 10.0.0.101 "[$SEGMENT6:101]" "$VIP" "[$VIP6]"; do
	label="a path MTU of 1280, at $place"
	is "a large file arrives from port 443" gets_file "$place"
	is "a large response arrives from port 80" gets_redirect "$place"
	# The simulated controller has no IPv6 address.
	[ "$place" = "[$SEGMENT6:101]" ] || is "a large reply arrives from port 9501" gets_echo "$place"
	is "a large file arrives from port 81" gets_file "$place:81"
	case $place in
	\[*) on cc1 ip route get $DISTANT6 ;;
	*) on cc1 ip route get $DISTANT ;;
	esac
	says out 'mtu 1280'
done

behind cc3 container 6
exits 0 cc3 nft 'add table inet containers; add chain inet containers leaving { type nat hook postrouting priority 100; }
	add rule inet containers leaving iif container masquerade'

# each_load NODE COMMAND…: runs the command after each way in which that node loads its table.
each_load() {
	loader=$1
	shift
	for way in 'systemctl restart cmonha-ui-address' 'systemctl reload cmonha-ui-address' \
		'nft delete table inet cmonha_ui && systemctl start cmonha-ui-flushed'; do
		exits 0 "$loader" sh -c "$way"
		"$@"
		exits 0 "$loader" sh -c 'nft --stateless list table inet cmonha_ui | diff /run/cmonha-ui/address.loaded -'
	done
}
container_is_served() {
	is "a container on a standby reaches port 443 of the virtual IP" is_redirected container
	is "it does so by IPv6 too" host exec container curl -fsSgk -m 20 "https://[$VIP6]/node.txt"
	is "it reaches port 80" host exec container curl -fsS -m 20 "http://$VIP/"
	is "it reaches port 9501" host exec container curl -fsSk -m 20 "https://$VIP:9501/echo"
}
container_is_served
each_load cc3 container_is_served

# shellcheck disable=SC2086 # a list
wait $idlers
label="after $ABSENCE s, behind a gateway that forgets after $MEMORY s"
says idle.unkept hangs
for name in directly port-443 port-443-ipv6 port-81 port-80 port-9501 port-9600 absent-directly absent; do says "idle.$name" answers; done

user_is_served() {
	is "without fib port 443 is redirected" is_redirected user
	is "without fib a large file arrives" gets_file "$VIP"
}
# A container cannot do without that module.
if ! uses_nat; then
	for node in cc1 cc3; do refuse_in_nft $node fib; done
	each_load cc1 user_is_served
	exits 0 cc1 cmonha-ui status
	each_load cc3 container_is_served
	for node in cc1 cc3; do exits 0 $node sh -c 'mv /usr/sbin/nft.whole /usr/sbin/nft && systemctl reload cmonha-ui-address'; done
fi

# The leaving node keeps the virtual IP on lo for a moment, and must still take the connections that arrive there.
settle
exits 0 cc1 sh -c 'echo 1 >/proc/sys/net/ipv4/ip_forward'
begin_pause
host exec user "$repository/tests/lab/knock" "$VIP" 443 >knocked <pause &
knocker=$!
eventually "the user opens connections" grep -q knocking knocked
exits 0 cc1 cmonha-ui drain
end_pause
wait $knocker
is_not "the virtual IP has left cc1" holds cc1
is "no connection to port 443 has lost a packet" grep -qx '[1-9][0-9]* 0 0 0' knocked
