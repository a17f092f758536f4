# shellcheck shell=bash
# A failure of ours does not take ClusterControl with it, and status names what users lose. See web-ui.sh.
# shellcheck source=common.sh
. "$LAB_DIR/cases/common.sh"

check_pid() { node_exec "$1" pgrep -ox cmonhachk; }
is_back() { wait_until 3 check_says "$1" 200 || wrong "the check of $1 is not back"; }

check_hangs() {
	node_exec cc2 kill -STOP "$(check_pid cc2)"
	is_back cc2
	shows cc2
}

xinetd_is_killed() {
	node_exec cc2 pkill "-$1" -x xinetd
	wait_until 2 not_answered cc2 || wrong "the check has outlived xinetd"
	is_back cc2
	shows cc2
	back_to_xinetd cc2
}
not_answered() { [ "$(check_answer "$1")" = 000 ]; }

# What was stopped on purpose stays so. Then the leader's own UI works, and no proxy uses it.
check_is_stopped() {
	stop_xinetd cc2
	shows cc2 "$(site_of cc2)"
	! within 8 check_says cc2 200 || wrong "the check was started again"
	await_plugin '^CMONHA CRITICAL.*cc2: '
}

# cc2 still believes that it leads, and has a virtual IP of its own on the client's side.
dead_check_and_partition() {
	local node shown
	for node in cc1 cc3; do node_exec "$node" systemctl stop cmonha-ui.target; done
	wait_until 5 holder_is_not cc1
	node_sim cc2 fault claim-leader >/dev/null
	"$LAB" partition 'cc2|cc1 cc3' >/dev/null
	shows cc2 "$(site_of cc2)"
	[ -z "$(data_from "$SITE")" ] || wrong "the virtual IP shows a deposed leader while its check is dead"
	node_exec cc2 systemctl start xinetd.service cmonha-ui-xinetd.service
	wait_until 5 prints '^X-Cmonha-Reason: no-quorum' cc2 curl -sI http://127.0.0.1:9201/ || wrong "the check of cc2 does not miss its majority"
	for shown in "$SITE" "$(site_of cc2)"; do
		[ -z "$(data_from "$shown")" ] || wrong "$shown overrides the check's 503"
	done
	node_sim cc2 fault none >/dev/null
	"$LAB" heal >/dev/null
	for node in cc1 cc3; do node_exec "$node" systemctl start cmonha-ui.target; done
	make_leader cc2
	all_well
}

cut_off_from_the_leader() {
	node_exec cc3 nft "add table inet test; add chain inet test out { type filter hook output priority 0; };
		add rule inet test out ip daddr $(node_address cc2) tcp dport 9501 meta skuid haproxy drop"
	await_plugin '^CMONHA WARNING.*cc3: the web UI does not reach the leader'
	node_exits 1 cc3 cmonha-ui status
	node_exec cc3 nft delete table inet test
	all_well
}

gets_no_users() { [ "$(check_answer "$1" /ui)" = 503 ]; }
leader_port_is_taken() {
	node_exec cc1 systemctl stop cmonha-ui-leader.service
	node_exec cc1 systemd-run -q --unit squatter --uid nobody python3 -m http.server --bind 127.0.0.1 10001
	await_plugin 'cc1: port 10001 is in use by'
	await_plugin 'cc1: cmonha-ui-leader.service is not running'
	wait_until 1 gets_no_users cc1 || wrong "users are still sent to cc1"
	node_exec cc1 sh -c 'systemctl stop squatter && systemctl start cmonha-ui-leader.service'
	all_well
}

one_forward_is_dead() {
	local node
	with_keys 'forward = 81:443, 8082:8081/tcp'
	shows cc2
	await_plugin '^CMONHA WARNING: cc2: users cannot be forwarded to this node: port 8081'
	node_exec cc2 systemd-run -q --unit other python3 -m http.server 8081
	for node in "${NODES[@]}"; do node_exec "$node" systemctl stop cmon-proxy; done
	wait_until 5 node_exec client curl -sf -m 2 "http://$LAB_VIP:8082/" || wrong "the dead web UIs have ended the other forward"
	for node in "${NODES[@]}"; do node_exec "$node" systemctl start cmon-proxy; done
	node_exec cc2 systemctl stop other
	with_keys
	all_well
}

