# shellcheck shell=sh
# The users' network is at a second card, with a gateway and a strict reverse-path filter.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

VIP=10.0.1.200 NODES='cc1 cc2'
HOSTS_ELECTIONS=no host up cc1 cc2
ip link add users up type bridge
for node in $NODES; do
	ip link add "$node-users" master users up type veth peer name eth2 netns "$(cat "$HOSTS/$node/pid")"
	exits 0 "$node" sh -ec "ip address add 10.0.1.10${node#cc}/24 dev eth2; ip link set eth2 up; ip route add default via 10.0.1.1
		echo 1 | tee /proc/sys/net/ipv4/conf/*/rp_filter"
	configure "$node" "$NODES"
done
exits 78 cc1 cmonha-ui apply
says err '"address = 10.0.1.101"'
says err RPC_BIND_ADDRESSES
lacks err 'set interface'

# Earlier versions advised this file.
for node in $NODES; do
	configure "$node" "$NODES" cluster.interface=eth2
	exits 0 "$node" cmonha-ui apply
	lacks err 'cmonha-ui remove'
	eventually "cc1 has the virtual IP" holds cc1 eth2
done
eventually "cc2 reports that it does not hear cc1" reports cc2 'any(.problems[]; .kind == "unheard-holder")'
exits 1 cc2 cmonha-ui status
says out "set address to that node's address in the network of the virtual IP"
lacks out 'cmonha-ui remove'
exits 1 cc1 cmonha-ui verify
says out 'does not pass from cc1 to cc2'
lacks out 'VRRP to cc2 and back'

for node in cc2 cc1; do
	exits 0 "$node" sed -i 's/10\.0\.0\./10.0.1./g' $CONF /etc/systemd/system/cmon.service
	exits 0 "$node" systemctl start cmon
	exits 0 "$node" cmonha-ui apply
done
eventually "the cluster is healthy once the advice is followed" host exec cc2 cmonha-ui status --cluster
exits 0 cc2 cmonha-ui verify
says out 'VRRP to cc1 and back'

exits 0 cc2 sh -c "sed -i /^interface/d $CONF && cmonha-ui apply && ip address del 10.0.1.102/24 dev eth2"
for option in '' --node=cc2; do
	exits 78 cc2 cmonha-ui status $option
	says err 'node cc2, but does not have its address 10.0.1.102'
done
says err 'into the cluster file'

# The host is renumbered, and the file already has its new address.
give_ssh cc1 cc2
exits 0 cc2 sh -ec "ip address add 10.0.1.112/24 dev eth2; sed -i s/10.0.1.102/10.0.1.112/g $CONF /etc/systemd/system/cmon.service
	systemctl restart cmon"
exits 78 cc2 cmonha-ui status
says err 'or apply a cluster file'
exits 0 cc2 env PATH="$here/own:$PATH" cmonha-ui apply --cluster
says err 'does not have its address 10.0.1.102'
lacks err 'restore that address'
