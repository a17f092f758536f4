# shellcheck shell=bash
# An election is a pause, and a longer outage locks nobody out. See web-ui.sh. OUTAGE is its length in seconds.
# shellcheck source=common.sh
. "$LAB_DIR/cases/common.sh"

OUTAGE=${OUTAGE:-15}

# logging_in COMMAND...: four clients log in once a second meanwhile; $LAB_RUN/logins has what they got.
logging_in() {
	rm -f "$LAB_RUN/logins"
	{ wait_until 5 all_have_begun; "$@" >&2; } | node_exec client "$LAB_DIR/log-in" "$LAB_VIP" 4 >"$LAB_RUN/logins"
	[ "${PIPESTATUS[*]}" = '0 0' ] || wrong "$*: failed"
	echo "      logins by result: $(sort "$LAB_RUN/logins" | uniq -c | xargs)"
}
all_have_begun() { [ "$(wc -l <"$LAB_RUN/logins")" -ge 4 ]; }
has_leader() { [ -n "$(leader)" ]; }

# election COMMAND...: COMMAND causes the loss of the leader.
election() {
	"$@" >/dev/null
	wait_until 10 has_leader
	shows "$(leader)"
}

logins_wait() {
	logging_in election node_exec cc2 systemctl stop cmon
	node_exec cc2 systemctl start cmon
	make_leader cc2
	all_well
	[ "$(sort -u "$LAB_RUN/logins")" = 200 ] || wrong "a correct login was refused"
}

# If that node is the active one too, the clients' connections are closed.
leader_loses_power() {
	logging_in election "$LAB" power-off cc2
	"$LAB" boot cc2 >/dev/null
	make_leader cc2
	all_well
	! grep -qvE '200|closed' "$LAB_RUN/logins" || wrong "correct logins were refused"
	[ "$(data_from "$SITE")" = cc2 ] || wrong "the first request to the returned leader is lost"
}

# Sets CLIENT. A stopped controller can receive a request only on a connection that is open already. If all of those are
# busy with the checks' pings, it is continued for another try.
stopped_with_a_request() {
	local stopped
	stopped=$(node_exec cc2 systemctl show -p MainPID --value cmon)
	node_exec cc2 kill -STOP "$stopped"
	browser -m 30 -d "{\"operation\":\"getAllClusterInfo\",\"long\":\"$(printf '%0700d' 0)\"}" "$SITE/single/v2/clusters" >"$LAB_RUN/answered" &
	CLIENT=$!
	within 1 has_unread_request && return
	node_exec cc2 kill -CONT "$stopped"
	wait "$CLIENT"
	make_leader cc2
	data_from "$SITE"
	return 1
}

leader_dies() {
	"$LAB" kill cc2 cmon.service >/dev/null
	wait "$CLIENT" || true
	node_exec cc2 systemctl restart cmon
	make_leader cc2
}

read_is_answered() {
	shows cc2
	wait_until 10 stopped_with_a_request || wrong "no request has reached cc2"
	leader_dies
	grep -q answered_by "$LAB_RUN/answered" || wrong "it was not sent again: $(cat "$LAB_RUN/answered")"
}
# The request is recognized by being longer than a ping of the checks.
has_unread_request() { node_exec cc2 ss -Htn 'sport = 9501' | awk '$2 > 750 { found = 1 } END { exit !found }'; }

# cc2 has begun the job when it dies.
job_is_not_repeated() {
	shows cc2
	browser -m 30 -d '{"operation":"createJobInstance","title":"unfinished","takes":20}' "$SITE/single/v2/jobs" >"$LAB_RUN/answered" &
	CLIENT=$!
	wait_until 5 has_job cc2 || wrong "the job has not reached cc2"
	leader_dies
	! grep -q answered_by "$LAB_RUN/answered" && ! has_job cc1 && ! has_job cc3 || wrong "it was sent again: $(cat "$LAB_RUN/answered")"
}
has_job() { node_exec "$1" grep -q '"unfinished"' /run/cmon-sim/events.jsonl; }

# The ID tells the controllers apart, also where their ping names no role.
controller_id() { node_exec "$1" curl -sk -m 30 'https://127.0.0.1:9501/v2/controller?operation=ping' | jq -r .controller_id; }

# All requests use one connection, as the web UI's do. With its check stopped, the former leader is still up for HAProxy when
# the next one is found. In the opposite order the request that it has at that moment loses its connection.
no_request_for_a_former_leader() {
	local check
	wait_until 5 prints "$(controller_id cc2)" cc1 curl -sk -m 3 'https://127.0.0.1:10001/v2/controller?operation=ping' ||
		wrong "the leader port does not lead to cc2"
	check=$(node_exec cc2 pidof cmonhachk)
	node_exec cc2 kill -STOP "$check"
	node_exec cc1 python3 -c '
import http.client, json, ssl, subprocess, sys, time
port = http.client.HTTPSConnection("127.0.0.1", 10001, context=ssl._create_unverified_context())
def who():
    port.request("POST", "/v2/controller", """{"operation": "ping"}""")
    return json.load(port.getresponse())["controller_id"]
who()
leader, connection = sys.argv[1], port.sock
subprocess.run(["/opt/cmon-sim/cmon-simctl", "lead"], check=True)
deadline = time.monotonic() + 10
while who() != leader:
    assert time.monotonic() < deadline, "the connection stays with the former leader"
assert {who() for _ in range(50)} == {leader} and port.sock is connection' "$(controller_id cc1)" >/dev/null
	node_exec cc2 kill -CONT "$check" || true # the watcher may have replaced it
	make_leader cc2
}

is_turned_away() { [[ $(browser -o /dev/null -w '%{http_code}' "$SITE/node.txt") = "$1" ]]; }
outage() {
	local end=$((SECONDS + OUTAGE))
	node_exec cc3 systemctl stop cmon
	node_exec cc2 systemctl stop cmon
	wait_until 12 is_turned_away 503 || wrong "users still reach the web UI"
	wait_until 3 prints 'refuses connections' client curl -s -m 5 "http://$LAB_VIP/" || wrong "the page does not say why"
	! within $((end > SECONDS ? end - SECONDS : 1)) is_turned_away 200 || wrong "users were let in without a leader"
	node_exec cc2 systemctl start cmon
	node_exec cc3 systemctl start cmon
	make_leader cc2
	wait_until 5 is_turned_away 200 || wrong "users are still turned away"
}

long_outage() {
	shows cc2
	logging_in outage
	! grep -q 429 "$LAB_RUN/logins" || wrong "users are locked out"
	[ "$(grep -c '^40' "$LAB_RUN/logins")" -le 4 ] || wrong "logins have reached the web UI during the outage"
	[ "$(data_from "$SITE")" = cc2 ] || wrong "the user has lost the session"
	log_in "$SITE" || wrong "a login fails afterwards"
}

t_run "the leader's controller stops: logins wait for the next one" logins_wait
t_run "the leader loses power: the same" leader_loses_power
t_run "a read that a dying leader has received is answered by the next" read_is_answered
t_run "a job that it has received is not sent again" job_is_not_repeated
t_run "a kept connection follows the leader" no_request_for_a_former_leader
t_run "no leader for $OUTAGE s: users get the page, and nobody is logged out or locked out" long_outage
