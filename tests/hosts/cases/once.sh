# shellcheck shell=sh disable=SC2034,SC2154 # the variables are those of tests/cli/one
# A write request is carried out at most once, although the browser retries it whenever its connection breaks.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

BROWSER='Sec-Fetch-Site: same-origin'
SCRIPT='Sec-Fetch-Mode: cors' # Node.js sends this, as browsers do
ORIGIN=https://portal.example.org
LOGIN='{"username": "dba", "password": "secret"}'
READ='{"operation": "getAllClusterInfo"}'
HELD=600 # seconds: such a job ends only when the test says so

# send NAME HEADER METHOD PATH BODY: sends a request with the cookies NAME.sent. Leaves NAME.status, NAME.reply and the new
# cookies NAME.got.
send() {
	# The cookies come from a pipe, because curl reads a file again before it saves the cookies, and would then lose
	# their new values.
	# shellcheck disable=SC2002
	cat "$1.sent" | host exec client curl -sk --compressed -L -m 240 --keepalive-time 1 -H "$2" -H "$SCRIPT" -H "Origin: $ORIGIN" -D "$here/$1.head" -X "$3" -d "$5" -b /dev/stdin -c "$here/$1.got" \
		-o "$here/$1.reply" -w '%{http_code}' "https://$VIP:81$4" >"$1.status"
}

# fetch NAME METHOD PATH BODY: sends a request as a browser does, with the cookies in the file jar.
fetch() {
	name=$1
	shift
	cp jar "$name.sent"
	for _ in $(seq 200); do
		if send "$name" "$BROWSER" "$@" && [ "$(cat "$name.status")" != 421 ]; then
			cp "$name.got" jar
			return
		fi
		sleep 0.1
	done
}

got() { is "$1 gets status $2" test "$(cat "$1.status")" = "$2"; }
says_unknown() {
	jq -e -n 'input | .request_status == "UnknownError" and (.error_string | contains("outcome of this request is unknown"))' "$1" >/dev/null
}
refused() {
	got "$1" 500
	is "$1: the reply says that the outcome is unknown" says_unknown "$1.reply"
	is "$1: a page of another origin can read the refusal" grep -qi "^access-control-allow-origin: $ORIGIN" "$1.head"
}
logs_in() { fetch login POST /proxy/auth/login "$LOGIN" && [ "$(cat login.status)" = 200 ]; }
log_in() { eventually "the user logs in" logs_in || exit; }
job_body() { printf '{"operation": "createJobInstance", "title": "%s", "takes": %s, "text": "%s"}' "$1" "${2:-0}" "${3:-}"; }
job() { fetch "$1" POST /single/v2/jobs "$(job_body "$@")"; }

