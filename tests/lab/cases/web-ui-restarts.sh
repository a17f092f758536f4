# shellcheck shell=bash
# The watcher restarts a HAProxy that hangs or has lost a socket, and no other. All the while the nodes have usual stateful
# firewall rules, which must not break the probes.
# shellcheck source=partial.sh
. "$LAB_DIR/cases/partial.sh"

PROXY=cmonha-ui-haproxy.service LEADER_PORT=cmonha-ui-leader.service

stateful_rules() {
	local hook
	for hook in input output; do
		rule "$1" "$hook" 'ct state invalid drop'
		rule "$1" "$hook" 'ip saddr != 127.0.0.0/8 ip daddr 127.0.0.0/8 ct state != { established, related } drop'
	done
}

lost_socket() {
	local active
	on_all stateful_rules
	new_login
	active=$(holder)
	node_exec "$active" rm /run/cmonha-ui/chroot/81-secure.sock
	relieved was_restarted "$active" '81-secure.sock'
	holder_is_not "$active" || wrong "the virtual IP was not handed over"
	all_well
}

# Four faults run at once, since each takes half a minute. Only the first two cause a restart.
hangs() {
	local active idle invalid
	active=$(holder) idle=$(other "$(holder)")
	invalid=$(main_pid "$idle" $LEADER_PORT)
	kill_unit "$active" $PROXY STOP
	kill_unit "$active" $LEADER_PORT STOP
	node_exec "$idle" sh -c 'echo nonsense >>/etc/cmonha-ui/leader.cfg; rm /run/cmonha-ui/chroot/leader/pause.sock'
	node_exec "$idle" sh -c "systemctl stop $PROXY; rm -f /run/cmonha-ui/chroot/81.sock"
	! within 20 was_restarted "$active" 'not answered' || wrong "the restart has come too early"
	wait_until 15 was_restarted "$active" "$PROXY had not answered" || wrong "HAProxy is not restarted"
	wait_until 15 was_restarted "$active" "$LEADER_PORT had not answered" || wrong "the leader port is not restarted"
	[ "$(main_pid "$idle" $LEADER_PORT)" = "$invalid" ] || wrong "a HAProxy with an invalid file was stopped"
	prints 'is not restarted, because HAProxy rejects' "$idle" journalctl -u cmonha-ui-inspect || wrong "the journal does not say why"
	[ "$(main_pid "$idle" $PROXY)" = 0 ] || wrong "a HAProxy that was stopped on purpose runs again"
	node_exec "$idle" sh -c "sed -i --follow-symlinks '\$d' /etc/cmonha-ui/leader.cfg; systemctl restart $LEADER_PORT $PROXY"
	all_well
	repair
}

t_run "the README's cluster serves" with_shared_login
t_run "a HAProxy that has lost a socket hands the virtual IP over, and is restarted" lost_socket
t_run "both HAProxys are restarted when they hang, but not with an invalid file or after a stop" hangs
