# shellcheck shell=sh
# What a node keeps for nodes that have an earlier cluster file, and when it lets go of it.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

former=/var/lib/cmonha-ui/former.conf
fast="cluster.advert_interval=50ms cluster.lost_adverts=10 ui.follow=no"

# applies HOST "NODE…" [SECTION.KEY=VALUE…]
applies() {
	# shellcheck disable=SC2086 # words
	configure "$@" $fast
	exits 0 "$1" cmonha-ui apply --force
}
# answers HOST CODE: cc1's check gives that host this status code.
answers() { [ "$(host exec "$1" curl -s -m 20 -o /dev/null -w '%{http_code}' http://10.0.0.101:9201/status)" = "$2" ]; }
# lets_go: the hook of cmonha-ui-stragglers.service on cc1 has the files rendered again, and then ends.
lets_go() {
	events cc1 >/dev/null
	timeout 60 host exec cc1 env LD_PRELOAD=/usr/lib/hosts/hurry.so cmonha-ui hook stragglers &
	eventually "a refresh is queued" host exec cc1 grep -qx "queue cmonha-ui-refresh.service" /run/systemd/events
	exits 0 cc1 systemctl start cmonha-ui-refresh
	is "the hook ends" wait $!
	exits 1 cc1 test -e $former
}

host up cc1 cc2 cc3
applies cc1 "cc1 cc2 cc3"
applies cc2 "cc1 cc2 cc3"

# cc2 keeps running with the file that lists it; cc3 has never applied that file.
applies cc1 "cc1 cc4"
is "cc2, which runs, is admitted" answers cc2 200
is "cc3, which does not run, is not admitted" answers cc3 403
exits 0 cc1 systemctl start cmonha-ui-refresh
is "cc2, which still runs, is remembered" host exec cc1 grep -q 10.0.0.102 $former

# A node that refuses to answer also counts as running.
exits 0 cc2 cmonha-ui remove
applies cc2 "cc2 cc5" cluster.virtual_router_id=52
exits 0 cc1 curl -s -o /dev/null -w '%{http_code}' http://10.0.0.102:9201/status
says out 403
exits 0 cc1 systemctl start cmonha-ui-refresh
is "cc2, which refuses, is remembered" host exec cc1 grep -q 10.0.0.102 $former

exits 0 cc2 cmonha-ui remove
lets_go
eventually "cc2, which is removed, is no longer admitted" answers cc2 403

# The former port of the check stays open until the other node has the new one.
applies cc1 "cc1 cc2"
applies cc2 "cc1 cc2"
applies cc1 "cc1 cc2" check.port=9301
for port in 9201 9301; do exits 0 cc2 curl -fs -o /dev/null http://10.0.0.101:$port/status; done
exits 0 cc1 stat -c %a $former /etc/systemd/system/cmonha-ui-check-former.socket /etc/systemd/system/cmonha-ui-check-former.service
is "their modes are 644" test "$(xargs <out)" = "644 644 644"
exits 0 cc1 systemctl is-enabled cmonha-ui-check-former.socket
applies cc2 "cc1 cc2" check.port=9301
lets_go
exits 7 cc2 curl -s http://10.0.0.101:9201/status
