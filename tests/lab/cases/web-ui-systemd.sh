# shellcheck shell=bash
# What the services need of systemd and its journal, and how they fare when an administrator isolates a target or stops a mount. See web-ui.sh.
# shellcheck source=partial.sh
. "$LAB_DIR/cases/partial.sh"

EXAMPLES=(leader-job.timer active-webhook.service)

waits_for_no_other_card() {
	local unit
	for unit in haproxy leader keepalived watch; do
		node_exits 0 cc1 systemctl list-dependencies --after --all --plain "cmonha-ui-$unit.service"
		said ' network.target$'
		! grep -E ' (network-online.target|remote-fs.target|xinetd.service)$' "$LAB_RUN/said" || wrong "cmonha-ui-$unit waits for that unit"
	done
}

# The line is the one with which the check of cc3 reports that its controller has become the leader.
has_logged_election() {
	node_exec cc3 journalctl -q -o json --since "@$1" -t cmonhachk | jq -es --arg pid "$(node_exec cc3 pgrep -ox cmonhachk)" \
		'any(.SYSLOG_PID == $pid and .PRIORITY == "5" and .SYSLOG_FACILITY == "3" and (.MESSAGE | test("^role changed .* to leader ")))'
}
fill_journal() {
	node_exec cc3 python3 -Bc '
import socket
for _ in range(100000):
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as other:
        other.sendto(b"<30>other: a line", socket.MSG_DONTWAIT, "/dev/log")' 2>&1 | grep -q BlockingIOError
}
journal_hangs() {
	local since
	trap 'kill_unit cc3 systemd-journald CONT' EXIT
	kill_unit cc3 systemd-journald STOP
	fill_journal || wrong "the journal's socket still has room"
	make_leader cc3
	wait_until 5 check_says cc3 200 || wrong "the check of the new leader does not answer"
	shows cc3
	make_leader cc2
	wait_until 5 check_says cc3 503 || wrong "the check of the former leader does not answer"
	kill_unit cc3 systemd-journald CONT
	node_exec cc3 journalctl --sync
	since=$EPOCHREALTIME
	make_leader cc3
	wait_until 5 has_logged_election "$since" || wrong "the journal has: $("$LAB" logs cc3 -q -t cmonhachk | tail -n 3)"
}

# running NODE: prints our units and the examples that run there, with the ID of each run. The inspection comes and goes.
running() {
	node_exec "$1" systemctl show -p Id,InvocationID --state=active 'cmonha-ui*' 'leader-job.time[r]' 'active-webhook.servic[e]' |
		awk -v RS= '{ $1 = $1; print }' | grep -v 'inspect\|follow.service' | sort
}
all_run() { node_exec "$1" systemctl is-active "${@:2}" | uniq | xargs | grep -qx active; }
# Gives the active node all that is started on demand: the leader's units, the login service, and systemd's socket for the check.
prepare_active_node() {
	with_shared_login
	printf '#!/bin/sh\nexit 1\n' | node_exec "$1" install /dev/stdin /usr/local/bin/s9s
	node_exec "$1" sh -ec "cd /usr/share/cmonha-ui/examples; cp leader-job.* /run/systemd/system
		sed 's|/usr/bin/curl|/bin/true|' active-webhook.service >/run/systemd/system/active-webhook.service
		systemctl enable -q --runtime --now ${EXAMPLES[*]}"
	make_leader "$1"
	new_login
	wait_until 10 all_run "$1" cmonha-ui{,-active,-leader}.target cmonha-ui-login.service "${EXAMPLES[@]}" || wrong "$1 runs only: $(running "$1")"
}

stops_nothing() {
	local command
	running "$1" >"$LAB_RUN/before"
	for command in 'isolate multi-user.target' default; do
		node_exec "$1" sh -c "systemctl $command"
		running "$1" | comm -13 - "$LAB_RUN/before" | grep . && wrong "systemctl $command has stopped these units"
	done
	user_works || wrong "the user is not served"
}
isolates_multi_user() {
	prepare_active_node "$(holder)"
	stops_nothing "$(holder)"
}

