# shellcheck shell=bash
# The scenario of `make check`: the README's installation, a failover under a user who is logged in, and the removal.
# Needs: nodes with the dependencies
# shellcheck source=common.sh
. "$LAB_DIR/cases/common.sh"
# shellcheck source=readme-steps.sh
. "$LAB_DIR/cases/readme-steps.sh"

# readme_install leaves the administrator's answer to apt.
files_of() { snapshot "$1" | grep -vF etc/apt/apt.conf.d/yes; }
note_files() { files_of "$1" >"$LAB_RUN/before.$1"; }

installation() {
	quietly ssh_between_nodes
	on_all note_files
	quietly readme_install "$PACKAGE"
	make_leader cc1
	quietly readme_set_up cc1
	said '^verify: OK'
}

checks_run_under_xinetd() {
	local node
	for node in "${NODES[@]}"; do
		node_exec "$node" pgrep -x -P "$(node_exec "$node" pgrep -ox xinetd)" cmonhachk >/dev/null || wrong "$node: xinetd runs no check"
	done
}

sees_leader() { has_one_leader && [ "${BASH_REMATCH[0]}" = "$(data_from "$SITE")" ]; }
has_all_sessions() { log_in "$SITE" -m 60 && [ "$(grep -o '~cc[0-9]:' "$LAB_RUN/cookies" | wc -l)" = 3 ]; }

login() {
	all_well
	wait_until 10 has_all_sessions || wrong "the login is not shared: $(cat "$LAB_RUN/cookies")"
	wait_until 10 sees_leader || wrong "the user gets no data: $(plugin)"
}

failover() {
	local lost
	wait_until 10 one_holder || wrong "the virtual IP is on: $(vip_holders | xargs)"
	lost=$(holder)
	make_leader "$lost"
	"$LAB" power-off "$lost" >/dev/null
	wait_until 20 sees_leader || wrong "the user gets no data: $(ASKED=$(other "$lost") plugin)"
	"$LAB" boot "$lost"
	all_well
}

purge() {
	local line
	line=$(example_in conf/man/cmonha-ui.7.md Uninstall 1 | grep ^apt)
	node_exec "$1" sh -c "$line" >"$LAB_RUN/purge.$1" 2>&1 || wrong "$1: $(tail -n 20 "$LAB_RUN/purge.$1")"
	diff "$LAB_RUN/before.$1" <(files_of "$1") || wrong "the purge has left or changed these files on $1"
}

removal() {
	on_all purge
	[ -z "$(vip_holders)" ] || wrong "the virtual IP is on: $(vip_holders | xargs)"
}

t_run "the README's commands install and verify three nodes" installation
t_run "xinetd runs the health check of every node" checks_run_under_xinetd
t_run "a user logs in at the virtual IP, and gets the leader's data" login
t_run "the node that leads and has the virtual IP loses power, and the user stays logged in" failover
t_run "a purge leaves every file as it was" removal