# The controller of cc3 leads, and nothing happens to that node.
control() { exits 0 cc3 /usr/lib/hosts/cmon-simctl "$@"; }
has_jobs() { [ "$(host exec cc3 grep -c "\"title\": \"$1\"" /run/cmon-sim/events.jsonl)" = "$2" ]; }
carried_out() { is "the controller has got $1 exactly $2 times" has_jobs "$1" "$2"; }

# begin NAME: starts a job that the controller does not answer yet. lost NAME: the job is not repeated, and the page gets an
# error.
begin() {
	label=$1
	log_in
	job "$1" $HELD &
	waiting=$!
	eventually "the job arrives" has_jobs "$1" 1
}
lost() {
	wait "$waiting"
	refused "$1"
	carried_out "$1" 1
}
finished() {
	control finish-jobs
	wait "$waiting"
	got "$1" 200
	carried_out "$1" 1
}

users_node() { awk '$6 == "cmonha.node" { print $7 }' jar; }
tell_haproxy() { ask_haproxy "$(host vip)" "$1" >/dev/null; }
serves() { reports "$1" '[.haproxy.servers[].state == "up"] | length > 0 and all'; }
has_old_worker() { reports "$1" '.haproxy.old_workers > 0'; }
is_ready() { reports "$1" '.vrrp.state == "backup" or .vrrp.state == "master"' && serves "$1"; }
settle() { for node in cc1 cc2; do eventually "$node is ready" is_ready "$node"; done; }
reload() {
	exits 0 "$(host vip)" systemctl reload cmonha-ui-haproxy
	eventually "HAProxy was reloaded" has_old_worker "$(host vip)"
}

# apply_all [SECTION.KEY=VALUE]
apply_all() {
	for node in cc1 cc2 cc3; do
		configure "$node" "cc1 cc2 cc3" ui.certificate="$CERTIFICATE" "$@"
		exits 0 "$node" sed -i -e "/^forward/d" -e '/^\[node cc3\]/a roles = controller' "$CONF"
		exits 0 "$node" cmonha-ui apply
	done
	settle
}

web_ui_dies() {
	begin "$1"
	cp jar "$1-script.sent"
	send "$1-script" "$SCRIPT" POST /single/v2/jobs "$(job_body "$1-script" $HELD)" &
	script=$!
	eventually "a script's job arrives too" has_jobs "$1-script" 1
	dead=$(users_node)
	exits 0 "$dead" systemctl stop cmon-proxy
	lost "$1"
	wait "$script"
	got "$1-script" 501
	is "the script learns that the outcome is unknown" says_unknown "$1-script.reply"
	carried_out "$1-script" 1
	# Until HAProxy has noticed, a write request waits for that web UI, and is then cut off like one that was sent.
	job "$1-meanwhile"
	if [ "$(cat "$1-meanwhile.status")" = 200 ]; then carried_out "$1-meanwhile" 1; else carried_out "$1-meanwhile" 0; fi
	# Otherwise settle could take the state from before the stop for that after the start.
	for node in cc1 cc2; do eventually "$node notices that the web UI of $dead is down" not serves "$node"; done
	exits 0 "$dead" systemctl start cmon-proxy
	settle
}

haproxy_dies() {
	begin "$1"
	node=$(host vip)
	# shellcheck disable=SC2016 # for the inner shell
	exits 0 "$node" sh -c 'master=$(cat /run/cmonha-ui/haproxy.pid); kill -STOP $master; kill -KILL $(pgrep -P $master) $master'
	exits 0 "$node" systemctl restart cmonha-ui-haproxy
	lost "$1"
	settle
}

# drain_waits_for NAME [NODE]
drain_waits_for() {
	node=${2:-$(host vip)}
	label="$node cmonha-ui drain"
	host exec "$node" cmonha-ui drain >"$1.drain" 2>&1 &
	eventually "the drain waits for $1" grep -q "requests that are in progress" "$1.drain"
	finished "$1"
	is "the drain succeeds" wait $!
	is_not "$node has given up the virtual IP" holds "$node"
	exits 0 "$node" cmonha-ui undrain
	settle
}

LAB_UI=ccmgr host up cc1 cc2 cc3
give_certificate cc1 cc2 cc3
for node in cc1 cc2 cc3; do
	exits 0 "$node" systemctl start cmon cmon-proxy
done
eventually "cc3 leads" host lead cc3
apply_all ui.rpc_address=yes
: >jar

label="the socket for the next worker"
is "it is closed to other accounts" test "$(host exec cc1 stat -c %a /run/cmonha-ui/chroot/peers.sock)" = 600
is_not "no socket is abstract, and so without permissions" host exec cc1 grep -q @cmonha /proc/net/unix

# This imitates a double click, or the copy of a request whose broken connection HAProxy has not noticed.
begin twin
cp twin.sent copy.sent
send copy "$BROWSER" POST /single/v2/jobs "$(job_body twin $HELD)"
refused copy
says copy.reply 'double click'
# These requests begin alike, but differ beyond the 48 kB that HAProxy reads.
for end in 1 2; do
	cp twin.sent "long$end.sent"
	send "long$end" "$BROWSER" POST /single/v2/jobs "$(job_body long $HELD "$(printf '%050000d' $end)")" &
	eventually "long job $end arrives" has_jobs long $end
done
finished twin
wait
got long1 200
got long2 200
eventually "status has a note of the refusal" reports "$(host vip)" \
	'any(.notes[]; .kind == "refusals" and (.text | test("refused 1 possibly retried write request, from 10.0.0.50")))'

# The node stays up, as when ccmgr gives up on a slow reply. The user may then try again.
begin cut
tell_haproxy "shutdown sessions server cmonha_ui_81_servers/$(users_node)"
lost cut
job cut $HELD &
waiting=$!
eventually "the user can try again" has_jobs cut 2
control finish-jobs
wait "$waiting"
got cut 200

web_ui_dies web-ui

begin reload
reload
job after-reload
got after-reload 200
finished reload

# The next worker knows what the former one had begun.
begin reload-and-cut
reload
tell_haproxy "set server cmonha_ui_81_servers/$(users_node) state maint"
lost reload-and-cut
tell_haproxy "set server cmonha_ui_81_servers/$(users_node) state ready"
settle

haproxy_dies haproxy

log_in
cp jar slow-script.sent
send slow-script "$SCRIPT" POST /single/v2/jobs "$(job_body slow-script $HELD)" &
waiting=$!
eventually "the script's job arrives" has_jobs slow-script 1
drain_waits_for slow-script

# script_begins NAME URL: a script logs in at that API, and starts a job that the controller does not answer yet.
script_begins() {
	exits 0 client curl -sfk -c "$here/$1.jar" -d '{"operation": "authenticateWithPassword", "user_name": "dba", "password": "secret"}' "$2/v2/auth"
	host exec client curl -sk --compressed -m 240 -b "$here/$1.jar" -d "$(job_body "$1" $HELD)" -o /dev/null -w '%{http_code}' "$2/v2/jobs" >"$1.status" &
	waiting=$!
	eventually "the job arrives at $2" has_jobs "$1" 1
}
script_begins rpc-address "https://$VIP:10004"
drain_waits_for rpc-address
if holds cc1; then standby=2; else standby=1; fi
script_begins at-standby "https://10.0.0.10$standby:81/single"
drain_waits_for at-standby cc$standby
begin drain
drain_waits_for drain

# The page was idle during that move, so its cookie names the other node's HAProxy.
cp jar idle.sent
# idle STATUS HEADER METHOD PATH BODY
idle() {
	label=$(printf "after a move: %.150s" "$*") wanted=$1
	shift
	send idle "$@"
	case $wanted in
	refused) refused idle && says idle.reply 'load balancer' ;;
	passed) is_not "it is not refused" says_unknown idle.reply 2>/dev/null ;;
	*) got idle "$wanted" ;;
	esac
}
idle 200 "$BROWSER" POST /single/v2/clusters "$READ"
idle 200 "$BROWSER" POST /proxy/auth/check '{}'
idle 200 "$BROWSER" GET /ccmgr.js ''
idle 200 "$SCRIPT" POST /single/v2/jobs '{"operation": "createJobInstance", "title": "script"}'
idle 200 "$SCRIPT" POST /single/v2/jobs '{"operation": "createJobInstance", "title": "script"}'
for method in POST PUT PATCH DELETE; do idle refused "$BROWSER" "$method" /single/k8s/thing "$READ"; done
idle refused "$BROWSER" POST /proxy/auth/setpassword '{}'
for operation in getLicense listTemplates getCommands getclusterinfo verifyCredentials; do
	idle passed "$BROWSER" POST /api/v2/config "{\"operation\": \"$operation\"}"
