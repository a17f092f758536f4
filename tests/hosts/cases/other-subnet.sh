# shellcheck shell=sh
# The virtual IP is in another subnet than the nodes, which answer ARP only within a subnet, and VRRP is blocked.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"
# shellcheck source=../switch.sh
. "$repository/tests/hosts/switch.sh"

VIP=10.0.9.200
has_filters || return 0
create_nodes
for node in $NODES; do exits 0 "$node" sh -c 'echo 2 >/proc/sys/net/ipv4/conf/all/arp_ignore'; done
apply_all
switch_drops 'ip protocol 112'
for node in cc2 cc3; do
	eventually "$node leaves the virtual IP to cc1" reports $node '.vrrp.state == "fault" and any(.problems[]; .kind == "unheard-holder")'
done
is "one node has the virtual IP" has_one_holder
