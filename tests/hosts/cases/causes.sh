# shellcheck shell=sh disable=SC2034,SC2154 # the variables are those of tests/cli/one
# The history and the cluster page name the cause of an outage, in the words that status has used while it lasted.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

NODES='cc1 cc2 cc3'

status_says() { host exec "$observer" cmonha-ui status --cluster | grep -F "no backend is available: $1"; }
# lists FILTER: the last outage satisfies this condition of jq.
lists() {
	host exec "$observer" cmonha-ui history --incidents --json >out &&
		jq -e --arg words "$words" "[.incidents[] | select(.waited_ms > 0)] | last | (.text | contains(\$words)) and $1" out
}
page_says() { host exec "$observer" curl -s -m 20 http://127.0.0.1:9201/overview | grep -F "$1"; }
has_settled() { reports "$1" '.service.served and now * 1000 > .service.since_ms + 11000'; }
signal() { exits 0 "$2" sh -c "kill -$1 \$(systemctl show --property=MainPID --value cmon)"; }
led_by() {
	eventually "$1 becomes the leader" host lead "$1"
	eventually "users have been served for longer than the events of an incident lie apart" has_settled cc3
}

# lasts OBSERVER WORDS: status names the cause, and so does the incident that is going on.
lasts() {
	observer=$1 words=$(echo "$2" | sed 's/ is / was /g') label=$2
	eventually "status names the cause" status_says "$2"
	eventually "the ongoing incident names it" lists .ongoing
}
is_remembered() {
	eventually "the history names the cause" lists '(.ongoing | not)'
	echo "# $(jq -r '[.incidents[] | select(.waited_ms > 0)] | last | .text' out)"
	eventually "the page names it" page_says "$words"
}

# shellcheck disable=SC2086 # a list
HOSTS_ELECTIONS=no host up $NODES
for node in $NODES; do
	exits 0 "$node" systemctl start cmon
	configure "$node" "$NODES" ui.follow=no cluster.advert_interval=250ms
done
eventually "cc2 becomes the leader" host lead cc2
exits 0 cc1 cmonha-ui apply
eventually "cc1 takes the virtual IP" holds cc1
for node in cc2 cc3; do exits 0 "$node" cmonha-ui apply; done
led_by cc2

exits 0 cc2 systemctl stop cmon
lasts cc1 'cmon on cc2 is stopped'
exits 0 cc2 systemctl start cmon
led_by cc2
is_remembered

for node in cc3 cc2; do exits 0 $node systemctl stop cmon; done
lasts cc1 'the majority is lost, since cmon on cc2 is stopped, cmon on cc3 is stopped'
for node in cc2 cc3; do exits 0 $node systemctl start cmon; done
led_by cc2
is_remembered

signal STOP cc2
lasts cc1 'cmon on cc2 is hung'
signal CONT cc2
led_by cc2
is_remembered

sim cc2 ui down >/dev/null
observer=cc1 label='the web UI is down' words='the web UI of cc2 (leader) did not answer'
eventually "status names the cause" status_says 'the web UI on cc2 is down'
eventually "the ongoing incident names it" lists '.waited_ms > 3000 and .ongoing'
sim cc2 ui up >/dev/null
led_by cc2
is_remembered

# The leader runs, and loses its majority.
exits 0 cc3 systemctl stop cmon
ip link set cc1 down
lasts cc2 'the majority is lost, since cc1 is unreachable, cmon on cc3 is stopped'
ip link set cc1 up
exits 0 cc3 systemctl start cmon
led_by cc2
is_remembered

# The leader is cut off with the virtual IP. To that node the others look lost, which is not the cause.
eventually "one node has the virtual IP" test "$(host vip | wc -w)" = 1
holder=$(host vip)
led_by "$holder"
ip link set "$holder" down
observer=cc1
[ "$holder" != cc1 ] || observer=cc2
label="$holder is cut off" words="$holder (leader, virtual IP) was lost"
eventually "the ongoing incident names the cause" lists '.waited_ms > 5000 and .ongoing'
eventually "$observer becomes the leader" host lead $observer
ip link set "$holder" up
led_by $observer
is_remembered
is "the majority is not called lost" lists '(.text | contains("majority") | not)'
exits 0 $observer cmonha-ui history
# A request that is sent when the new leader has been elected, but HAProxy has not yet taken it, adds a second cause.
is "the outage names the node that was cut off" grep -qE "there was no leader(, no web UI answered)?: $holder was unreachable" out
