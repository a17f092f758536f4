# shellcheck shell=sh disable=SC2154 # the variables are those of tests/cli/one
# A new leader knows no sessions, so the web UI logs in again for each open request. Only the first of these logins goes alone.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"
# shellcheck source=../setups.sh
. "$repository/tests/hosts/setups.sh"

NODES='cc1 cc2'

# at_once HOST URL OPTION…: sends 20 requests side by side, and counts their statuses in the file statuses.
at_once() {
	target=$1 url=$2
	shift 2
	host exec "$target" curl -sk -m 60 --http1.1 --compressed -Z --parallel-immediate -o /dev/null -w '\n=%{http_code}\n' "$@" "$url?[1-20]" 2>/dev/null |
		sed -n 's/^=//p' | sort | uniq -c | xargs >statuses
}
page() { at_once client "https://$VIP:81/single/v2/clusters" -b "$here/jar" -d '{"operation":"getAllClusterInfo"}'; }
# new_leader NODE
new_leader() {
	eventually "$1 becomes the leader" host lead "$1"
	eventually "the leader port follows" follows "$1"
}
follows() { host exec cc1 curl -sk -m 20 -d '{"operation":"ping"}' https://127.0.0.1:10001/v2/clusters >/dev/null && reports cc1 ".leader.name == \"$1\""; }

LAB_UI=ccmgr HOSTS_ELECTIONS=no host up cc1 cc2
start_controllers "$NODES"
for node in $NODES; do
	configure "$node" "$NODES" cluster.advert_interval=50ms cluster.lost_adverts=20 ui.forward=81:443 ui.follow=yes
	exits 0 "$node" cmonha-ui apply
done
eventually "a user works" works $VIP
habit login-delay=1000 suspends=yes

label="an election"
new_leader cc2
began=$(date +%s)
page
says statuses '20 200'
is "the logins have not gone one by one, which takes 20 s" test $(($(date +%s) - began)) -lt 15

label="the password has changed"
for node in $NODES; do sim "$node" password dba other >/dev/null; done
new_leader cc1
page
lacks statuses 200
sim cc1 status >controller
is "the user is not suspended" jq -e '.suspended | length == 0' controller

label="another client than the web UI"
habit login-delay=100
at_once cc1 https://127.0.0.1:10001/v2/auth -b cmon-sid=old -d '{"operation":"authenticateWithPassword","user_name":"dba","password":"other"}'
says statuses '20 200'
