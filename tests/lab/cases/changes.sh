# shellcheck shell=bash
# Every kind of change of the cluster file, node by node. ORDERS="123 231 …" are the orders; CHANGES is a pattern for their names.
# shellcheck source=changing.sh
. "$LAB_DIR/cases/changing.sh"

# change NAME BEFORE AFTER [ADDRESS]: BEFORE and AFTER are two edits; see edit_on.
change() {
	local order
	[[ $1 =~ ${CHANGES:-.} ]] || return 0
	for order in ${ORDERS:-123 321}; do t_run "$1, in the order $order" change_in_order "$order" "${@:2}"; done
}
change_in_order() {
	begin_with "$2" "${4:-}"
	watched node_by_node "$3" "cc${1:0:1}" "cc${1:1:1}" "cc${1:2:1}"
	tail -n 20 "$LAB_RUN/history" | grep -q role=leader || wrong "the VIP does not show the leader"
}
node_by_node() {
	local node
	for node in "${@:2}"; do
		edit_on "$1" "$node"
		sleep 4 # the administrator's pause, in which keepalived would elect
	done
	all_serve
}

# The other nodes keep answering a node that was left out, so it serves until it is removed.
forgotten_node() {
	begin_with ''
	watched left_behind
}
left_behind() {
	edit_on "$(without cc1)" cc3
	await_finding cc3 unlisted-holder "$(node_address cc1) ("
	edit_on "$(without cc1)" cc2
	sleep 4
	held_by cc1 || wrong "the VIP is on: $(vip_holders | xargs)"
	page_of_leader 20 || wrong "the node that was left behind keeps the VIP and does not serve"
	edit_on "$(without cc1)" cc1
	nothing_is_kept
	wait_until 3 check_says cc2 403 || wrong "a node that is removed may still ask"
}

# A second network on the same link.
other_network() {
	local node
	for node in "${NODES[@]}"; do ip -n "$LAB_NS$node" address "$1" "10.0.1.10${node#cc}/24" dev eth1; done
}

# Both interfaces answer for every address of their node, as Linux has it by default.
second_interface() {
	local node
	for node in "${NODES[@]}"; do
		ip -n "$LAB_NS$node" link add eth2 link eth1 up type macvlan
		ip -n "$LAB_NS$node" address add "$LAB_NET.11${node#cc}/24" dev eth2
	done
}

# As after an upgrade of the system: the services start, and find another network than apply did.
network_differs() {
	begin_with 's|^\(vip.*\)/24|\1|'
	starts_with eth1 ens5 24
	starts_with ens5 ens5 23
	starts_with ens5 eth1 24
}
# starts_with OLD_NAME NEW_NAME LENGTH
starts_with() {
	node_exec cc3 sh -ec "systemctl stop cmonha-ui.target cmonha-ui-watch
		ip link set $1 down; ip address flush $1; ip link set $1 name $2; ip link set $2 up
		ip address add $(node_address cc3)/$3 dev $2; ip address add $LAB_NET6:103/64 dev $2 nodad
		systemctl --no-block start cmonha-ui.target"
	wait_until 10 node_exec cc3 grep -qzE "interface $2.*$LAB_VIP/32" /run/keepalived-cmonha-ui/loaded.conf || wrong "keepalived does not get $2"
	serves cc3 10
	held_by cc1 || wrong "the VIP is on: $(vip_holders | xargs)"
}

two_vips="s|^vip.*|&, $SECOND_VIP/24|"
router_id=$(with 'virtual_router_id = 77')
fast=$(with 'advert_interval = 70ms')
# A simulated controller listens on its first IPv4 address alone, so only proxies get other ones.
proxies=$'/node cc[13]/a roles = proxy\n/node cc2/a roles = controller\n'
ipv6="${proxies}s|^vip.*|vip = $VIP6/64|; s|$LAB_NET.\\(10[13]\\)|$LAB_NET6:\\1|
\$a [check]\\nallow = $LAB_NET.0/24"

t_run "a renamed interface and another length of the network are found" network_differs
change "a node is added" "$(without cc3)" ''
change "a standby is removed" '' "$(without cc3)"
change "the active node is removed" '' "$(without cc1)"
change "the active node is replaced" "$(without cc3)" "$(without cc1)"
change "a second virtual IP" '' "$two_vips"
change "one virtual IP less" "$two_vips" ''
URL=https://$SECOND_VIP/ change "another virtual IP" '' "s|$LAB_VIP|$SECOND_VIP|"
change "another router ID" '' "$router_id"
change "priorities and preempt" '' "$(with 'preempt = yes')"$'\n/node cc3/a priority = 250'
change "faster advertisements" '' "$fast"
change "slower advertisements" "$fast" "$(with 'advert_interval = 1s')"
change "another router ID, with fast advertisements" "$fast" "$fast"$'\n'"$router_id"
change "another check port" '' $'$a [check]\n$a port = 9202'
change "another check port, at systemd's socket" $'$a [check]\n$a server = systemd' $'$a [check]\n$a server = systemd\n$a port = 9202'
change "another port for users, and for the page" '' 's/81:80/&, 82:80\nstats = 9601/'
change "another check port and router ID" '' "$router_id"$'\n$a [check]\n$a port = 9202'
other_network add
change "another address of the active node" "$proxies" "${proxies}s|$(node_address cc1)|10.0.1.101|"
URL="https://[$VIP6]/" change "IPv6: another router ID" "$ipv6" "$ipv6"$'\n'"$router_id" "$VIP6"
t_run "the active node is left out of the others' file, and forgotten" forgotten_node
second_interface
change "another interface" "$proxies" "${proxies}s|$LAB_NET.10\\([13]\\)|$LAB_NET.11\\1|"
t_run "all have the first file again" begin_with ''
other_network del
for node in "${NODES[@]}"; do ip -n "$LAB_NS$node" link delete eth2; done
