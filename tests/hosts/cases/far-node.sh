# shellcheck shell=sh disable=SC2154 # the variables are those of tests/cli/one
# A virtual IP at one site and a third controller behind a tunnel, by "Several sites" in cmonha-ui-network(7).
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"
# shellcheck source=../setups.sh
. "$repository/tests/hosts/setups.sh"

NODES='cc1 cc2 cc3'

LAB_UI=ccmgr HOSTS_ELECTIONS=no host up cc1 cc2 cc3
give_ssh cc1 cc2 cc3
# The namespace of the switch, which is that of process 1, is the first site's router.
start_wan 1:1:10.0.0.0/24 "3:$(cat pid.cc3):10.0.3.103"
ip address add 10.0.0.1/24 dev switch
ip route add 10.0.3.0/24 dev wan0
echo 1 >/proc/sys/net/ipv4/ip_forward
move_to_tunnel cc3 10.0.3.103
for node in cc1 cc2; do exits 0 $node ip route add 10.0.3.0/24 via 10.0.0.1; done
for node in $NODES; do exits 0 "$node" sed -i 's/10\.0\.0\.103/10.0.3.103/g' $CMON_UNIT; done
start_controllers "$NODES"

exits 0 cc1 cmonha-ui init --vip $VIP --certificate self-signed --node cc1=10.0.0.101,cc2=10.0.0.102,cc3=10.0.3.103
types 78 cc1 'cmonha-ui apply --cluster'
says err 'wan0 is a tunnel without Ethernet'
says err '"roles = controller"'
# The manual's example brings its own section [check].
exits 0 cc1 sed -i -e '/^\[check\]/d' -e '/^\[node cc3\]/a roles = controller' $CONF
types 0 cc1 'cmonha-ui apply --cluster && cmonha-ui verify'

eventually "the far controller becomes the leader" host lead cc3
eventually "its check finds the majority" reports cc3 '.role == "leader"'
eventually "the cluster has no problem" is_well cc1
eventually "a user works with the far leader" works $VIP
is "no read fails at 100 ms" keeps_reading $VIP

raises_interval
is "a user logs in at 300 ms" logs_in $VIP
is "no read fails at 300 ms" keeps_reading $VIP
