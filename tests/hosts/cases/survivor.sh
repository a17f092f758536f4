# shellcheck shell=sh disable=SC2154 # the variables are those of tests/cli/one
# The secondary that outlives its primary reports an outage, and the history of a period that ended before has none.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

# finds FILTER [OPTION…]: the history of cc2 satisfies this condition of jq.
finds() { filter=$1 && shift && host exec cc2 cmonha-ui history --json "$@" | jq -e -n "input | $filter" >/dev/null; }
is_not_served() { host exec cc2 cmonha-ui status --cluster | grep '^users: NOT served since'; }
at() { date -u -d "@$1" +%FT%T; }

expect 64 history --until yesterday
says err "--until must be a duration"
expect 64 history --since 2026-03-31 --until 2026-03-31
says err "--until must be later than --since"

HOSTS_ELECTIONS=no host up cc1 cc2
exits 0 cc1 sh -c "sed -i 's/--peers [^ ]* --leader [^ ]*/--no-ha/' /etc/systemd/system/cmon.service && systemctl start cmon"
for node in cc1 cc2; do
	configure $node 'cc1 cc2' cluster.advert_interval=250ms
	exits 0 $node sh -c "echo 'roles = proxy' >>$CONF && cmonha-ui apply"
done
eventually "cc2 has measured for some seconds" reports cc2 '.service.served and now * 1000 > .service.since_ms + 5000'

host power-off cc1 >/dev/null
eventually "the survivor says that users are not served" is_not_served
eventually "its history counts the outage" finds 'any(.incidents[]; .ongoing and .waited_ms > 5000 and (.planned | not))'
lost=$(host exec cc2 cmonha-ui history --json | jq '.incidents[] | select(.ongoing).outage_began_ms')

end=$((lost / 1000))
is "a period that ends before the outage lacks it" finds ".availability.until_ms == ${end}000 and all(.incidents[]; .outage_began_ms != $lost) and
	all(.events[]; .time_ms < ${end}000)" --until "$(at $end)"
is "one that ends during the outage has that part" finds '.availability.outage_ms == 2000 and
	any(.incidents[]; .ongoing and .outage_began_ms + .waited_ms == '"$((end + 3))000)" --since "$(at $((end + 1)))" --until "$(at $((end + 3)))"
exits 0 cc2 cmonha-ui history --until "$(at $((end + 3)))"
says out ", until $(date -u -d @$((end + 3)) '+%F %T') UTC: available "
is "a period ends now at the latest" finds '.availability.until_ms < (now + 60) * 1000' --until 2200-01-01
