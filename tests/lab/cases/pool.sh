# shellcheck shell=bash
# Controllers as a new installation has them: on loopback alone, in a pool or without any other.
# shellcheck source=common.sh
. "$LAB_DIR/cases/common.sh"

shown_node() { node_exec client curl -sfk -m 3 "https://$LAB_VIP/" | grep -om 1 'cc[1-3]' | head -n 1; }
shows_not() { shown_node | grep -qvx "$1"; }
plugin() { node_exec cc1 cmonha-ui status --cluster --monitoring; }
plugin_says() { { plugin || true; } | grep -q "$1"; }
expect_plugin() { wait_until 20 plugin_says "$1" || wrong "$(plugin)"; }

# Pings repeatedly by the port that a web UI uses. No ping may go to a controller that only its own node reaches.
has_controller() {
	[ "$(node_exec "$1" curl -sk -m 3 -d '{"operation":"ping"}' "https://127.0.0.1:9555/v2/controller/?[1-20]" |
		grep -o '"request_status": *"Ok"' | wc -l)" = 20 ]
}

ha_on_loopback() {
	cluster_file | sed 's/^forward = .*/&\nfollow = yes\nleader_port = 9555/' >"$LAB_RUN/pool.conf"
	apply_at_once "$LAB_RUN/pool.conf"
	make_leader cc1
	binds cc3 127.0.0.1 none
	expect_plugin 'cc3: the controller listens only on 127.0.0.1.*RPC_BIND_ADDRESSES'
}

pool_serves() {
	local node
	for node in "${NODES[@]}"; do binds "$node" 127.0.0.1 pool; done
	expect_plugin '^CMONHA OK'
	for node in "${NODES[@]}"; do
		serves "$node"
		wait_until 10 reason_is "$node" serving || wrong "$node says $(check_reason "$node")"
		wait_until 10 has_controller "$node" || wrong "the web UI of $node has no controller"
		[ "$(check_answer "$node" /controller)" = 503 ] || wrong "$node offers its controller to others"
	done
}

# member_fails HOW MEND: HOW and MEND are words for the simulator of the node that the client uses.
# shellcheck disable=SC2086 # words
member_fails() {
	local node
	wait_until 10 shows_not none || wrong "no node is shown"
	node=$(shown_node)
	node_sim "$node" $1 >/dev/null
	wait_until 20 shows_not "$node" || wrong "no other node than $node is shown"
	expect_plugin "^CMONHA WARNING: $node: "
	node_sim "$node" $2 >/dev/null
	expect_plugin '^CMONHA OK'
}

address_moves() {
	local from
	from=$(holder)
	node_exec "$from" systemctl stop cmonha-ui.target
	wait_until 10 holder_is_not "$from" || wrong "$from keeps the VIP"
	wait_until 10 shows_not none || wrong "no node is shown"
	node_exec "$from" systemctl start cmonha-ui.target
	expect_plugin '^CMONHA OK'
}

alone_serves() {
	sed -i '/^\[node cc[23]\]/a roles = proxy' "$LAB_RUN/pool.conf"
	node_sim cc1 fault no-ha >/dev/null
	apply_at_once "$LAB_RUN/pool.conf"
	expect_plugin '^CMONHA OK'
	wait_until 10 has_controller cc1 || wrong "its web UI has no controller"
	node_sim cc1 fault refuse >/dev/null
	expect_plugin '^CMONHA CRITICAL: no backend is available: cmon on cc1 is stopped'
	node_sim cc1 fault no-ha >/dev/null
	probe until node=cc1 --limit 15 >/dev/null || wrong "the VIP does not show cc1"
}

ha_again() {
	local node
	for node in "${NODES[@]}"; do
		binds "$node" "$(node_address "$node"),127.0.0.1" none
		node_exec "$node" mv /run/cmon.before /etc/default/cmon
	done
	make_leader cc1
	apply_at_once "$LAB_RUN/cluster.conf"
	page cc1 30
}

# Later files compare /etc with its state before the installation.
for node in "${NODES[@]}"; do node_exec "$node" cp -p /etc/default/cmon /run/cmon.before; done
t_run "CMON HA with a controller on loopback: status names the setting" ha_on_loopback
t_run "a pool on loopback: every node serves, with its own controller" pool_serves
t_run "a pool: the client's controller stops, and another node is shown" member_fails "fault refuse" "fault pool"
t_run "a pool: the client's controller hangs" member_fails "fault hang" "fault pool"
t_run "a pool: the client's web UI stops" member_fails "ui down" "ui up"
t_run "a pool: the active node stops, and the VIP moves" address_moves
t_run "a lone controller on loopback serves, is missed, and serves again" alone_serves
t_run "a lone controller: the active node stops, and the VIP moves" address_moves
t_run "CMON HA as before" ha_again
