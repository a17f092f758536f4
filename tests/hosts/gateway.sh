# shellcheck shell=sh
# Users who are not on the nodes' segment. Sourced after functions.sh; the machine needs nft.

# The addresses of the host `user`, and the nodes' IPv6 network.
DISTANT=172.17.5.9 DISTANT6=fd00:5::9 SEGMENT6=fd00:c:

# behind ROUTER HOST N: creates HOST with the addresses 172.17.N.9 and fd00:N::9, on a link of its own to ROUTER, which forwards.
behind() {
	host up "$2"
	ip link set "$2" netns "$(cat "$HOSTS/$1/pid")"
	exits 0 "$1" sh -ec "ip address add 172.17.$3.1/24 dev $2; ip address add fd00:$3::1/64 dev $2 nodad; ip link set $2 up
		echo 1 >/proc/sys/net/ipv4/ip_forward; echo 1 >/proc/sys/net/ipv6/conf/all/forwarding"
	exits 0 "$2" sh -ec "ip -4 address flush eth1; ip address add 172.17.$3.9/24 dev eth1; ip address add fd00:$3::9/64 dev eth1 nodad
		ip route add default via 172.17.$3.1; ip route add default via fd00:$3::1"
}

# distant_user MTU SECONDS NODE…: creates the host `user` behind the host `gateway`, and gives the nodes IPv6 addresses and routes.
# The gateway passes no packet above MTU to the user, and says so by ICMP. It forgets a connection that is idle for SECONDS, and
# then drops its packets.
distant_user() {
	host up gateway
	give_nft gateway
	behind gateway user 5
	exits 0 gateway nft 'add table inet gateway; add chain inet gateway forward { type filter hook forward priority 0; }
		add rule inet gateway forward ct state invalid drop'
	exits 0 gateway sh -ec "ip address add $SEGMENT6:1/64 dev eth1 nodad
		for user in $DISTANT $DISTANT6; do ip route add \$user dev user mtu lock $1; done
		cd /proc/sys/net/netfilter; echo 0 >nf_conntrack_tcp_loose; echo $2 >nf_conntrack_tcp_timeout_established"
	shift 2
	for each; do
		exits 0 "$each" sh -ec "ip address add $SEGMENT6:10${each#cc}/64 dev eth1 nodad
			ip route add default via 10.0.0.1; ip route add default via $SEGMENT6:1"
	done
}

# forget_path_mtu NODE…: one connection teaches a node the MTU for all ports, which would hide a fault of the next.
forget_path_mtu() { for each; do host exec "$each" sh -c 'ip -4 route flush cache; ip -6 route flush cache'; done; }

# absent_for SECONDS ADDRESS: the gateway loses all packets from and to that address for so long.
absent_for() {
	exits 0 gateway nft "add set inet gateway absent { type ipv4_addr; flags timeout; }
		add element inet gateway absent { $2 timeout ${1}s }
		add rule inet gateway forward ip saddr @absent drop; add rule inet gateway forward ip daddr @absent drop"
}
