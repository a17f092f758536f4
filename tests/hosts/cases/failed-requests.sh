# shellcheck shell=sh disable=SC2154 # the variables are those of tests/cli/one
# What an administrator finds of a user's failed request: one line in the journal, and HAProxy's counters.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

SITE=https://10.0.0.101:81
JOB='{"operation":"createJobInstance","title":"hush","takes":600}'

# ask STATUS URL [OPTION…]
ask() {
	wanted=$1
	shift
	is "$1 gets status $wanted" test "$(host exec client curl -sk -m 60 --compressed -o /dev/null -w '%{http_code}' -b "$here/jar" "$@")" = "$wanted"
}
# journald drops the priority 7 by the unit's LogLevelMax.
journal() { host exec cc1 sh -c 'cat /run/systemd/journal.*' | grep -v '^<7>' | tee journal; }
# With /tcp, HAProxy cannot tell the node's measurements from users.
failures() { journal | grep -E '(request|connection) failed: ' | grep -v 'connection failed: client=10.0.0.101 ' | tail -n "+$((seen + 1))" | tee failures; }
has_failure() { failures | grep -q .; }
# logged PATTERN: exactly one line was added, which matches.
logged() {
	eventually "a failure is logged" has_failure
	is "the line is: $1" grep -qE "$1" failures
	lines failures 1
	seen=$((seen + $(wc -l <failures)))
}
is_up() { reports cc1 'any(.haproxy.servers[]; .state == "up")'; }
has_jobs() { [ "$(host exec cc1 grep -c '"title": "hush"' /run/cmon-sim/events.jsonl)" = "$1" ]; }
# begin_job STATUS NUMBER: returns when the controller has got so many jobs.
begin_job() {
	ask 200 $SITE/proxy/auth/login -c "$here/jar" -d '{"username":"dba","password":"secret"}'
	ask "$1" "$SITE/single/v2/jobs?token=hush" -d "$JOB" &
	eventually "the job arrives" has_jobs "$2"
}
succeed() {
	for _ in $(seq 10); do for version in 1.1 2; do ask 200 $SITE/node.txt --http$version; done; done
	ask 401 $SITE/proxy/auth/check -H 'Cookie: sid=hush'
}
# set_up [SECTION.KEY=VALUE…]
set_up() {
	alone cc1 check.quorum=no "$@"
	exits 0 cc1 cmonha-ui apply
	eventually "cc1 gets the virtual IP" holds cc1
	eventually "the former worker ends" has_one_worker cc1
	eventually "the web UI is up" is_up
	: >jar
}
# responses CLASS: prints the exporter's count for the web UIs.
responses() {
	host exec client curl -s -m 20 -u "stats:$(host exec cc1 sed -n 's/^stats //p' /etc/cmonha-ui/stats.passwords)" http://10.0.0.101:9600/metrics |
		sed -n "s/^haproxy_backend_http_responses_total{proxy=\"cmonha_ui_81_servers\",code=\"$1\"} //p"
}
counts() { [ "$(responses "$1")" = "$2" ]; }

# Neither a request without a password nor one with the right password is a failure. A script that keeps failing gets five lines, at
# a priority that no failed request has. Another client's line ends the series, so that all earlier ones are written by then.
wrong_passwords() {
	page=https://10.0.0.101:9600/
	ask 401 $page
	ask 200 $page -u "stats:$(host exec cc1 sed -n 's/^stats //p' /etc/cmonha-ui/stats.passwords)"
	ask 401 $page -u hush:hush
	exits 0 client curl -sk -m 60 -u admin:hush "$page?[1-40]"
	exits 0 cc1 curl -sk -m 60 -u stats:hush $page
	eventually "another client is still logged" has_login_failure '<5>login failed: client=10.0.0.101 port=9600 user=stats failures=1$'
	says logins '<5>login failed: client=10.0.0.50 port=9600 user=- failures=1'
	says logins '<5>login failed: client=10.0.0.50 port=9600 user=admin failures=5'
	# HAProxy's rate is a sliding average, which admits one more line at the turn of its period.
	is "the script's other failures get no lines" test "$(wc -l <logins)" -le 8
}
has_login_failure() { journal | grep 'login failed: ' >logins && grep -q "$1" logins; }

seen=0
HOSTS_ELECTIONS=no LAB_UI=ccmgr host up cc1
exits 0 cc1 systemctl start cmon cmon-proxy
await_web_ui cc1

set_up ui.forward=81:443/tcp
label="with /tcp"
succeed
exits 0 client python3 -Ic 'import socket, ssl, struct
with ssl._create_unverified_context().wrap_socket(socket.create_connection(("10.0.0.101", 81))) as resets:
    resets.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))'
begin_job 000 1
ask_haproxy cc1 'set server cmonha_ui_81_servers/cc1 state maint' >/dev/null
wait
logged '<4>connection failed: client=10.0.0.50 port=81 node=cc1 ms=[0-9]+ state=D.$'
ask 000 $SITE/
logged '<4>connection failed: client=10.0.0.50 port=81 node=<NOSRV> ms=[0-9]+ state=SC$'
is "the server's change is logged once" test "$(grep -c 'cmonha_ui_81_servers/cc1 is going DOWN' journal)" = 1
ask_haproxy cc1 'set server cmonha_ui_81_servers/cc1 state ready' >/dev/null

set_up ui.forward=81:443 ui.rpc_address=yes
label="without /tcp"
LINE='request failed: client=10.0.0.50'
ask 401 http://10.0.0.101:9600/metrics
wrong_passwords
succeed
if host exec cc1 haproxy -vv | grep -qF +PROMEX; then
	eventually "the exporter counts the user's requests alone" counts 2xx 20
else
	skip "the exporter: this HAProxy was built without it"
fi
ask 500 $SITE/single/v2/jobs -d "$JOB" -H 'Sec-Fetch-Site: same-origin' -H 'Cookie: cmonha.once=hush.1'
logged "<3>$LINE method=POST status=500 node=- ms=[0-9]+ cause=refused-foreign state=.. path=/single/v2/jobs$"

begin_job 501 2
kill -KILL "$(host exec cc1 systemctl show --property=MainPID cmon-proxy)"
wait
logged "<3>$LINE method=POST status=501 node=cc1 ms=[0-9]+ cause=outcome-unknown state=.. path=/single/v2/jobs$"
eventually "the web UI is down" not is_up
ask 503 $SITE/single/v2/jobs -d "$JOB"
logged "<3>$LINE method=POST status=503 node=- ms=[0-9]+ cause=no-web-ui "
ask 503 $SITE/ --http1.1 --request-target "$(printf '/a%%0ab\302\233;session=hush?hush')"
logged "<4>$LINE method=GET status=503 node=- ms=[0-9]+ cause=no-web-ui state=.. path=/a%0ab__$"

label=rpc_address
ask 200 "https://$VIP:10004/v2/auth" -c "$here/jar" -d '{"operation":"authenticateWithPassword","user_name":"dba","password":"secret"}'
ask 501 "https://$VIP:10004/v2/jobs" -d "$JOB" &
eventually "the job arrives" has_jobs 3
kill -KILL "$(host exec cc1 systemctl show --property=MainPID cmon)"
wait
logged '<3>request failed: client=rpc_address method=POST status=501 node=cc1 ms=[0-9]+ cause=outcome-unknown state=.. path=/v2/jobs$'
is_not "no query, body, cookie or password is logged" grep 'failed: .*hush' journal
