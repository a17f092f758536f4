# shellcheck shell=sh
# What history and the cluster page tell after applies, drains, a leader change, a lost node and a loss of power.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

all="cc1 cc2 cc3"
units="cmonha-ui-history cmonha-ui-watch cmonha-ui-keepalived"
settings() { configure "$1" "$all" ui.follow=no cluster.advert_interval=250ms "$2"; }
# tells HOST FILTER: an event in the history of HOST satisfies this condition of jq.
tells() { host exec "$1" cmonha-ui history --json | jq -e -n "input | any(.events[]; $2)"; }
is_ready() { reports "$1" '.leader.name != null and any(.haproxy.servers[]; .state == "up") and .vrrp.state == "'"$2"'"'; }

for since in yesterday 10 2026-02-30 "2026-03-01 25:00" 24:00 03:00x; do
	expect 64 history --since "$since"
	says err "--since must be a duration"
done

# shellcheck disable=SC2086 # a list
host up $all
for node in $all; do
	host exec "$node" systemctl start cmon
	settings "$node" check.allow=10.0.0.50
done
eventually "cc1 becomes the leader" host lead cc1
exits 69 cc1 cmonha-ui history
says out "only cc2 has seen are missing: no answer on 10.0.0.102:9201: stopped, firewalled or not installed"
for node in $all; do exits 0 "$node" env SUDO_USER=alice cmonha-ui apply; done
says out "applied generation 1: first apply"
eventually "cc1 serves" is_ready cc1 master
eventually "cc2 is ready" is_ready cc2 backup
eventually "cc3 is ready" is_ready cc3 backup
exits 0 cc3 cmonha-ui apply
is "it prints that there is nothing to do, and the URL" test "$(xargs <out)" = "nothing to do the UI is at https://$VIP:81/"
eventually "the first leader is recorded" tells cc1 '.text == "cc1 is the leader"'
exits 0 cc1 cmonha-ui history --json
is "the installation is no outage" jq -e -n 'input | all(.events[]; .kind != "outage")' out

settings cc3 check.allow=10.0.0.50,10.0.0.51
exits 0 cc3 env SUDO_USER=root CMONHA_UI_AUTHOR="bob on cc1" cmonha-ui apply
says out "applied generation 2: allow"
exits 0 cc3 env SUDO_USER=bob cmonha-ui rollback
exits 0 cc1 env SUDO_USER=carol cmonha-ui drain --for 1h30m --reason "new <disk>"
exits 0 cc1 env SUDO_USER=carol cmonha-ui undrain
logged_changes cc3 '.author == "alice" and .change == "first apply"' \
	'.kind == "apply" and .author == "bob on cc1" and .settings == {"[check] allow": "10.0.0.50,10.0.0.51"}' \
	'.kind == "rollback" and .author == "bob" and .generation == 1 and .change == "allow"'
logged_changes cc1 '.kind == "apply"' '. == {kind: "drain", node: "cc1", author: "carol", duration_ms: 5400000, reason: "new <disk>"}' \
	'.kind == "undrain"'
# The watchers record the move in their own time.
for text in "cc1 gave up the virtual IP" "cc2 took the virtual IP"; do
	eventually "the move is recorded" tells cc2 ".text | startswith(\"$text\")"
done
exits 0 cc2 cmonha-ui history --since 1h
for words in "cc1 applied generation 1 (first apply), by alice" "cc3 applied generation 2 (allow), by bob on cc1" \
	"cc3 was rolled back to generation 1 (allow), by bob" "cc1 was drained for 1 h 30 min, by carol: new <disk>" \
	"cc1 gave up the virtual IP" "cc2 took the virtual IP" "cc1 was undrained, by carol"; do
	says out "$words"
done
exits 0 cc2 curl -s http://127.0.0.1:9201/overview
says out "cc1 was drained for 1 h 30 min, by carol: new &lt;disk&gt;"
exits 0 cc2 cmonha-ui history --since 2200-01-01
says out "no events"

# begins_and_ends SINCE UNTIL OPTION…: these options give that period, in the words of date(1).
begins_and_ends() {
	period="[$(date -ud "$1" +%s)000,$(date -ud "$2" +%s)000]" && shift 2
	exits 0 cc2 cmonha-ui history --json "$@"
	is "the period is $period" test "$(jq -c '.availability | [.since_ms, .until_ms]' out)" = "$period"
}
earlier=$(date -ud '2 hours ago' '+%F %H:%M') later=$(date -ud '1 hour ago' '+%F %T') yesterday=$(date -ud '23 hours ago' '+%F %H:%M')
begins_and_ends "$earlier" "$later" --since "${earlier#* }" --until "${later#* }"
begins_and_ends "$yesterday" "$later" --since "${yesterday#* } UTC" --until "${later#* }"
begins_and_ends '2026-03-01 23:00' '2026-03-02 01:00' --since '2026-03-01 23:00' --until 1:00

# The leader's node is lost. A new watcher neither repeats what is known nor misses what follows.
exits 0 cc2 systemctl restart cmonha-ui-watch
eventually "cc2 is ready again" is_ready cc2 master
before=$(date +%s)
ip link set cc1 down
eventually "an outage is recorded" tells cc2 ".kind == \"outage\" and .time_ms > ${before}000"
eventually "the loss is recorded by both" tells cc3 '.kind == "node-lost" and .node == "cc1" and (.seen_by | length) == 2'
exits 0 cc3 cmonha-ui history --json
jq -r --argjson since "${before}000" '.missing[].node, (.events[] | select(.time_ms > $since - 1000 or .kind == "started") |
	"\(.kind) \(.node) \(.seen_by | sort | join(",")) \(.causes)")' out >told
