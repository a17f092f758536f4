# shellcheck shell=sh
# Networks that serve their users, but look like faults: these cause neither an alarm nor a move of the virtual IP.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"
# shellcheck source=../switch.sh
. "$repository/tests/hosts/switch.sh"

has_filters || return 0
create_nodes
give_nft cc1 cc2 cc3
give_certificate cc1 cc2 cc3
apply_all ui.certificate="$CERTIFICATE"
is_well() { host exec cc1 cmonha-ui status --cluster; }
eventually "the cluster is healthy" is_well

label="a routing rule leads even to neighbours by a gateway"
host up gateway
exits 0 gateway sh -ec 'cd /proc/sys/net/ipv4; echo 1 >ip_forward; echo 0 | tee conf/*/send_redirects'
for node in $NODES; do exits 0 "$node" sh -c 'ip route add default via 10.0.0.1 table 100 && ip rule add from 10.0.0.0/24 table 100'; done
exits 0 cc2 ip route get 10.0.0.101 from 10.0.0.102
says out 'via 10.0.0.1 '
exits 0 cc2 cmonha-ui verify
for node in $NODES; do exits 0 "$node" ip rule del table 100; done

label="the network opens only port 443 of the virtual IP, and no user comes"
switch_drops "ip daddr $VIP tcp dport != 443"
record_moves
exits 0 cc1 sh -c 'cmonha-ui drain && cmonha-ui undrain'
eventually "cc2 takes the virtual IP" has_moved cc2
# A holder that no peer reaches warns within 5 s, and gives the address away after 15 s.
: >alarms
for _ in $(seq 22); do
	reported cc2 '.problems[].text' >>alarms
	sleep 1
done
silent alarms
is "the virtual IP has not moved again" has_moved cc2
eventually "the cluster is healthy" is_well
exits 0 cc3 cmonha-ui verify
says out "ok: https://$VIP/ answers 200"
lacks out "$VIP:81"

label="the holder's own firewall closes port 81, which the network has opened"
switch_passes
exits 0 cc2 nft "add table inet site; add chain inet site in { type filter hook input priority 0; }
	add rule inet site in iif eth1 tcp dport 81 drop"
eventually "the holder warns" warns cc2 'unless users fail to connect'
