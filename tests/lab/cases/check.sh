# shellcheck shell=bash
# The check on a real node, under xinetd. The unit tests of cmonhachk have its verdicts and its handling of bad clients.
# shellcheck source=common.sh
. "$LAB_DIR/cases/common.sh"

# The verdict reaches HAProxy and the user's page.
cmon_hangs() {
	local got='' node
	node=$(leader)
	node_sim "$node" fault hang >/dev/null
	wait_until 13 reason_is "$node" time-out || got=$(check_reason "$node")
	if [ -n "$got" ]; then
		node_sim "$node" fault none >/dev/null
		wrong "the reason is $got, not time-out"
	fi
	check_says "$node" 503 || wrong "it answers $(check_answer "$node")"
	probe until status=503 --limit 15 >/dev/null || wrong "the VIP shows no \"no leader\" page"
	node_sim "$node" fault none >/dev/null
	page "$node" || wrong "the leader's page does not come back"
}

xinetd_restarts() {
	local node
	node=$(leader)
	page "$node"
	every_try node_exec "$node" sh -ec 'systemctl restart xinetd.service; systemctl restart xinetd.service'
	socket_serves "$node" || wrong "systemd's socket has not taken over"
	serves "$node"
	node_exec "$node" cmonha-ui diff || wrong "the next apply would close the port"
	back_to_xinetd "$node"
	! socket_serves "$node" || wrong "apply does not select xinetd again"
	wait_until 5 check_says "$node" 200 || wrong "it answers $(check_answer "$node")"
	page "$node"
}

# A stopped xinetd must not leave a check behind that keeps the port.
xinetd_stops() {
	local node
	node=$(leader)
	check_says "$node" 200
	stop_xinetd "$node"
	wait_until 5 port_is_free "$node" 9201 || wrong "something still listens on 9201"
	node_exec "$node" systemctl start xinetd.service
	wait_until 5 check_says "$node" 200 || wrong "it does not come back"
	page "$node"
}
port_is_free() { ! node_exec "$1" ss -Htln "sport = :$2" | grep -q .; }

no_privileges() {
	local pid
	check_says cc1 200 || true
	pid=$(node_exec cc1 pidof -s cmonhachk) || wrong "no resident cmonhachk"
	node_exec cc1 grep -qE '^Uid:[[:space:]]+([1-9][0-9]*)[[:space:]]+\1[[:space:]]+\1' "/proc/$pid/status" || wrong "it runs as root"
	node_exec cc1 grep -qE '^Cap(Prm|Eff|Amb):[[:space:]]+[0-9a-f]*[1-9a-f]' "/proc/$pid/status" && wrong "it has capabilities"
	return 0
}

# What each node reports is as documented, and as it is.
status_is_valid() {
	local node
	for node in "${NODES[@]}"; do
		node_exec "$node" curl -s -m 3 "http://$(node_address "$node"):9201/status" >"$LAB_RUN/status.json"
		"$LAB_DIR/../validate" "$LAB_DIR/../../conf/status.schema.json" "$LAB_RUN/status.json" || wrong "$node: $(cat "$LAB_RUN/status.json")"
		[ "$(jq -r .role "$LAB_RUN/status.json")" = "$(is_leader "$node" && echo leader || echo follower)" ] || wrong "role of $node"
		[ "$(jq -r '.vips[0].here' "$LAB_RUN/status.json")" = "$(holder | grep -qx "$node" && echo true || echo false)" ] || wrong "VIP of $node"
		[ "$(jq -c '[.units[] | .running and .enabled]' "$LAB_RUN/status.json")" = "[true,true,true]" ] || wrong "units of $node"
		[ "$(jq -r '[.watch, .vrrp.state] | join(" ")' "$LAB_RUN/status.json")" = "current $(holder | grep -qx "$node" && echo master || echo backup)" ] || wrong "VRRP of $node"
	[ "$(jq -r '[.haproxy.servers[] | select(.state == "up") | .name] | join(" ")' "$LAB_RUN/status.json")" = "$(leader)" ] || wrong "servers of $node"
	[ "$(jq -c '[.edited, .problems]' "$LAB_RUN/status.json")" = "[false,[]]" ] || wrong "problems of $node"
	done
}

# A stopped unit and an edit show within two seconds, and are gone when they are.
status_has_problems() {
	node_exec cc3 systemctl stop cmonha-ui-keepalived.service
	node_exec cc3 sh -c 'echo "# edited" >>/etc/cmonha-ui/cluster.conf'
	wait_until 3 problem_kinds_are cc3 not-applied,unit || wrong "with both: $(problem_kinds cc3)"
	node_exec cc3 sed -i '$d' /etc/cmonha-ui/cluster.conf
	node_exec cc3 systemctl start cmonha-ui-keepalived.service
	wait_until 3 problem_kinds_are cc3 '' || wrong "afterwards: $(problem_kinds cc3)"
}

# Of the file system of /run, which is a tmpfs.
no_space_is_reported() {
	local size
	size=$(node_exec cc3 findmnt -no OPTIONS /run | grep -o 'size=[^,]*')
	# shellcheck disable=SC2016 # of the node's shell
	node_exec cc3 sh -c 'mount -o remount,size=$(($(df -k --output=used /run | tail -n 1) + 500))k /run'
	wait_until 3 problem_kinds_are cc3 full || wrong "without space: $(problem_kinds cc3)"
	node_exec cc3 cmonha-ui status | grep -q 'problem: there is less than [0-9]* MB of space for /run/cmonha-ui: delete files' || wrong "status does not say it"
	node_exec cc3 mount -o "remount,$size" /run
	wait_until 3 problem_kinds_are cc3 '' || wrong "afterwards: $(problem_kinds cc3)"
}
problem_kinds() { node_exec "$1" curl -s -m 3 "http://127.0.0.1:9201/status" | jq -r '[.problems[].kind] | sort | join(",")'; }
problem_kinds_are() { [ "$(problem_kinds "$1")" = "$2" ]; }

t_run "/status of each node is as its schema says, and true" status_is_valid
t_run "/status reports a stopped unit and an edit" status_has_problems
t_run "/status and cmonha-ui status report a full file system" no_space_is_reported
t_run "cmon hangs: time-out, the page says no leader" cmon_hangs
t_run "xinetd restarts: the check answers again" xinetd_restarts
t_run "xinetd stops: the port is free" xinetd_stops
t_run "the check runs without rights" no_privileges
