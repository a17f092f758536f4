# shellcheck shell=sh
# The standby has two cards on one segment. Linux answers ARP on both, so the active node may send its advertisements to the
# card at which keepalived does not listen.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

NODES='cc1 cc2'
HOSTS_ELECTIONS=no host up cc1 cc2
for node in $NODES; do
	configure "$node" "$NODES"
	exits 0 "$node" cmonha-ui apply
	eventually "cc1 has the virtual IP" holds cc1
done
eventually "cc2 is a standby" reports cc2 '.watch == "current" and .vrrp.state == "backup"'
exits 0 cc2 sh -ec 'echo 0 | tee /proc/sys/net/ipv4/conf/*/rp_filter
	ip link add eth2 link eth1 address 02:00:00:00:01:02 up type macvlan; ip address add 10.0.0.112/32 dev eth2'
record_addresses cc2

exits 0 cc1 ip neighbour replace 10.0.0.102 lladdr 02:00:00:00:01:02 dev eth1 nud permanent
eventually "cc2 gives way, and reports that it does not hear cc1" reports cc2 '.vrrp.state == "fault" and any(.problems[]; .kind == "unheard-holder")'
exits 1 cc2 cmonha-ui status
says out 'arrive at another interface than eth1'
says out 'net.ipv4.conf.all.arp_ignore = 1'

exits 0 cc2 sh -c 'echo 1 >/proc/sys/net/ipv4/conf/all/arp_ignore'
exits 0 cc1 ip neighbour del 10.0.0.102 dev eth1
eventually "cc2 is a standby again once the advice is followed" reports cc2 '.vrrp.state == "backup" and all(.problems[]; .kind != "unheard-holder")'
is_not "cc2 has taken the virtual IP meanwhile" grep -qF " $VIP/" addresses
is "cc1 still has it" holds cc1
