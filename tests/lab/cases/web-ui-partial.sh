# shellcheck shell=bash
# One node keeps running but does not serve. Users must work again while the fault lasts, and with their login.
# shellcheck source=partial.sh
. "$LAB_DIR/cases/partial.sh"

REMOTE=10.9.0.10

at_switch() { nsenter --net="/run/netns/${LAB_NS}switch" nft "$1"; }
loses_large_frames() {
	at_switch "add table bridge partial; add chain bridge partial f { type filter hook forward priority 1; };
		add rule bridge partial f oifname $1 meta length > 1400 drop"
}
# The user's address is then behind a router, of which the holder knows nothing.
loses_route() {
	local node
	node_exec client ip address add "$REMOTE/32" dev eth1
	node_exec client ip route add "$LAB_VIP" dev eth1 src "$REMOTE"
	for node in "${NODES[@]}"; do [ "$node" = "$1" ] || node_exec "$node" ip route add default via "$LAB_NET.10"; done
}
forget_routes() {
	node_exec client ip address flush dev eth1 to "$REMOTE"
	on_all node_exec ip route flush exact default
}

# holder_yields REASON FAULT [ARGUMENT...]: the fault gets the holder as its first argument.
holder_yields() {
	local active
	active=$(holder)
	make_leader "$(other "$active")"
	new_login
	"$2" "$active" "${@:3}"
	relieved holder_is_not "$active"
	wait_until 2 prints "impaired, and has handed the virtual IP over: .*($1)" "$active" cmonha-ui status || wrong "status does not say why"
	prints "$active gave up the virtual IP: .*($1)" "$active" cmonha-ui history --since 30s || wrong "the history does not say why"
	at_switch 'add table bridge partial; delete table bridge partial'
	forget_routes
	# The restart makes the watcher forget the pause after this move.
	node_exec "$active" systemctl restart cmonha-ui-watch
	repair
}

works_steadily() { for _ in $(seq 40); do user_works && sleep 0.1 || return 1; done; }
announces() { node_exec client ip neighbour replace "$LAB_VIP" lladdr 02:00:00:00:00:01 nud reachable dev eth1 && sleep 2.5 && user_works; }

isolated_holder() {
	local active
	active=$(holder)
	make_leader "$(other "$active")"
	new_login
	"$LAB" partition "$active|$(node_names | grep -vx "$active" | xargs)" >/dev/null
	relieved node_exec "$active" test -e /run/keepalived-cmonha-ui/muted.conf
	within 8 works_steadily || wrong "the isolated node still takes users"
	node_exits 0 "$active" systemctl is-active cmonha-ui-active.target
	"$LAB" heal >/dev/null
	all_well
	announces || wrong "the holder does not announce the virtual IP again"
}

server_is() { status_has "$(holder)" "[.haproxy.servers[] | select(.name == \"$1\").state] | unique == [\"$2\"]"; }

# users_leave FAULT [ARGUMENT...]: the fault hits the users' node, which neither leads nor has the virtual IP.
users_leave() {
	local home active
	! ui_is_old || cannot "with release 2.3.4 users are on the leader's node alone"
	new_login
	home=$(users_node)
	holder_is_not "$home" || move_address
	active=$(holder)
	make_leader "$active"
	"$1" "$home" "${@:2}"
	relieved server_is "$home" down
	[ "$(vip_holders)" = "$active" ] || wrong "the virtual IP has moved"
	echo "$home" >"$LAB_RUN/home"
}

alone_without_leader() {
	users_leave rule output 'oifname eth1 tcp dport 9201 drop'
	wait_until 5 status_has "$(<"$LAB_RUN/home")" 'any(.problems[]; .kind == "cut-off")' || wrong "the node does not warn"
	repair
}

exclusion_lapses() {
	users_leave rule input 'iifname eth1 tcp dport 443 drop'
	node_exec "$(holder)" systemctl stop cmonha-ui-watch
	wait_until 5 prints "/$(<"$LAB_RUN/home") is UP" "$(holder)" journalctl -u cmonha-ui-haproxy --since "@$EPOCHSECONDS" || wrong "the node stays excluded"
	node_exec "$(holder)" systemctl start cmonha-ui-watch
	repair
}

web_ui_behind_black_hole() {
	users_leave loses_large_frames
	at_switch 'delete table bridge partial'
	repair
}

shared_fault() {
	local active
	active=$(holder)
	new_login
	on_all rule input 'ip saddr 127.92.1.1 drop'
	! within 40 holder_is_not "$active" || wrong "the virtual IP has moved"
	await_plugin 'firewall, also over loopback for the probes from 127.92.1.1'
	user_works || wrong "the user is not served"
	repair
	! within 12 holder_is_not "$active" || wrong "the virtual IP has moved after the repair"
}

t_run "the README's cluster serves" with_shared_login
t_run "a holder that reaches only the users stays active, and leaves them to the other holder" isolated_holder
t_run "a holder whose firewall drops the users yields" holder_yields "users' ports" rule input 'iifname eth1 tcp dport 443 drop'
t_run "a holder whose firewall drops only the virtual IP yields" holder_yields "users' ports" rule input "iifname eth1 ip daddr $LAB_VIP drop"
t_run "a holder whose firewall drops all that comes in yields" holder_yields 'no web UI' rule input 'iifname eth1 drop'
t_run "a holder whose firewall drops all that goes out yields" holder_yields 'no web UI' rule output 'oifname eth1 drop'
t_run "a holder that has lost its default route yields" holder_yields 'no route to a user' loses_route
t_run "a holder that loses large frames yields" holder_yields "users' ports|no web UI" loses_large_frames
t_run "a node that alone knows no leader loses its users, and warns" alone_without_leader
t_run "a web UI whose port is blocked is left out, but not after the watcher has stopped" exclusion_lapses
t_run "a web UI whose node loses large frames is left out" web_ui_behind_black_hole
t_run "probes that fail on all nodes move nothing, and name the firewall" shared_fault
