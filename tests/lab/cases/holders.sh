# shellcheck shell=bash
# One holder of the virtual IP where VRRP alone would have two, and what is reported. changes.sh has every kind of change.
# shellcheck source=changing.sh
. "$LAB_DIR/cases/changing.sh"

# A conflict is reported later than keepalived would have elected.
other_router_id() {
	begin_with ''
	watched waits_and_reports
	held_by cc1 || wrong "the VIP is on: $(vip_holders | xargs)"
}
waits_and_reports() {
	edit_on "$(with 'virtual_router_id = 77')" cc3
	await_finding cc3 unheard-holder "$(node_address cc1) ("
}

# cc3 still has the other file.
split_ends() {
	"$LAB" cut cc3 silent >/dev/null
	wait_until 5 two_holders || { "$LAB" heal; wrong "cc3 waits for a holder that it cannot reach"; }
	"$LAB" heal
	wait_until 7 one_holder || wrong "the VIP is on: $(vip_holders | xargs)"
	watched sleep 4
	begin_with ''
}
two_holders() { [ "$(vip_holders | wc -l)" = 2 ]; }

keepalived_hangs() {
	kill_unit cc1 cmonha-ui-keepalived.service STOP
	await_finding cc3 two-holders "$(node_address cc1) ("
	wait_until 15 holder_is_not cc1 || wrong "the VIP is on: $(vip_holders | xargs)"
	all_serve
}

foreign_machine() {
	local node from mac
	from=$(holder)
	mac=$(ip -n "${LAB_NS}client" -br link show eth1 | awk '{ print $3 }')
	trap 'ip -n "${LAB_NS}client" address del "$LAB_VIP/32" dev eth1' EXIT
	ip -n "${LAB_NS}client" address add "$LAB_VIP/32" dev eth1
	node_exec client "$LAB_DIR/forge-arp" eth1 "$LAB_VIP" 7 # longer than any node waits for its turn
	held_by "$from" || wrong "$from has given way to a foreign machine"
	for node in "${NODES[@]}"; do await_finding "$node" foreign-holder "$mac"; done
	kill_unit "$from" cmonha-ui-haproxy.service KILL
	wait_until 5 holder_is_not "$from" || wrong "the foreign machine keeps the other nodes back"
}

t_run "a node with another router ID waits, and names the holder" other_router_id
t_run "after a split one of two holders with different files resigns, and nothing flaps" split_ends
t_run "a keepalived that hangs with the virtual IP is reported, and restarted" keepalived_hangs
t_run "a foreign machine with the virtual IP is reported by all, and displaces nobody" foreign_machine
t_run "nothing is reported when it has gone" all_serve
