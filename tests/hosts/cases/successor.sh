# shellcheck shell=sh
# A script restarts HAProxy on one node, and drains the other one at once.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

READY='.vrrp.state == "backup" and any(.haproxy.servers[]; .state == "up")'

HOSTS_ELECTIONS=no host up cc1 cc2 cc3
for node in cc1 cc2 cc3; do exits 0 $node systemctl start cmon; done
for node in cc1 cc2 cc3; do
	configure $node "cc1 cc2 cc3" ui.follow=no cluster.preempt=yes
	exits 0 $node sed -i '/^\[node cc3\]/a roles = controller' "$CONF"
	exits 0 $node cmonha-ui apply
done

stop_haproxy() {
	eventually "cc1 has the virtual IP" holds cc1
	eventually "cc2 is ready" reports cc2 "$READY"
	exits 0 cc2 systemctl stop cmonha-ui-haproxy
	eventually "cc2 reports the loss" reports cc2 '.vrrp.state == "fault" and .haproxy.answers == false'
}

stop_haproxy
exits 0 cc2 systemctl start cmonha-ui-haproxy
eventually "cc2 is ready again" reports cc2 "$READY"
is "that report is of the new HAProxy" jq -e .haproxy.answers cc2.reported

# A stopped watcher stands for one whose next report is not due yet.
stop_haproxy
watcher=$(host exec cc2 systemctl show --property=MainPID cmonha-ui-watch)
kill -STOP "$watcher"
exits 0 cc2 systemctl start cmonha-ui-haproxy
label="cc1 cmonha-ui drain"
host exec cc1 cmonha-ui drain >out 2>err &
eventually "the drain has judged the other proxy" not has_no_output err
kill -CONT "$watcher"
is "the drain succeeds" wait $!
is "cc2 has the virtual IP" holds cc2
