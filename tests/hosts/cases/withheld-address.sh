# shellcheck shell=sh
# The network keeps the other nodes from the virtual IP, or withholds it from ports. Each step takes about a minute.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"
# shellcheck source=../switch.sh
. "$repository/tests/hosts/switch.sh"

NODES_AT_VIP="ip saddr 10.0.0.101-10.0.0.103 ip daddr $VIP"
# stays MOVES: those remain the only moves for longer than a further one would take.
stays() {
	eventually "the virtual IP moves to: $1" has_moved "$1"
	sleep 35
	is "the virtual IP moves no further" has_moved "$1"
	for node in $NODES; do is "$node reports no flapping" reports "$node" 'all(.problems[]; .kind != "flapping")'; done
	forget_moves
}
# recover: lets the nodes forget their defects and pauses.
recover() {
	for node in $NODES; do exits 0 "$node" sh -c 'cmonha-ui undrain; systemctl restart cmonha-ui-watch'; done
	sleep 12
	forget_moves
}

has_filters || return 0
create_nodes
port_security
apply_all
record_moves
recover

label="no port may use the virtual IP"
withhold cc1 cc2 cc3
exits 0 cc1 cmonha-ui drain
eventually "cc2 says that the virtual IP is back" warns cc2 'has taken the virtual IP back'
exits 0 cc2 systemctl restart cmonha-ui-watch
stays 'cc2 cc3 cc2'
allow cc1 cc2 cc3
recover

label="the nodes are barred, and a user connects only at the moment of the takeover"
switch_drops "$NODES_AT_VIP"
# The former holder would answer the user for some seconds more.
exits 0 client ip neighbour replace "$VIP" lladdr 02:00:00:00:00:65 dev eth1
host exec cc1 ip -o monitor address | { grep -qm 1 "eth1 .* $VIP/" && sleep 0.1 && is_served >served; } &
sleep 1
exits 0 cc2 cmonha-ui drain
eventually "the user is served" test -s served
eventually "the holder warns" warns cc1 'unless users fail to connect'
exits 0 cc1 systemctl restart cmonha-ui-watch
stays cc1
exits 0 client ip neighbour delete "$VIP" dev eth1
switch_passes
recover

label="the port of a former holder has lost the virtual IP, and its watcher restarts"
withhold cc2
exits 0 cc1 cmonha-ui drain
eventually "cc2 takes the virtual IP" has_moved cc2
sleep 3
exits 0 cc2 systemctl restart cmonha-ui-watch
eventually "the virtual IP goes on to cc3" has_moved 'cc2 cc3'
is "that takes 30 s at most" test "$(held_for)" -le 30000
allow cc2
recover

label="all watchers have just started, and no proxy has probed another"
withhold cc1
for node in $NODES; do exits 0 "$node" systemctl stop cmonha-ui-watch; done
for node in $NODES; do exits 0 "$node" systemctl start cmonha-ui-watch; done
eventually "cc1 is a standby" reports cc1 '.watch == "current" and .vrrp.state == "backup"'
exits 0 cc3 cmonha-ui drain
eventually "the virtual IP goes on to cc2" has_moved 'cc1 cc2'
is "that takes 30 s at most" test "$(held_for)" -le 30000
allow cc1
recover

label="with preempt, the nodes are barred"
apply_all cluster.preempt=yes
exits 0 cc1 cmonha-ui drain
switch_drops "$NODES_AT_VIP"
sleep 12
forget_moves
exits 0 cc1 cmonha-ui undrain
stays 'cc1 cc2 cc1'
switch_passes

label="with yield_when_impaired = no"
apply_all cluster.yield_when_impaired=no
recover
withhold cc2
exits 0 cc1 cmonha-ui drain
stays cc2
is "the holder warns" warns cc2 'has arrived since it took'