says told "node-lost cc1 cc2,cc3 null"
says told 'outage null cc2,cc3 ["no-leader"'
is "cc2 has started once" test "$(grep -c '^started cc2' told)" -eq 1
is "cc1 is named as missing" grep -qx cc1 told
length=$(jq '[.events[] | select(.kind == "outage")] | last.duration_ms' out)
is "the outage has a possible length" test "$length" -gt 2000 -a "$length" -le $((($(date +%s) + 1 - before) * 1000))

# The other nodes lose power for an hour. cc1 was cut off before, and so must not lengthen the outage.
# shellcheck disable=SC2086 # a list
for node in $all; do host exec "$node" systemctl stop $units; done
for node in $all; do
	# shellcheck disable=SC2016 # for the inner shell
	host exec "$node" sh -c 'cd /var/lib/cmonha-ui/events && rm -rf days/2* days/outages /run/cmonha-ui/history /run/cmonha-ui/recorded.json /run/cmonha-ui/watch.json &&
		touch -r days/current -d "-1 hour" days/running && for file in watcher days/current days/spans/*; do
			jq -cR "fromjson? | .time_ms -= 3600000" $file >earlier && cat earlier >$file && rm earlier
		done && touch -r days/running days/current && printf "{\"time_ms\":17" >>watcher'
done
back=$(date +%s%3N)
ip link set cc1 up
# shellcheck disable=SC2086 # a list
for node in cc2 cc3 cc1; do host exec "$node" systemctl start $units; done
# The time that this test has taken since the last outage began is part of that outage.
eventually "the hour is recorded" tells cc3 "(.text | test(\"^nobody was served for 1 h [0-9]+ min: nodes were down$\")) and
	.duration_ms <= (now - $before + 3600) * 1000"
is "the earlier events are kept" tells cc3 '.text == "cc1 does not answer"'

# A node whose check is dead still reports its own events.
exits 0 cc3 systemctl stop cmonha-ui-check.socket cmonha-ui-check.service
is "the events of cc3 are there" tells cc3 '.kind == "rollback"'
eventually "cc3 is lost" tells cc2 ".text == \"cc3 does not answer\" and .time_ms > $back"
exits 0 cc3 cmonha-ui rollback 3
says out "no generated file has changed; started cmonha-ui-check.socket"
eventually "cc3 is back" tells cc2 ".text == \"cc3 answers again\" and .time_ms > $back"

# An apply that fails, and one that nobody has asked for.
exits 0 cc3 touch /run/systemd/fail.reload.cmonha-ui-haproxy.service
exits 69 cc3 env SUDO_USER=dave cmonha-ui apply
exits 0 cc3 sh -c 'echo "# edited" >>/etc/cmonha-ui/watch.conf && systemctl start cmonha-ui-refresh'
exits 0 cc3 cmonha-ui history --since 5m
says out "cc3 failed to apply the cluster file, by dave"
says out "cc3 applied generation 4 (watch.conf): this node's interface or network"
logged_changes cc3 '.change == "started cmonha-ui-check.socket"' '.kind == "apply-failed" and .author == "dave"' \
	'.change == "watch.conf" and (.trigger | contains("interface or network"))'

# A renewed certificate makes no generation, and is a change all the same.
certify() { exits 0 cc3 openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=ui \
	-keyout /etc/ui.pem.key -out /etc/ui.pem; }
certify
settings cc3 ui.certificate=/etc/ui.pem
exits 0 cc3 cmonha-ui apply
exits 0 cc3 cmonha-ui apply
says out "nothing to do"
certify
exits 0 cc3 cmonha-ui apply
says out "applied: certificate"
is "the renewal is recorded" tells cc3 '.text | startswith("cc3 applied a change (certificate), by ")'
# A report on certificates that differ sends the reader here, also if no apply has loaded the new one.
certify
exits 0 cc3 systemctl start cmonha-ui-inspect
is "an unattended renewal is recorded" tells cc3 '.text == "cc3 applied a change (certificate): its file was replaced"'

# Another version is recorded even if it makes the same files. The note of a generation begins with its version.
version=$("$tool" version | cut -d ' ' -f 2)
for change in 'upgraded from 0.18.0' 'downgraded from 10.0.0'; do
	exits 0 cc3 sh -c "cd /etc/cmonha-ui/generations/current && rm -f version && sed -i '1s/.*/${change##* }/' about"
	exits 0 cc3 cmonha-ui hook installed
	is "the history says $change" tells cc3 ".reason == \"the package was $change to $version\""
done
exits 0 cc3 cmonha-ui hook installed
says err "because version $version was installed"

# A disk that hangs, for which a FIFO without a reader stands, does not stop the watcher.
exits 0 cc3 systemctl stop cmonha-ui-watch
exits 0 cc3 sh -c 'cd /var/lib/cmonha-ui/events && rm served && mkfifo served && systemctl start cmonha-ui-watch'
watcher=$(host exec cc3 systemctl show --property=MainPID --value cmonha-ui-watch)
eventually "the disk hangs" sh -c "grep -qE 'wait_for_partner|fifo_open' /proc/$watcher/task/*/wchan"
eventually "the watcher goes on" host exec cc3 jq -e ".updated > $(date +%s) + 1" /run/cmonha-ui/watch.json