# own_mount NODE WHAT WHERE TYPE OPTIONS: starts the unit that systemd would make of such a line of fstab.
own_mount() {
	local unit
	unit=$(systemd-escape -p --suffix=mount "$3")
	printf '[Mount]\nWhat=%s\nWhere=%s\nType=%s\nOptions=%s\n' "${@:2}" |
		node_exec "$1" sh -ec "cat >/run/systemd/system/$unit; systemctl daemon-reload; systemctl start $unit"
}
# The lab's /tmp is taken, so /srv/tmp stands for the file system from which /var/tmp is a bind mount.
survives_mounts() {
	local command
	for command in 'restart srv-tmp.mount' 'stop var-tmp.mount' 'stop srv-tmp.mount'; do
		# So many starts in a row would exceed the limit of the mounts.
		node_exec "$1" sh -ec 'systemctl reset-failed srv-tmp.mount var-tmp.mount; systemctl start basic.target'
		running "$1" >"$LAB_RUN/before"
		# systemd deletes the private directory of logind in the background, which can keep /var/tmp busy for a moment.
		wait_until 5 node_exec "$1" sh -c "systemctl $command" || wrong "systemctl $command fails"
		wait_until 10 prints '^No jobs' "$1" systemctl list-jobs
		running "$1" | comm -13 - "$LAB_RUN/before" | grep . && wrong "systemctl $command has stopped these units"
	done
	! node_exec "$1" systemctl -q is-active basic.target || wrong "basic.target has not stopped, so this shows nothing"
}
# While the watcher is stopped, the helper for s9s runs. basic.target stays stopped for the next test.
mount_of_var_tmp_stops() {
	local node
	node=$(holder)
	own_mount "$node" tmpfs /srv/tmp tmpfs nosuid,nodev,noexec
	own_mount "$node" /srv/tmp /var/tmp none bind
	survives_mounts "$node"
	node_exec "$node" systemctl stop cmonha-ui-watch
	wait_until 5 all_run "$node" cmonha-ui-s9s.service || wrong "the helper for s9s does not run"
	survives_mounts "$node"
	node_exec "$node" sh -ec 'systemctl start cmonha-ui-watch; cd /run/systemd/system; rm var-tmp.mount srv-tmp.mount; rmdir /srv/tmp; systemctl daemon-reload'
	node_exits 0 "$node" systemctl reload cmonha-ui-haproxy
	user_works || wrong "the user is not served"
}

runs_nothing() { ! running "$1" | grep .; }
# enters_mode rescue|emergency
enters_mode() {
	local node
	node=$(holder)
	node_exits 0 "$node" systemctl isolate "$1.target"
	wait_until 10 runs_nothing "$node" || wrong "these still run: $(running "$node")"
	wait_until 5 holder_is_not "$node" || wrong "the virtual IP is on: $(vip_holders | xargs)"
	all_run "$node" "$1.target" "$1.service" || wrong "the $1 mode has been cancelled"
	node_exec "$node" systemctl default
	serves "$node"
	all_run "$node" cmonha-ui.target xinetd.service || wrong "$node runs only: $(running "$node")"
	! socket_serves "$node" || wrong "xinetd has lost the check"
	while [ "$(holder)" != "$node" ]; do node_exec "$(holder)" cmonha-ui drain >/dev/null; done
	on_all node_exec cmonha-ui undrain >/dev/null
	make_leader "$node"
	wait_until 10 all_run "$node" cmonha-ui-{active,leader}.target "${EXAMPLES[@]}" || wrong "$node runs only: $(running "$node")"
}

# A restart of xinetd hands the check to systemd's socket.
isolates_with_socket() {
	local node
	node=$(holder)
	node_exec "$node" systemctl restart xinetd.service
	wait_until 5 all_run "$node" cmonha-ui-check.service || wrong "systemd's socket does not serve the check"
	new_login
	stops_nothing "$node"
	node_exec "$node" sh -ec "systemctl disable -q --runtime --now ${EXAMPLES[*]}
		rm /run/systemd/system/leader-job.* /run/systemd/system/active-webhook.service /usr/local/bin/s9s"
	back_to_xinetd "$node"
}

t_run "neither HAProxy nor keepalived is ordered after network-online.target, network mounts or xinetd" waits_for_no_other_card
t_run "the check answers while the journal hangs, and logs again afterwards" journal_hangs
t_run "isolating multi-user.target stops none of our units, and no example" isolates_multi_user
t_run "nor does the mount of /var/tmp, when it stops, restarts or loses its file system" mount_of_var_tmp_stops
t_run "the rescue mode stops them all, hands the virtual IP over and opens its shell; the way back restores them" enters_mode rescue
t_run "so does the emergency mode" enters_mode emergency
t_run "isolating does not stop the check behind systemd's socket either" isolates_with_socket
