# shellcheck shell=bash
# Gone without a trace.
# shellcheck source=common.sh
. "$LAB_DIR/cases/common.sh"

# A firewall that includes our table must also load without it.
firewall_loads() {
	{ echo 'flush ruleset' && include_line; } | node_exec "$1" nft -f - || wrong "the manual's line keeps the firewall of $1 from loading"
	! node_exec "$1" nft list tables | grep cmonha_ui || wrong "the table has returned"
}

removed_and_back() {
	make_leader cc2 # a leader without its check is no leader to anybody
	page cc2
	node_exec cc1 cmonha-ui remove
	node_exec cc1 grep -q '^cmonhachk' /etc/services || wrong "the line is gone, although a firewall may name the port"
	node_exec cc1 test -e /etc/cmonha-ui/cluster.conf || wrong "the cluster file is gone"
	wait_until 3 port_is_free cc1 9201 || wrong "9201 is still open"
	firewall_loads cc1
	page_of_leader || wrong "the other nodes do not serve"
	node_exec cc1 cmonha-ui apply
	node_exec cc1 cmonha-ui status
}
port_is_free() { ! node_exec "$1" ss -Htln "sport = :$2" | grep -q .; }

# On all nodes at once, so that none can give the history back to the others.
package_removed_and_back() {
	local node passwords
	node_exits 0 cc3 sh -ec 'cmonha-ui drain --force --reason before-the-removal; cmonha-ui undrain'
	passwords=$(node_exec cc1 cat /etc/cmonha-ui/stats.passwords)
	name_in_firewall cc1
	for node in "${NODES[@]}"; do node_exits 0 "$node" env DEBIAN_FRONTEND=noninteractive apt-get remove -y -q cmonha-ui; done
	has_kept_names cc1
	firewall_loads cc1
	for node in "${NODES[@]}"; do node_exits 0 "$node" env DEBIAN_FRONTEND=noninteractive apt-get install -y -q cmonha-ui; done
	wait_until 30 prints before-the-removal cc1 cmonha-ui history || wrong "the history is lost"
	[ "$(node_exec cc1 cat /etc/cmonha-ui/stats.passwords)" = "$passwords" ] || wrong "the passwords are lost"
	page_of_leader 30 || wrong "the nodes do not serve again"
}

# Somebody adds a line behind ours: it must survive.
purged() {
	local node=$1
	node_exec "$node" sh -c 'echo "mine 12345/tcp" >>/etc/services'
	node_exec "$node" apt-get purge -y -q cmonha-ui >"$LAB_RUN/purge.log" 2>&1 || wrong "$(tail -n 5 "$LAB_RUN/purge.log")"
	node_exec "$node" tail -n 1 /etc/services | grep -qx 'mine 12345/tcp' || wrong "another's line in /etc/services is gone"
	node_exec "$node" sed -i "\$d" /etc/services
	diff "$LAB_RUN/before.$node" <(snapshot "$node") || wrong "the purge left or changed something"
	firewall_loads "$node"
	node_exec "$node" getent passwd cmonha-ui && wrong "the user is still there"
	node_exec "$node" ss -Htln | grep -qE ':(81|9201|9600) ' && wrong "a port is open"
	node_exec "$node" systemctl list-units --all --no-legend 'cmonha-ui*' | grep . && wrong "a unit is left"
	vip_holders | grep -qx "$node" && wrong "the VIP is still there"
	return 0
}

t_run "remove, and apply again" removed_and_back
t_run "apt remove keeps the history, the passwords, and the names that firewall rules use" package_removed_and_back
for node in "${NODES[@]}"; do t_run "purge on $node: every file as before" purged "$node"; done
