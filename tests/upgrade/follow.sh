# shellcheck shell=bash
# Web UIs that follow the leader, as no released version knows it: a downgrade gives them back their own controllers. Sourced
# by run; the nodes have web UI servers as ClusterControl 2.x has them (LAB_UI=ccmgr).

ABOUT[follow]="web UIs that follow the leader; and back"
PAGE=https://$LAB_VIP:81/node.txt

file_follow() { cluster_file | sed 's/^forward = .*/forward = 81:443/'; }
page_follow() { [ "$(node_exec client curl -sk -m 5 "$PAGE")" = cc1 ]; }

upgraded_follow() {
	old_serves follow "$1"
	# Each node has this page, and users may be on any: what counts is an answer.
	LEADER='cc[123]' under_load follow "$1" "$PAGE" follow_and_back "$1"
}

follow_and_back() {
	local node
	step follow "$NEW"
	for node in "${NODES[@]}"; do
		node_exec "$node" sed -i '/^forward = /a follow = yes' /etc/cmonha-ui/cluster.conf
		applied "$node" || wrong "$node: $(tail -n 5 "$LAB_RUN/$node.out")"
	done
	for node in "${NODES[@]}"; do
		wait_until 10 shows "$node" cc1 || wrong "$node: the web UI does not follow the leader, but uses $(ui_controller "$node")"
	done
	for node in "${NODES[@]}"; do
		mark "$node" "$1"
		get "$node" "$1"
		uses_its_own "$node" "$1"
	done
	FROM=$1
	# Nothing turns them round again.
	for node in "${NODES[@]}"; do uses_its_own "$node" "$1"; done
	# The old version does not know the key; with the file as it knows it all is as before.
	on_all configure
	on_all serves
	step follow "$NEW"
	for node in "${NODES[@]}"; do uses_its_own "$node" "$NEW"; done
}

# The controller of the file, and the one that answers who logs in.
uses_its_own() {
	local who=followers
	[ "$1" != cc1 ] || who=cc1
	[ "$(ui_controller "$1")" = 127.0.0.1:9501 ] || wrong "$1, version $2: the web UI has the controller $(ui_controller "$1")"
	wait_until 10 shows "$1" "$who" || wrong "$1, version $2: not the own controller answers, but: $(data_of "$1")"
}
ui_controller() { node_exec "$1" sed -n 's/^ *url: *//p' /usr/share/ccmgr/ccmgr.yaml; }

# shows NODE WHO: whose data its web UI has. A controller that does not lead shows none.
shows() {
	case $2 in
	followers) data_of "$1" | grep -q '"request_status": "Redirect"' ;;
	*)         data_of "$1" | grep -q "\"answered_by\": \"$2\"" ;;
	esac
}
data_of() {
	local ui cookie
	ui=https://$(node_address "$1")
	cookie=$(node_exec client curl -sk -m 10 -o /dev/null -D - "$ui/proxy/auth/login" -d '{"username": "dba", "password": "secret"}' |
		sed -n 's/^Set-Cookie: \([^;]*\).*/\1/pI')
	node_exec client curl -sk -m 10 --compressed -b "$cookie" "$ui/single/v2/clusters" -d '{"operation": "getAllClusterInfo"}'
}
