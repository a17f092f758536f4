# shellcheck shell=sh
# The moments in which the nodes disagree about the leader, each made to last, and what a logged-in user sees of them.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

LAB_UI=ccmgr host up cc1 cc2 cc3
start_controllers "cc1 cc2 cc3"
# With this deadline HAProxy goes on believing a check that is not responding, for as long as the test needs.
for node in cc1 cc2 cc3; do
	initialize $node --vip "$VIP/24" --node cc1=10.0.0.101,cc2=10.0.0.102,cc3=10.0.0.103 \
		--set cluster.advert_interval=50ms --set cluster.lost_adverts=10 --set check.deadline=10s
	exits 0 $node cmonha-ui apply
done

# browser PATH BODY: sends a request to the web UI at $site.
site=https://10.0.0.103
browser() { host exec client curl -sk -m 50 --compressed -b "$here/cookies" -c "$here/cookies" -d "$2" "$site$1"; }
data() { browser /single/v2/clusters '{"operation":"getAllClusterInfo"}'; }
log_in() { browser /proxy/auth/login '{"username":"dba","password":"secret"}' >out; }
shows() { data | jq -e -n "input.answered_by == \"$1\""; }
data_comes() { data | jq -e -n 'input.answered_by'; }
all_is_well() { eventually "the cluster is well" host exec cc1 cmonha-ui status --cluster; }
# may_ask NODE: the leader port of cc3 has only that controller up.
may_ask() {
	ask_haproxy cc3 'show stat' /run/cmonha-ui/chroot/leader/stats.sock >stat
	[ "$(awk -F, '$1 ~ /_controllers$/ && $2 ~ /^cc/ && $18 ~ /^UP/ { print $2 }' stat)" = "$1" ]
}
# main_pid HOST UNIT: prints nothing if the unit is not running, since kill would take 0 for this test itself.
main_pid() { host exec "$1" systemctl show --property=MainPID --value "$2" | grep -vx 0; }
# signal NAME PID…: sends the signal to these checks.
signal() { is "all checks run" kill -s "$@"; }

all_is_well
log_in
eventually "the user sees data" shows cc1

# The checks of both controllers stand still, so HAProxy sends the request to the former leader, which answers Redirect.
label="the leader moves before a check has noticed"
check1=$(main_pid cc1 cmonha-ui-check) check2=$(main_pid cc2 cmonha-ui-check)
signal STOP "$check1" "$check2"
host lead cc2 >out
data >answer &
request=$!
eventually "the former leader gets the request" grep -q '"event": "redirect"' "$HOSTS/cc1/run/cmon-sim/events.jsonl"
signal CONT "$check2" "$check1"
wait $request
is "the new leader answers the request" test "$(jq -r .answered_by answer)" = cc2

# A controller that goes on redirecting is asked for a limited time, and its reply passes as it is.
label="the Redirect lasts"
all_is_well
# The latest check that has succeeded names the leader. That may be cc1's, and a stopped check of cc2 would not correct it.
eventually "the former leader is down" may_ask cc2
check2=$(main_pid cc2 cmonha-ui-check)
signal STOP "$check2"
exits 0 cc2 /usr/lib/hosts/cmon-simctl fault redirect
exits 0 cc3 curl -sk -m 50 -w '%{stderr}%{http_code}' -d '{"operation":"getAllClusterInfo"}' https://127.0.0.1:10001/v2/clusters
is "the reply is unchanged" test "$(cat err) $(jq -r .request_status out)" = "200 Redirect"
exits 0 cc2 /usr/lib/hosts/cmon-simctl fault none
signal CONT "$check2"

# The user's node loses the leader 1.5 s before the others do. Their last successes are stale then, and no reason to leave.
site=https://$VIP:81
all_is_well
log_in
eventually "the user sees data at the virtual IP" data_comes
home=$(host exec client curl -sk --compressed "$site/node.txt")
master=$(main_pid "$home" cmonha-ui-leader)
worker=$(tr -d ' ' <"/proc/$master/task/$master/children")
controllers="$(main_pid cc1 cmon) $(main_pid cc2 cmon) $(main_pid cc3 cmon)"
kill -STOP "$worker"
sleep 1.5
# shellcheck disable=SC2086 # three numbers
kill -KILL $controllers
kill -CONT "$worker"
# The requests go on for longer than a node tolerates being cut off.
# shellcheck disable=SC2016 # for the inner shell
on "$home" bash -c 'while curl -s -o /dev/null -w "%{http_code}\n" http://127.0.0.1:9201/ui && [ $SECONDS -le 5 ]; do sleep 0.05; done'
label="a node loses the leader before the others"
is "$home serves all requests of its users" test "$(sort -u out)" = 200
for node in cc1 cc2 cc3; do host exec $node systemctl start cmon; done
eventually "the user keeps the session" data_comes
