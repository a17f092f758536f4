# shellcheck shell=bash
# What several parts need. Sourced by cases/*.sh.

NODES=(cc1 cc2 cc3)

cluster_file() {
	local node
	printf '[cluster]\nvip = %s/24\n\n[ui]\nforward = 81:80\n' "$LAB_VIP"
	for node in "${NODES[@]}"; do printf '\n[node %s]\naddress = %s\n' "$node" "$(node_address "$node")"; done
}

# check_answer NODE [PATH]: the status code that NODE's check gives to another node, which is allowed to ask.
check_answer() {
	local client=cc1
	[ "$1" != cc1 ] || client=cc2
	node_exec "$client" curl -s -m 3 -o /dev/null -w '%{http_code}' "http://$(node_address "$1"):9201${2:-/}"
}

check_says() { [ "$(check_answer "$1")" = "$2" ]; }

# check_reason NODE: the reason in machine words.
check_reason() {
	local client=cc1
	[ "$1" != cc1 ] || client=cc2
	node_exec "$client" curl -s -m 3 -o /dev/null -D - "http://$(node_address "$1"):9201/" |
		sed -n 's/\r$//; s/^X-Cmonha-Reason: //p'
}

reason_is() { [ "$(check_reason "$1")" = "$2" ]; }

# check_unit NODE: what serves the check there.
check_unit() {
	if node_exec "$1" test -e /etc/xinetd.d/cmonhachk; then echo xinetd.service; else echo cmonha-ui-check.service; fi
}

leader() {
	local node
	for node in "${NODES[@]}"; do
		if node_on "$node" && node_sim "$node" status | grep -q '"role": "leader"'; then echo "$node"; fi
	done
}

# For the time after a partition or a boot, when the controllers may still be electing.
settled_leader() {
	wait_until 10 has_one_leader || wrong "these controllers lead: $(leader | xargs)" >&2
	echo "${BASH_REMATCH[0]}"
}
has_one_leader() { [[ $(leader) =~ ^cc[0-9]+$ ]]; }

# Another node than the one named.
other() { printf "%s\n" "${NODES[@]}" | grep -vx "$1" | head -n 1; }

holder() { vip_holders | head -n 1; }
one_holder() { [ "$(vip_holders | wc -l)" = 1 ]; }
# By one look: between two, the node may have resigned and no other have followed yet.
holder_is_not() { [[ $(vip_holders) =~ ^cc[0-9]+$ && ${BASH_REMATCH[0]} != "$1" ]]; }

# page NODE [SECONDS]: the VIP comes to show the page of NODE as the leader. SECONDS are those of wait_until.
page() { page_of_leader "${2:-15}" "node=$1"; }
page_of_leader() { probe until role=leader "${@:2}" --limit $((${1:-15} * LAB_PATIENCE)) --try-limit "$LAB_PATIENCE" >/dev/null; }

