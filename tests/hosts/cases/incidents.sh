# shellcheck shell=sh
# Every node knows every outage, once: with 90 days of records, a full disk, a lost node and a replaced one.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

NODES="cc1 cc2 cc3"
EVENTS=/var/lib/cmonha-ui/events

# finds HOST FILTER [OPTION…]: its history satisfies this condition of jq.
finds() { target=$1 filter=$2 && shift 2 && host exec "$target" cmonha-ui history --incidents --json "$@" | jq -e -n "input | $filter"; }
gets() { host exec "$1" curl -s -m 20 "http://127.0.0.1:9201$2"; }
shows() { gets "$1" "$2" | grep -qF -e "$3"; }
# A node counts these outages from its own records alone.
counts() { gets "$1" /metrics | grep -qx "cmonha_outages{period=\"hour\"} $2"; }
begins_with() { host exec "$1" cmonha-ui status --cluster | head -n 1 | grep -qE "$2"; }
is_served() { begins_with "$1" "^users: served since .* UTC, at https://$VIP:81/$"; }
web_uis() { for node in $NODES; do sim "$node" ui "$1" >/dev/null; done; }
has_waited() { reports "$1" '.service.served == false and now * 1000 > .service.since_ms + 2500'; }

# shellcheck disable=SC2086 # a list
HOSTS_ELECTIONS=no host up $NODES
for node in $NODES; do
	exits 0 "$node" systemctl start cmon
	configure "$node" "$NODES" ui.follow=no cluster.advert_interval=250ms
done
eventually "cc1 becomes the leader" host lead cc1
exits 0 cc1 cmonha-ui apply
eventually "cc1 takes the virtual IP" holds cc1
for node in cc2 cc3; do exits 0 "$node" cmonha-ui apply; done
eventually "users are served" is_served cc2
exits 0 cc2 cmonha-ui history --incidents --since 1w
says out "available 100 %, no outage"
says out "until then is unknown"
lacks out "SEEN BY"

# The active node's disk is full. The outage counts while it lasts.
# A second link keeps the space of a file that is replaced.
exits 0 cc1 sh -c "cp -a $EVENTS /run/kept && mkdir /run/full && mount -t tmpfs -o size=64k full /run/full && cp -a /run/kept/. /run/full &&
	cd /run/full && for file in \$(find . -type f ! -name current); do yes '' | head -c \$((4096 - \$(stat -c %s \$file) % 4096)) >>\$file; done &&
	ln days/running kept && ! cat /dev/zero >filler && mount --bind . $EVENTS"
label="with a full disk on cc1"
web_uis down
eventually "the outage is reported" begins_with cc2 "^users: NOT served since .* UTC. The leader's web interface does not respond.$"
for node in $NODES; do eventually "$node notices the outage" has_waited "$node"; done
is "the ongoing outage is listed" finds cc2 '.availability.outages == 1 and .availability.percent < 100 and
	any(.incidents[]; .ongoing and .waited_ms > 2000)' >/dev/null
is "the page says that users are not served" shows cc3 /overview '<h1 class="critical">Users are not served</h1>'
web_uis up
# The metric already counts the outage, so only this wait keeps the next outage from being merged with it.
for node in $NODES; do eventually "the outage has ended for $node" reports "$node" '.service.served and now * 1000 > .service.since_ms + 4000'; done
for node in $NODES; do eventually "$node has the outage" counts "$node" 1; done
exits 1 cc1 grep -rq '"kind":"leader","node":null' "$EVENTS"

# That node is lost, and replaced by one that knows nothing.
ip link set cc1 down
eventually "the loss is noticed" has_waited cc2
eventually "cc2 becomes the leader" host lead cc2
for node in cc2 cc3; do eventually "$node has the second outage" counts "$node" 2; done
eventually "cc1 is lost" finds cc3 'any(.incidents[]; .whole_ms == null)'
exits 0 cc3 cmonha-ui history --json
is "an outage is still known without its node" jq -e '.availability.outages == 2 and .missing[0].node == "cc1" and
	(.incidents | map(select(.waited_ms > 0)) | .[0].cause == "the web UI of cc1 (leader) did not answer" and
	.[1].cause == "cc1 (leader, virtual IP) was lost" and .[1].leader.to == "cc2" and .[1].whole_ms == null)' out >/dev/null
has_copy() { gets cc3 '/history?since=0' | jq -e 'any(.events[]; .kind == "node-lost" and .node == "cc1" and .observer == "cc2")'; }
eventually "cc3 copies the new events of cc2" has_copy
eventually "the page says since when" shows cc3 /overview "cc1 has been down for "
eventually "cc1 does not know whether users are served" reports cc1 '.service.served == null'
is "a node that is cut off invents no outage" finds cc1 '.availability.outages == 1 and all(.incidents[]; .ongoing | not)'
exits 0 cc1 umount -l "$EVENTS"
exits 0 cc1 cmonha-ui remove
exits 1 cc1 test -e /run/cmonha-ui/events -o -e /run/cmonha-ui/history
ip link set cc1 up
exits 0 cc1 cmonha-ui apply
eventually "the new node catches up" counts cc1 2
eventually "the cluster has fully recovered" finds cc1 '.availability.outages == 2 and all(.incidents[]; .whole_ms != null)'

# One node has 90 days at a hundred events a day. They take several pages.
"$repository/tests/sim/history-records" records 90
rm "records/$(date -u +%F)"
made_up=$(cat records/* | grep -c '"kind":"outage"')
(cd records && tar -c -- *) | host exec cc2 tar -xC "$EVENTS/days"
exits 0 cc3 systemctl restart cmonha-ui-history
is "the 90 days are read from another node" finds cc1 ".availability.outages == $made_up + 2"
has_all() { [ "$(host exec cc3 sh -c "cat $EVENTS/days/2*" | grep -c '"outage".*duration_ms')" -ge $((made_up + 2)) ]; }
eventually "the 90 days are copied" has_all
# The oldest day has reached cc3 by now, and "history" fetches no day whose sum it knows.
oldest_day() { gets "$1" '/history?since=0&days' | jq -ec '.days[0] | select(.sum)'; }
has_same_sum() { sum=$(oldest_day cc2) && [ "$(oldest_day cc3)" = "$sum" ]; }
eventually "a copied day has the sum of its original" has_same_sum
eventually "the month is drawn" shows cc3 '/overview?period=month' '<rect class="outage" x="0.'
is "the plain route has no events of other nodes" test "$(gets cc3 /history | jq -c '[.events[].observer] | unique')" = '["cc3"]'
is "a wrong time is refused" shows cc3 '/history?since=yesterday' "since must be"
# shellcheck disable=SC2016 # for the inner shell
exits 0 cc3 sh -c 'curl -s -m 20 -u "stats:$(sed -n "s/^stats *//p" /etc/cmonha-ui/stats.passwords)" "http://10.0.0.103:9600/still?period=week"'
says out "The last week</h2>"
says out '<a href="/?period=week">Resume refresh'
