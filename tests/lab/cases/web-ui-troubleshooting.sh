# shellcheck shell=bash
# The commands in cmonha-ui-troubleshooting(7) tell what it says they do. web-ui-outputs.sh has the way in of its first entry.
# shellcheck source=partial.sh
. "$LAB_DIR/cases/partial.sh"
# shellcheck source=manual-steps.sh
. "$LAB_DIR/cases/manual-steps.sh"

# tells NODE COMMAND PATTERN: the entry $heading names the command, and its output matches.
tells() {
	manual_names "$heading" "$2"
	wait_until 5 prints "$3" "$1" sh -c "$2" || wrong "\"$2\" on $1 does not print \"$3\": $(node_exec "$1" sh -c "$2" 2>&1)"
}

suspected_package() {
	local heading='I need ClusterControl now, and suspect this package'
	"$LAB" s9s cc1 cc2
	make_leader cc2
	# The follower redirects s9s to a leader that does not know its session.
	tells cc1 's9s controller --list --long' 'Authentication is required'
	tells cc2 's9s controller --list --long' "^l .*(cc2|$(node_address cc2))"
	tells cc1 'cmonha-ui report' '^wrote .*cmonha-ui-report-cc1-.*tar$'
}

silent_address() {
	local heading='The address does not answer'
	on_all node_exec systemctl stop cmonha-ui-keepalived
	tells cc2 'cmonha-ui status --cluster' '^users: NOT served.*No node has the virtual IP'
	on_all node_exec systemctl start cmonha-ui-keepalived
	all_well
	rule client output "ip daddr $LAB_VIP drop"
	! log_in "$SITE" -m 2 || wrong "the user's own firewall does not bar the virtual IP"
	tells cc2 'cmonha-ui status --cluster' '^users: served'
	tells "$(other "$(holder)")" 'cmonha-ui verify' '^verify: OK'
	delete_rules client
}

# shows_route PATTERN: the manual's command on the holder.
shows_route() { manual_run "$(holder)" 'The address does not answer' 'ip route get' && said "$1"; }

wrong_routes() {
	local node
	node=$(holder)
	node_exec "$node" ip route add default via 10.0.0.10
	shows_route ' via 10.0.0.10 '
	node_exec "$node" sh -ec 'ip link add docker0 up type bridge; ip address add 172.17.0.1/16 dev docker0'
	shows_route ' dev docker0 '
	node_exec "$node" sh -ec "ip link del docker0; ip route replace default via 10.0.0.11
		ip route add default via 10.0.0.10 table 7; ip rule add from $(node_address "$node") to 172.17.5.0/24 lookup 7"
	shows_route ' via 10.0.0.11 '
	node_exec "$node" sh -ec 'ip rule del lookup 7; ip route flush table 7; ip route del default'
}

missed_login() {
	local heading='Users are logged out'
	tells cc1 'cmonha-ui verify' 'web UIs that follow the leader: cc1, cc2, cc3'
	tells cc3 'systemctl status cmon-proxy' 'active \(running\) since'
	# A web UI that hangs counts as up for several seconds.
	"$LAB" kill cc3 cmon-proxy.service STOP >/dev/null
	new_login
	"$LAB" kill cc3 cmon-proxy.service CONT >/dev/null
	tells "$(holder)" 'journalctl -u cmonha-ui-login' 'cc3 has missed a login'
	all_well
}

moving_address() {
	local heading='The address keeps moving' former
	former=$(holder)
	"$LAB" kill "$former" cmonha-ui-haproxy.service STOP >/dev/null
	wait_until 5 holder_is_not "$former" || wrong "the virtual IP stays on $former"
	"$LAB" kill "$former" cmonha-ui-haproxy.service CONT >/dev/null
	tells cc1 'cmonha-ui history --since 1d' "$former gave up the virtual IP"
	tells "$former" 'journalctl -u cmonha-ui-watch' 'may not hold the virtual IP: .*HAProxy'
	all_well
}

partition() {
	local heading='The network is partitioned, or two nodes have the address' alone
	alone=$(holder)
	make_leader "$(other "$alone")"
	"$LAB" partition "$alone|$(node_names | grep -vx "$alone" | xargs)" >/dev/null
	wait_until 10 has_two_holders || wrong "the holders are: $(vip_holders | xargs)"
	tells "$alone" 'cmonha-ui status --cluster' "^warning: $(other "$alone"): "
	tells "$alone" 'cmonha-ui drain --force' "$alone is drained"
	manual_run "$alone" 'What is logged' journalctl
	said '^[0-9-]{10}T[0-9:]{8}.* cmonha-ui\[[0-9]+\]: \{"kind":"drain"'
	wait_until 10 holder_is_not "$alone" || wrong "the holders are: $(vip_holders | xargs)"
	shows "$(leader)"
	"$LAB" heal >/dev/null
	tells "$alone" 'cmonha-ui undrain' 'no longer drained'
	tells "$alone" 'cmonha-ui history' "$(other "$alone") is the leader"
	all_well
}
has_two_holders() { [ "$(vip_holders | wc -l)" = 2 ]; }

t_run "the README's cluster serves" with_shared_login
t_run "s9s names the leader, and report writes an archive" suspected_package
t_run "the history lists a move of the virtual IP, and the journal says why" moving_address
t_run "status and verify tell a fault of the nodes from one on the user's side" silent_address
t_run "the route to a distant user shows Docker's subnet, and a rule that omits the virtual IP" wrong_routes
t_run "a forced drain takes the address from a node that is cut off" partition
ui_is_old || t_run "the journal names the node that has missed a login" missed_login
