# shellcheck shell=sh disable=SC2154 # the variables are those of tests/cli/one
# The keepalived of the only standby hangs, and the active node falls silent without resigning.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

HOSTS_ELECTIONS=no host up cc1 cc2
for node in cc1 cc2; do
	exits 0 $node systemctl start cmon
	configure $node "cc1 cc2" ui.follow=no cluster.advert_interval=100ms cluster.lost_adverts=20
	exits 0 $node cmonha-ui apply
	eventually "cc1 has the virtual IP" holds cc1
done
eventually "cc2 stands by" reports cc2 '.vrrp.state == "backup"'

# shellcheck disable=SC2016 # for the inner shell
exits 0 cc2 sh -c 'kill -STOP $(cat /run/keepalived-cmonha-ui/*.pid)'
exits 0 cc1 ip link set eth1 down
eventually "the watcher restarts that keepalived" host exec cc2 grep -q 'no other node advertises: try-restart' /run/systemd/journal
eventually "cc2 takes the virtual IP" holds cc2