leader_without_its_ui() {
	node_exec cc2 systemctl stop cmon-proxy
	await_plugin 'cc2: .*web interface does not'
	! within 4 prints '^leader: none' cc1 cmonha-ui status --cluster || wrong "a change of the leader is invented"
	shows cc2
	node_exec cc2 systemctl start cmon-proxy
	all_well
}

majority() {
	node_exec cc3 systemctl stop cmon
	await_plugin 'cc3: The controller refuses'
	node_exits 69 cc2 cmonha-ui drain
	said 'would lose the majority.*on cc3, run "systemctl start cmon" first'
	node_exits 0 cc3 cmonha-ui drain
	node_exec cc2 systemctl stop cmon
	await_plugin '^CMONHA CRITICAL.*the majority is lost, since cmon on cc2 is stopped, cmon on cc3 is stopped: on cc2, cc3, run "systemctl start cmon"'
	node_exec cc2 systemctl start cmon
	node_exec cc3 systemctl start cmon
	make_leader cc2
	all_well
}

# cc3 is still drained.
drained_node_reboots() {
	"$LAB" shutdown cc3 >/dev/null
	await_plugin '^CMONHA OK.*cc3: is drained, and does not answer'
	"$LAB" boot cc3 >/dev/null
	serves cc3
	node_exec cc3 cmonha-ui undrain >/dev/null
	all_well
}

# The node stays up, because its check does not notice.
connection_is_refused() {
	local active node
	active=$(holder)
	shows cc2
	node=$(node_exec client curl -sk -m 5 "$SITE/node.txt")
	node_exec "$active" nft "add table inet test; add chain inet test out { type filter hook output priority 0; };
		add rule inet test out ip daddr $(node_address "$node") tcp dport 443 meta skuid haproxy reject with tcp reset"
	data_from "$SITE" >/dev/null || true
	node_exec "$active" nft delete table inet test
	[ "$(data_from "$SITE")" = cc2 ] || wrong "the user has been moved from $node, and is logged out"
}

slow_reply() {
	shows cc2
	node_sim cc2 fault late-body >/dev/null
	[ "$(data_from "$SITE")" = cc2 ] || wrong "a body that is 1.5 s late is lost"
	node_sim cc2 fault none >/dev/null
}

pool() {
	local node
	for node in "${NODES[@]}"; do node_sim "$node" fault pool >/dev/null; done
	for node in "${NODES[@]}"; do
		shows "$node" "$(site_of "$node")"
		for _ in $(seq 12); do [ "$(data_from "$(site_of "$node")")" = "$node" ] || wrong "the web UI of $node has left its controller"; done
	done
	all_well
	for node in "${NODES[@]}"; do node_sim "$node" fault none >/dev/null; done
	make_leader cc2
	all_well
}

t_run "the leader's check hangs: it is back by itself" check_hangs
t_run "xinetd is killed on the leader: the check is back by itself" xinetd_is_killed KILL
t_run "xinetd is terminated behind systemd's back: the same" xinetd_is_killed TERM
t_run "the leader's check is stopped: its own web UI works" check_is_stopped
t_run "that and a partition: the virtual IP shows no deposed leader, and a 503 holds" dead_check_and_partition
t_run "a node is cut off from the leader's controller: status says so" cut_off_from_the_leader
t_run "another account takes the leader port: it is reported, and the node gets no users" leader_port_is_taken
t_run "one forward is dead: the other works, either way round" one_forward_is_dead
t_run "the leader's web UI stops: it is still the leader" leader_without_its_ui
t_run "drain spares the majority, and a lost one is called that" majority
t_run "a drained node reboots: no alert" drained_node_reboots
t_run "one connection to the user's web UI is refused: the user stays logged in" connection_is_refused
t_run "a reply whose body is late passes" slow_reply
t_run "a pool on network addresses: each web UI stays with its own controller" pool