# status_has NODE FILTER: its /status satisfies this condition of jq.
status_has() { node_exec "$1" curl -s -m 30 http://127.0.0.1:9201/status | jq -e -n "input | $2" >/dev/null; }

# A node that just booted may not get its votes at the first try.
make_leader() { wait_until 10 leads_now "$1"; }
leads_now() { is_leader "$1" || { node_sim "$1" lead >/dev/null 2>&1 && is_leader "$1"; }; }
is_leader() { [ "$(leader)" = "$1" ]; }

# serves NODE [SECONDS]: its status reports no problem, within the limit (no measure, just patience).
serves() { wait_until "${2:-20}" node_exec "$1" cmonha-ui status || wrong "$1 does not serve: $(node_exec "$1" cmonha-ui status 2>&1)"; }

# polled "OPTION..." COMMAND...: a client polls the VIP meanwhile, or what `probe` is told; its tries are in $LAB_RUN/history. No
# function in the background: the PID is the client's own.
polled() {
	local client
	: >"$LAB_RUN/history"
	# shellcheck disable=SC2086 # words
	nsenter --net="/run/netns/${LAB_NS}client" -- "$LAB_DIR/probe" follow --all --seconds 300 $1 >"$LAB_RUN/history" &
	client=$!
	# shellcheck disable=SC2064 # the local variable is gone by then
	trap "kill -TERM $client 2>/dev/null || true" EXIT
	wait_until 10 test -s "$LAB_RUN/history" || wrong "the client does not start"
	"${@:2}"
	kill -TERM "$client" || wrong "the client ended before it was to"
	wait "$client" || true
	trap - EXIT
}

# every_try COMMAND...: the client meets the leader's page at each try.
every_try() {
	polled "" "$@"
	[ -s "$LAB_RUN/history" ] || wrong "nothing was polled"
	! grep -q 'role=follower' "$LAB_RUN/history" || wrong "a follower was shown"
	! grep -qv 'status=200' "$LAB_RUN/history" || wrong "not every try was answered: $(grep -v 'status=200' "$LAB_RUN/history" | head -n 3)"
}

apply_on() { "$LAB" copy "$2" "$1:/etc/cmonha-ui/cluster.conf" && node_exec "$1" cmonha-ui "${3:-apply}"; }

# apply_in_passing NODE FILE: while the nodes' files differ, nobody may be served. The apply then fails, but keeps its files.
apply_in_passing() {
	local status=0
	apply_on "$1" "$2" || status=$?
	[ $status != 69 ] || ! node_exec "$1" cmonha-ui diff >/dev/null || status=0
	return $status
}

# apply_everywhere FILE: this cluster file on each node.
apply_everywhere() {
	local node
	for node in "${NODES[@]}"; do apply_in_passing "$node" "$1"; done
}

# apply_at_once FILE: the same on all nodes together, which is quicker where the way there is not what is tested.
apply_at_once() { on_all apply_in_passing "$1"; }

# binds NODE ADDRESSES FAULT: its controller starts again, on these addresses. By default CMON has 127.0.0.1 alone.
binds() {
	node_exec "$1" sed -i "s/^RPC_BIND_ADDRESSES=.*/RPC_BIND_ADDRESSES=$2/" /etc/default/cmon
	node_exec "$1" systemctl restart cmon.service
	node_sim "$1" fault "$3" >/dev/null
}

unit_pids() {
	local group
	group=$(node_exec "$1" systemctl show -p ControlGroup --value "$2")
	node_exec "$1" cat "/sys/fs/cgroup$group/cgroup.procs"
}

# kill_unit NODE UNIT SIGNAL: every process of the unit, by pid. A short-lived child may have ended meanwhile.
kill_unit() {
	local pids
	pids=$(unit_pids "$1" "$2")
	# shellcheck disable=SC2086 # a list
	[ -n "$pids" ] && { node_exec "$1" kill "-$3" $pids || true; }
}

# What a package could have touched: names, modes, owners and contents below /etc, and the boot links. Backup copies
# that passwd tools leave and the cache of the dynamic linker are not contents of anybody.
snapshot() {
	# shellcheck disable=SC2016 # for the inner shell
	node_exec "$1" sh -c 'cd / && find etc usr/lib/systemd lib/systemd usr/share/cmonha-ui var/lib/cmonha-ui run/cmonha-ui \
		-not -name "passwd-" -not -name "group-" -not -name "shadow-" -not -name "gshadow-" -not -name "sub?id-" \
		-not -name ld.so.cache -not -name .updated -not -name machine-id \
		-printf "%p %m %u %g %y %l\n" -type f -exec md5sum {} + 2>/dev/null | sort'
}

# For nodes with an earlier file: once all have the same, each finds that out and makes its files again.
nothing_is_kept() {
	local node
	for node in "${NODES[@]}"; do
		wait_until 15 node_exec "$node" test ! -e /var/lib/cmonha-ui/former.conf -a ! -e /etc/cmonha-ui/generations/previous ||
			wrong "$node keeps: $(node_exec "$node" cat /var/lib/cmonha-ui/former.conf)"
	done
}

# unit_logged NODE UNIT TEXT: searches by the name under which the unit logs. journald looks up a line's unit only when it reads
# the line, so "journalctl -u" can miss the last lines of a process that has ended by then.
unit_logged() { "$LAB" logs "$1" -q -t "${2%.service}" | grep -qF -- "$3"; }

socket_serves() { node_exec "$1" systemctl is-active --quiet cmonha-ui-check.socket; }
back_to_xinetd() { node_exec "$1" sh -c 'rm -f /var/lib/cmonha-ui/xinetd-stopped && cmonha-ui apply' >/dev/null; }

# stop_xinetd NODE: and nothing takes its place, as with server = xinetd.
stop_xinetd() { node_exec "$1" sh -ec 'systemctl stop cmonha-ui-xinetd.service; systemctl stop xinetd.service'; }

# knocked COMMAND...: sets TRIES, LOST, LATE and FAILED, of new connections to the VIP (or KNOCK) meanwhile; see ../knock.
knocked() {
	rm -f "$LAB_RUN/knocks"
	# shellcheck disable=SC2094 # the command waits for the first line of knock
	{ wait_until 5 test -s "$LAB_RUN/knocks"; "$@" >&2; } | node_exec client "$LAB_DIR/knock" "${KNOCK:-$LAB_VIP}" 443 >"$LAB_RUN/knocks"
	[ "${PIPESTATUS[0]}" = 0 ] || wrong "$*: failed"
	# shellcheck disable=SC2034 # for the cases
	read -r TRIES LOST LATE FAILED < <(tail -n 1 "$LAB_RUN/knocks")
	printf '      %s of %s new connections lost\n' "$LOST" "$TRIES"
}
without_lost_packet() {
	knocked "$@"
	[ "$TRIES" -gt 0 ] && [ "$LOST" = 0 ]
}

# node_exits STATUS NODE COMMAND...: and `said PATTERN...` looks into what it has printed.
node_exits() {
	local status=0
	node_exec "${@:2}" >"$LAB_RUN/said" 2>&1 || status=$?
	[ "$status" = "$1" ] || wrong "${*:2}: exit status $status, not $1: $(cat "$LAB_RUN/said")"
}
quietly() { "$@" >"$LAB_RUN/said" 2>&1 || wrong "$*: $(tail -n 20 "$LAB_RUN/said")"; }
said() {
	local pattern
	for pattern; do grep -qE -- "$pattern" "$LAB_RUN/said" || wrong "no \"$pattern\" in: $(cat "$LAB_RUN/said")"; done
}
prints() { node_exec "${@:2}" 2>&1 | grep -qE -- "$1"; }

# include_line: the manual's line for a firewall that flushes the ruleset.
include_line() { example_in conf/man/cmonha-ui-network.7.md '' 'include "'; }

# One self-signed certificate on all nodes, for the line $CERTIFICATE in [ui].
# shellcheck disable=SC2034 # for the other cases
CERTIFICATE='certificate = /etc/cmonha-ui/certificate.pem'
make_certificate() {
	local node
	node_exec cc1 cmonha-ui certificate --force >/dev/null
	for node in cc2 cc3; do
		node_exec cc1 cat /etc/cmonha-ui/certificate.pem | node_exec "$node" sh -c 'umask 077; cat >/etc/cmonha-ui/certificate.pem'
	done
}

# name_in_firewall NODE: the files of the site's firewalls use names that the package defines.
name_in_firewall() {
	node_exec "$1" sh -ec 'mkdir -p /etc/firewalld/zones
		echo "<zone><service name=\"cmonha-ui-admins\"/></zone>" >/etc/firewalld/zones/site.xml
		echo "table inet site { chain in { tcp dport cmonhachk accept; }; }" >/etc/nftables.site'
}
# has_kept_names NODE: after a removal these names are still defined. The node then loses them and the rules.
has_kept_names() {
	node_exits 0 "$1" sh -ec 'nft --check -f /etc/nftables.site; cd /etc/firewalld
		rm services/cmonha-ui-admins.xml zones/site.xml /etc/nftables.site; sed -i /^cmonhachk/d /etc/services
		rmdir --ignore-fail-on-non-empty services zones /etc/firewalld'
}
