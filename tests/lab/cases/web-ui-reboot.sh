# shellcheck shell=bash
# Clients that wait for a reply are told when the active node is rebooted or its proxy is stopped, and repeat no job. Unlike
# hosts/cases/last-answers.sh, this has systemd's own jobs and the units' sandboxes.
# shellcheck source=common.sh
. "$LAB_DIR/cases/common.sh"

RPC=https://$LAB_VIP:9501

with_rpc_address() {
	have wget || cannot "wget is not installed"
	make_certificate
	with_keys "$CERTIFICATE" 'shared_login = yes' 'rpc_address = yes'
	all_well
}

# Sets $active. The leader and the users' web UI are on cc1, so only the active node can end their requests.
prepare() {
	# A drain would wait for the jobs whose clients have left.
	node_sim cc1 finish-jobs >/dev/null
	all_well
	holder_is_not cc1 || move_address
	wait_until 5 holder_is_not cc1 || wrong "cc1 keeps the virtual IP"
	active=$(holder)
	make_leader cc1
	rm -f "$LAB_RUN/cookies"
	shows cc1
	browser -f -d '{"operation":"authenticateWithPassword","user_name":"dba","password":"secret"}' "$RPC/v2/auth" >/dev/null
}

# with_curl URL BODY, with_wget URL BODY: print the status. Each repeats its request if the error invites that.
with_curl() { browser -m 20 --retry 1 --retry-max-time 15 -o /dev/null -w 'status %{http_code}\n' -d "$2" "$1"; }
with_wget() {
	node_exec client timeout 20 wget -qSO /dev/null --no-check-certificate --waitretry=0 --header 'Accept-Encoding: gzip' \
		--header "Cookie: $(awk 'NF == 7 { printf "%s=%s; ", $6, $7 }' "$LAB_RUN/cookies")" --post-data "$2" "$1" 2>&1 |
		sed -n 's/^ *HTTP[^ ]*/status/p'
}
has_jobs() { [ "$(node_events cc1 | grep -c "\"title\": \"$1\"")" = "$2" ]; }
# begin TITLE CLIENT PLACE: starts a job that the controller does not answer.
begin() {
	"with_$2" "$3/v2/jobs" "{\"operation\":\"createJobInstance\",\"title\":\"$1\",\"takes\":600}" >"$LAB_RUN/$1" &
	wait_until 5 has_jobs "$1" 1 || wrong "the job $1 does not arrive"
}
ran_once() { has_jobs "$1" 1 || wrong "the job $1 was repeated"; }
is_told() {
	grep -q '^status 501' "$LAB_RUN/$1" || wrong "the client of $1 has got: $(cat "$LAB_RUN/$1")"
	ran_once "$1"
}

# tells NAME COMMAND...: the active node runs the command while clients wait.
tells() {
	begin "$1-curl" curl "$SITE/single"
	begin "$1-wget" wget "$SITE/single"
	node_exec "$active" "${@:2}"
	wait
	is_told "$1-curl"
	is_told "$1-wget"
	wait_until 5 holder_is_not "$active" || wrong "the virtual IP has not moved"
}

# Some libraries, such as Java's, repeat a POST at once when its connection breaks, and wget does so here. The crashed node
# refuses that retry, because it keeps the virtual IP until its hook has run. A faster hook would let the retry reach the
# next node, the more so the farther away the client is.
crash_repeats_no_job() {
	local round
	for round in 1 2 3; do
		prepare
		"$LAB" link client delay 5
		begin "crash-$round" wget "$SITE/single"
		# shellcheck disable=SC2016 # for the node's shell
		node_exec "$active" sh -c 'pkill -KILL -P "$(cat /run/cmonha-ui/haproxy.pid)"'
		wait
		"$LAB" link client clear
		wait_until 5 holder_is_not "$active" || wrong "the virtual IP has not moved"
		ran_once "crash-$round"
	done
}

is_off() { ! node_on "$1"; }
# The client at rpc_address is told only if the leader port stops before the virtual IP has left.
at_reboot() {
	prepare
	begin reboot-rpc wget "$RPC"
	tells reboot systemctl --no-block reboot
	ran_once reboot-rpc
	wait_until 20 is_off "$active" || wrong "$active does not go down"
	"$LAB" boot "$active"
	serves "$active"
}

# by_systemctl VERB UNIT
by_systemctl() {
	prepare
	tells "$1-$2" systemctl "$@"
	node_exec "$active" systemctl start cmonha-ui.target
	serves "$active"
}

at_leader_port() {
	prepare
	begin leader-port wget "$RPC"
	node_exec "$active" systemctl restart cmonha-ui-leader
	wait
	is_told leader-port
}

keepalived_alone() {
	prepare
	BROWSER_ON=cc1 shows cc1 "$(proxy_of "$active")"
	BROWSER_ON=cc1 begin own-address curl "$(proxy_of "$active")/single"
	node_exec "$active" systemctl restart cmonha-ui-keepalived
	node_sim cc1 finish-jobs >/dev/null
	wait
	grep -q '^status 200' "$LAB_RUN/own-address" || wrong "the client has got: $(cat "$LAB_RUN/own-address")"
}

at_removal() {
	prepare
	tells remove cmonha-ui remove
	node_exits 0 "$active" cmonha-ui apply
	all_well
}

t_run "a cluster with a certificate and rpc_address serves" with_rpc_address
t_run "the active node is rebooted: its clients are told, and repeat no job" at_reboot
t_run "the same when the target is stopped" by_systemctl stop cmonha-ui.target
t_run "the same when the target is restarted" by_systemctl restart cmonha-ui.target
t_run "the same when HAProxy alone is restarted" by_systemctl restart cmonha-ui-haproxy
t_run "the same at rpc_address when the leader port is restarted" at_leader_port
t_run "keepalived alone is restarted: a user at the node's own address gets the reply" keepalived_alone
t_run "HAProxy crashes: a client that repeats its request at once starts no second job" crash_repeats_no_job
t_run "remove tells the clients too" at_removal
