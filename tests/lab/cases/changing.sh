# shellcheck shell=bash
# How cases change the cluster file node by node, and watch the virtual IP meanwhile.
# shellcheck source=common.sh
. "$LAB_DIR/cases/common.sh"

SECOND_VIP=$LAB_NET.201
VIP6=$LAB_NET6:200

# Edits of the cluster file, for sed.
with() { printf '/^vip/a %s\n' "$@"; }
without() { printf '/^\\[node %s]/,+1d\n' "$1"; }

write_edited() { cluster_file | sed "$1" >"$LAB_RUN/edited.conf"; }
# A node that the file leaves out is removed.
adopt_edited() {
	local command=apply
	grep -q "node $1" "$LAB_RUN/edited.conf" || command=remove
	apply_on "$1" "$LAB_RUN/edited.conf" "$command" >"$LAB_RUN/applied.$1" 2>&1 || wrong "$1: $(cat "$LAB_RUN/applied.$1")"
}

# edit_on EDIT NODE...: one after the other, the nodes get the usual file with this edit.
edit_on() {
	local node
	write_edited "$1"
	for node in "${@:2}"; do adopt_edited "$node"; done
}

# begin_with EDIT [ADDRESS]: all have that file, cc1 is the active node, and cc2 leads.
begin_with() {
	local node
	make_leader cc2
	write_edited "$1"
	on_all adopt_edited
	nothing_is_kept # the clean-up ends with an apply, which would start what is stopped meanwhile
	if ! held_by cc1 "${2:-}"; then
		for node in cc2 cc3; do node_exec "$node" systemctl stop cmonha-ui-keepalived; done
		wait_until 5 held_by cc1 "${2:-}" || wrong "cc1 does not become active"
		for node in cc2 cc3; do node_exec "$node" systemctl start cmonha-ui-keepalived; done
	fi
	all_serve
}
held_by() { [ "$(vip_holders "${2:-}")" = "$1" ]; }
all_serve() {
	local node
	nothing_is_kept
	for node in "${NODES[@]}"; do ! grep -q "node $node" "$LAB_RUN/edited.conf" || serves "$node" 5; done
}

# watched COMMAND...: no virtual IP has two holders in two samples in a row. Prints what a client has lost meanwhile.
watched() {
	local counter samples most status
	"$LAB_DIR/count-holders" "$LAB_VIP,$SECOND_VIP,$VIP6" "${NODES[@]/#/$LAB_NS}" >"$LAB_RUN/holders" &
	counter=$!
	polled "--interval 50 ${URL:+--url $URL}" "$@" &
	wait $! && status=0 || status=$?
	kill -TERM "$counter"
	wait "$counter"
	read -r samples most <"$LAB_RUN/holders"
	printf '      %s samples, %s in a row with two holders; %s of %s requests lost\n' "$samples" "$most" "$(lost)" "$(wc -l <"$LAB_RUN/history")"
	[ "$status" = 0 ] && [ "$samples" -gt 0 ] && [ "$most" -lt 2 ]
}
lost() { grep -cv status=200 "$LAB_RUN/history" || true; }

# await_finding NODE KIND TEXT: the /status of NODE has a finding of this kind that contains TEXT.
await_finding() { wait_until 5 has_finding "$@" || wrong "$1 does not report $2, $3: $(node_exec "$1" cmonha-ui status)"; }
has_finding() {
	node_exec "$1" curl -s -m 3 http://127.0.0.1:9201/status | /usr/bin/python3 -I -c 'import json, sys
sys.exit(not any(p["kind"] == sys.argv[1] and sys.argv[2] in p["text"] for p in json.load(sys.stdin)["problems"]))' "$2" "$3"
}

state_is() { prints "vrrp_state=\"$2\"} 1" "$1" curl -s -m 3 http://127.0.0.1:9201/metrics; }
has_state() { wait_until 5 state_is "$@" || wrong "keepalived of $1 is not $2"; }
all_stand_by() {
	local node
	for node in "${NODES[@]}"; do has_state "$node" '(master|backup)'; done
	wait_until 5 one_holder
}
