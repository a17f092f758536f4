# shellcheck shell=bash
# Three kinds of CMON, each with a logged-in user and a change of leader. See web-ui.sh. The two unusual ones meet a first
# apply of the README's file. Every node has s9s (LAB_S9S: the vendor's), with a login that only root can read.
# shellcheck source=common.sh
. "$LAB_DIR/cases/common.sh"

every_controller() { for node in "${NODES[@]}"; do quietly node_sim "$node" "$@"; done; }
failed_logins() { for node in "${NODES[@]}"; do node_sim "$node" status; done | jq -s 'map(.counters.failed_logins) | add'; }
ui_reaches_leader() { node_exec "$1" curl -sf -m 3 http://127.0.0.1:9201/reaches-leader; }
# Unlike `shows`, this never logs in again.
gets() { [ "$(data_from "$SITE" -m 30)" = "$1" ]; }
still_gets() { wait_until 20 gets "$1" || wrong "the user does not get the data of $1: $(plugin)"; }

prepare() {
	"$LAB" s9s "${NODES[@]}"
	make_certificate
	every_controller reset-counters
}

have_habits() {
	every_controller habit reset pool-id=auto follower-login=redirect layout=compact suspends=yes "$@"
	make_leader cc2
}

# first_applied_with HABIT...
first_applied_with() {
	quietly on_all node_exec cmonha-ui remove
	have_habits "$@"
	with_keys "$CERTIFICATE" 'shared_login = yes'
	# verify judges the moment, and the first ping through the leader port takes as long as any reply.
	wait_until 10 on_all ui_reaches_leader || wrong "not every web UI reaches the leader: $(plugin)"
	all_well
	node_exits 0 cc1 cmonha-ui verify
	said '^verify: OK' 's9s agrees that cc2 leads'
}

stays_logged_in() {
	rm -f "$LAB_RUN/cookies"
	log_in "$SITE" -m 30 || wrong "the login fails: $(plugin)"
	gets cc2 || wrong "the user does not get the data of cc2: $(plugin)"
	make_leader cc3
	still_gets cc3
	all_well
	[ "$(failed_logins)" = 0 ] || wrong "$(failed_logins) logins have failed"
}

as_documented() {
	have_habits
	shows cc2
	all_well
	node_exits 0 cc1 cmonha-ui verify
	said 'controller of cc2: CMON HA, role "CmonControllerLeader" by ping'
	stays_logged_in
}

# cc2 refuses the old session with status 200, and has a list before request_status.
changed_password() {
	local requests=()
	every_controller password dba new
	make_leader cc2
	for node in "${NODES[@]}"; do
		wait_until 5 prints CmonControllerLeader "$node" curl -sk -m 3 'https://127.0.0.1:10001/v2/controller?operation=ping'
	done
	for _ in 1 2 3 4 5; do requests+=("$SITE/single/v2/clusters"); done
	for _ in 1 2; do browser --parallel --parallel-immediate -d '{"operation":"getAllClusterInfo"}' "${requests[@]}" &>/dev/null; done
	[ "$(failed_logins)" = 1 ] || wrong "$(failed_logins) logins have failed, not one"
	browser -f -d '{"username":"dba","password":"new"}' "$SITE/proxy/auth/login" >/dev/null || wrong "the new password is refused"
	gets cc2 || wrong "the user gets no data after the new login"
}

slow_replies() {
	first_applied_with delay=2000
	said 'controller of cc2: CMON HA, .* replies in 2[0-9]{3} ms'
	stays_logged_in
}

no_role() {
	first_applied_with ping=no-role
	said 'controller of cc2: CMON HA, .* by s9s'
	stays_logged_in
}

as_before() {
	every_controller password dba secret
	every_controller habit reset
	on_all node_exec rm /usr/bin/s9s /etc/s9s.conf
	rm "$LAB_RUN/cookies"
	with_keys
	make_leader cc2
	shows cc2
}

t_run "the nodes have s9s and a certificate" prepare
t_run "every reply takes 2 s" slow_replies
t_run "the ping names no role, and only root can read /etc/s9s.conf" no_role
t_run "CMON is as documented" as_documented
t_run "a changed password fails once, and suspends nobody" changed_password
t_run "the usual controllers and the usual file again" as_before