done
idle passed "$BROWSER" POST /single/v2/stat/prometheus/query '{"operation": "/prometheus"}'
for operation in getAndDeleteJob getanddeletejob listJobsAndKill forget; do
	idle refused "$BROWSER" POST /single/v2/jobs "{\"operation\": \"$operation\"}"
done
idle refused "$BROWSER" POST /single/v2/jobs '{"job": {"operation": "ping"}, "operation": "createJobInstance"}'
idle refused "$BROWSER" POST /single/v2/jobs '{"operation": "createJobInstance", "job": {"operation": "ping"}}'
idle refused "$BROWSER" POST /single/v2/jobs \
	"{\"job\": {\"operation\": \"ping\", \"text\": \"$(printf '%050000d' 0)\"}, \"operation\": \"createJobInstance\"}"
cp idle.got jar
job after-refusal
got after-refusal 200
idle 200 "$BROWSER" POST /single/v2/auth '{"operation": "authenticateWithPassword", "user_name": "dba", "password": "secret"}'
idle 200 "$BROWSER" POST /proxy/auth/login "$LOGIN"
idle 200 "$BROWSER" POST /proxy/auth/logout '{}'

# A start in the future is what a worker sees after the clock was set back. After a restart no earlier worker hands its tables over.
label="with a clock that was set back"
exits 0 cc1 systemctl restart cmonha-ui-haproxy
exits 0 cc2 systemctl restart cmonha-ui-haproxy
settle
is_not_delayed() { host exec client curl -fsk -m 20 -o /dev/null -w '%{time_total} %{http_code}' "https://$VIP:81/node.txt" | grep '^0\.[0-4].* 200'; }
eventually "a new connection does not wait" is_not_delayed
tell_haproxy "experimental-mode on;set var proc.started_at int($(($(date +%s) + 7200)))"
eventually "it does not wait afterwards either" is_not_delayed
ask_haproxy "$(host vip)" 'experimental-mode on;get var proc.started_at' >since
is "the worker will not be new again when the clock has caught up" grep -q 'value=<0>' since
idle refused "$BROWSER" POST /proxy/auth/setpassword '{}'

# With a shared login the other nodes would accept the copy.
apply_all ui.shared_login=yes
for node in cc1 cc2; do exits 0 "$node" systemctl start cmonha-ui-login.socket; done
web_ui_dies shared-web-ui
job shared-next
got shared-next 200

begin move
node=$(host vip)
exits 0 "$node" cmonha-ui drain --force
lost move
exits 0 "$node" cmonha-ui undrain
settle

begin power
host power-off "$(host vip)"
lost power
