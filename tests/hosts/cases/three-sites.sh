# shellcheck shell=sh disable=SC2154 # the variables are those of tests/cli/one
# Three sites without a virtual IP, by "Several sites" in cmonha-ui-network(7). The user is at the second site.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"
# shellcheck source=../setups.sh
. "$repository/tests/hosts/setups.sh"

NODES='cc1 cc2 cc3' PROXY=10.0.2.102

LAB_UI=ccmgr HOSTS_ELECTIONS=no host up cc1 cc2 cc3
give_ssh cc1 cc2 cc3 client
start_wan "1:$(cat pid.cc1):10.0.1.101" "2:$(cat pid.cc2):10.0.2.102" "3:$(cat pid.cc3):10.0.3.103" "2:$(cat pid.client):10.0.2.50"
move_to_tunnel client 10.0.2.50
for site in 1 2 3; do
	move_to_tunnel cc$site 10.0.$site.10$site
	exits 0 cc$site sed -i -E 's/10\.0\.0\.10([1-3])/10.0.\1.10\1/g' $CMON_UNIT
done
start_controllers "$NODES"

example conf/man/cmonha-ui.7.md 'A cloud, behind a load balancer' 1
put cc1 $CONF <example
example conf/man/cmonha-ui.7.md 'A cloud, behind a load balancer' 2
types 0 cc1 '. ./example'
is "the user gets the first web UI of the file" works_at cc1 $PROXY
is "no read fails at 100 ms" keeps_reading $PROXY

raises_interval
is "a user logs in at 300 ms" logs_in $PROXY
is "no read fails at 300 ms" keeps_reading $PROXY
eventually "cc3 becomes the leader" host lead cc3
eventually "its check finds the majority" reports cc3 '.role == "leader"'
eventually "the cluster has no problem with that leader" is_well cc1
is "no read fails with the leader at the third site" keeps_reading $PROXY
