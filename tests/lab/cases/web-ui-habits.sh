# shellcheck shell=bash
# Three kinds of CMON, each with a logged-in user and a change of leader. See web-ui.sh. The README's installation meets the
# two unusual ones here, and the documented one in web-ui-readme.sh.
# Every node has s9s (LAB_S9S: the vendor's), with a login that only root can read.
# Needs: new nodes
# shellcheck source=common.sh
. "$LAB_DIR/cases/common.sh"
# shellcheck source=readme-steps.sh
. "$LAB_DIR/cases/readme-steps.sh"

quietly() { "$@" >"$LAB_RUN/said" 2>&1 || wrong "$*: $(tail -n 20 "$LAB_RUN/said")"; }
every_controller() { for node in "${NODES[@]}"; do quietly sim "$node" "$@"; done; }
failed_logins() { for node in "${NODES[@]}"; do sim "$node" status; done | jq -s 'map(.counters.failed_logins) | add'; }
# Unlike `shows`, this never logs in again.
gets() { [ "$(data_from "$SITE" -m 30)" = "$1" ]; }
still_gets() { wait_until 20 gets "$1" || wrong "the user does not get the data of $1: $(plugin)"; }

prepare() {
	quietly ssh_between_nodes
	"$LAB" s9s "${NODES[@]}"
}

have_habits() {
	every_controller habit reset pool-id=auto follower-login=redirect layout=compact suspends=yes "$@"
	make_leader cc2
}

# installed_before HABIT...
installed_before() {
	if node_exec cc1 test -e /usr/sbin/cmonha-ui; then quietly on_all node_exec apt-get purge -y cmonha-ui; fi
	have_habits "$@"
	quietly readme_install "$PACKAGE"
	quietly readme_run 'first file' cc1
	quietly readme_run certificate cc1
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
	exits 0 cc1 cmonha-ui verify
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
	installed_before delay=2000
	said 'controller of cc2: CMON HA, .* replies in 2[0-9]{3} ms'
	stays_logged_in
}

no_role() {
	installed_before ping=no-role
	said 'controller of cc2: CMON HA, .* by s9s'
	stays_logged_in
}

t_run "the nodes have ssh and s9s" prepare
t_run "every reply takes 2 s" slow_replies
t_run "the ping names no role, and only root can read /etc/s9s.conf" no_role
t_run "CMON is as documented" as_documented
t_run "a changed password fails once, and suspends nobody" changed_password
