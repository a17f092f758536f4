# shellcheck shell=sh disable=SC2154 # here is a variable of tests/cli/one
# Functions for the tests of a drain that waits. Source this file after functions.sh.

# serve_with VIP SECTION.KEY=VALUE: cc1 and cc2 are proxies. Only cc3 runs a web UI, so that a request passes only one of
# the two HAProxys of cc1.
serve_with() {
	address=$1 setting=$2
	HOSTS_ELECTIONS=no LAB_UI=ccmgr host up cc1 cc2 cc3
	give_certificate cc1 cc2 cc3
	for node in cc1 cc2 cc3; do exits 0 $node systemctl start cmon; done
	exits 0 cc3 systemctl start cmon-proxy
	await_web_ui cc3
	for node in cc1 cc2 cc3; do
		initialize $node --vip "$address" --node cc1=10.0.0.101,cc2=10.0.0.102,cc3=10.0.0.103 --certificate "$CERTIFICATE" \
			--set ui.shared_login=no --set "$setting"
		exits 0 $node sed -i -e '/^forward/d' -e '/^\[node cc3\]/a roles = controller' "$CONF"
		exits 0 $node cmonha-ui apply
	done
}
proxies_serve() {
	for node in cc1 cc2; do
		eventually "$node serves" reports $node 'any(.haproxy.servers[]; .state == "up") and .drain == null and .vrrp.state != "fault"'
	done
}

# start_job URL: a script on cc1 starts a job at that API, which the controller does not answer until end_job.
jobs_started=0
start_job() {
	jobs_started=$((jobs_started + 1))
	eventually "the script logs in" host exec cc1 curl -sfk --compressed -m 20 -c "$here/jar" "$1/v2/auth" \
		-d '{"operation": "authenticateWithPassword", "user_name": "dba", "password": "secret"}'
	host exec cc1 curl -sSfk --compressed -m 240 -b "$here/jar" "$1/v2/jobs" >reply 2>&1 \
		-d "{\"operation\": \"createJobInstance\", \"title\": \"job $jobs_started\", \"takes\": 600}" &
	job=$!
	eventually "the job arrives" host exec cc1 grep -q "\"job $jobs_started\"" /run/cmon-sim/events.jsonl
}
end_job() {
	sim cc1 finish-jobs >/dev/null
	is "the script gets its response" wait "$job"
}

# start_drain NAME [OPTION…]: drains cc1 in the background. Leaves the output in the file NAME, and the process ID in $drain.
start_drain() {
	name=$1
	shift
	: >"$name"
	# shellcheck disable=SC2016 # for the inner shell
	host exec cc1 sh -c 'DRAIN=$$ exec cmonha-ui drain "$@"' sh "$@" >"$name" 2>&1 &
	drain=$!
}
# drain_exits STATUS [PID]
drain_exits() {
	wait "${2:-$drain}"
	is "the drain exits with $1" test $? = "$1"
}
awaits_requests() { eventually "the drain waits for the job" grep -q 'requests that are in progress' "$1"; }
lock_is_free() { is "the drain does not hold the lock" host exec cc1 flock --wait 5 /var/lib/cmonha-ui/lock true; }
