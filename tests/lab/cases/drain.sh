# shellcheck shell=bash
# Planned work: drain and undrain, and every other orderly stop.
# shellcheck source=changing.sh
. "$LAB_DIR/cases/changing.sh"

lo_is_clear() { [ -z "$(ip -n "$LAB_NS$1" -o address show dev lo to "$LAB_VIP")" ]; }

gives_it_away() {
	local session
	begin_with ''
	make_leader cc1
	page cc1
	nsenter --net="/run/netns/${LAB_NS}client" -- curl -sk -m 60 "https://$LAB_VIP/stream" >/dev/null &
	session=$!
	wait_until 5 prints 'sessions\{.*"cc1"} [1-9]' cc1 curl -s http://127.0.0.1:9201/metrics
	without_lost_packet node_exits 0 cc1 env SUDO_USER=alice cmonha-ui drain --for 2h --reason 'new <kernel>'
	kill "$session" 2>/dev/null || true
	said '^cc1 is drained by alice until .* UTC: new <kernel>$' '^the virtual IP is on cc[23]$' '(connections?|last minute): these users will have to log in again' \
		'the controller of cc1 leads.* 5 to 7.5 s'
	! within 7 prints 'has the virtual IP|may not hold|FAULT' cc3 cmonha-ui status --cluster || wrong "it is reported as a problem"
	wait_until 3 lo_is_clear cc1 || wrong "the address stays on lo"
}

is_seen() {
	node_exits 0 cc1 cmonha-ui status
	said '^  drained     by alice until .*: new <kernel>$'
	node_exits 0 cc2 cmonha-ui status --cluster
	said '^drained: cc1 by alice until'
	node_exits 0 cc2 cmonha-ui status --cluster --monitoring
	wait_until 3 prints 'cc1 is</dt><dd>drained<small>by alice until .*new &lt;kernel&gt;' cc2 curl -s http://127.0.0.1:9201/overview
	node_exits 0 cc1 curl -s http://127.0.0.1:9201/metrics
	said '^cmonha_drained 1' '^cmonha_drain_info\{author="alice",reason="new <kernel>"} 1' '^cmonha_drain_end_timestamp_seconds [0-9]{10}\.'
	node_exits 0 cc1 curl -s http://127.0.0.1:9201/status
	"$LAB_DIR/../validate" "$LAB_DIR/../../conf/status.schema.json" "$LAB_RUN/said"
}

# With preempt and the highest priority the drained node would take the address at once.
outlasts() {
	make_leader cc2
	edit_on "$(with 'preempt = yes')" cc1
	node_exits 0 cc1 env DEBIAN_FRONTEND=noninteractive apt-get -y -q install --reinstall cmonha-ui
	"$LAB" shutdown cc1 >/dev/null
	"$LAB" boot cc1
	serves cc1
	! within 4 held_by cc1 || wrong "it has taken the address back"
	node_exits 0 cc1 cmonha-ui undrain
	wait_until 5 held_by cc1 || wrong "it stays out after undrain"
	edit_on '' cc1
}

spares_the_last() {
	all_stand_by
	node_exits 0 cc2 cmonha-ui drain
	node_exec cc3 systemctl stop cmonha-ui-keepalived
	has_state cc3 stopped
	node_exits 69 cc1 cmonha-ui drain
	said 'no other proxy is healthy.*--force'
	held_by cc1
	node_exits 0 cc1 cmonha-ui drain --force
	held_by ''
	node_exits 0 cc1 cmonha-ui drain --force --for 2s
	wait_until 8 held_by cc1 || wrong "the drain does not end by itself"
	node_exec cc3 systemctl start cmonha-ui-keepalived
	node_exits 0 cc2 sh -ec 'cmonha-ui remove; test ! -e /var/lib/cmonha-ui/drain; cmonha-ui apply'
}

# moves COMMAND...: runs the command on the active node, which must give up the virtual IP without losing a packet.
moves() {
	local from
	all_stand_by
	from=$(holder)
	without_lost_packet leaves "$from" node_exec "$from" "$@"
	node_exec "$from" systemctl start cmonha-ui.target
}
leaves() {
	"${@:2}"
	wait_until 5 holder_is_not "$1" || wrong "the VIP is on: $(vip_holders | xargs)"
	! node_on "$1" || wait_until 3 lo_is_clear "$1" || wrong "the address stays on lo"
}

reboots() {
	local from
	all_stand_by
	from=$(holder)
	without_lost_packet leaves "$from" "$LAB" shutdown "$from"
	"$LAB" boot "$from"
	serves "$from"
	! socket_serves "$from" || wrong "the shutdown has taken the check from xinetd"
}

# This shows what the cases above would see without the handover. The gap is still shorter than a client's first
# retransmission.
crash_is_no_move() {
	all_stand_by
	knocked leaves "$(holder)" kill_unit "$(holder)" cmonha-ui-keepalived.service TERM
	[ "$LOST" -gt 0 ] && [ "$LATE" = 0 ]
}

applies() {
	all_stand_by
	without_lost_packet edit_on "$(with 'virtual_router_id = 77')" "$(holder)"
	begin_with ''
}

# unrouted_beside NODE: prints how many IPv6 packets the other nodes have dropped as not meant for them.
unrouted_beside() {
	local node
	for node in "${NODES[@]}"; do [ "$node" = "$1" ] || node_exec "$node" cat /proc/net/snmp6; done |
		awk '/^Ip6In(NoRoutes|AddrErrors)/ { sum += $2 } END { print sum }'
}

# keepalived announces an IPv6 address at once, but a busy kernel accepts packets for it a moment later. No handover can prevent
# those drops, which the successor counts.
by_ipv6() {
	local from before
	begin_with "s|^vip.*|&, $VIP6/64|"
	probe until role=leader --url "https://[$VIP6]/" --limit 30 >/dev/null
	all_stand_by
	from=$(holder)
	before=$(unrouted_beside "$from")
	KNOCK=$VIP6 knocked leaves "$from" node_exec "$from" cmonha-ui drain --for 5s
	((TRIES > 0 && LATE == 0 && LOST <= $(unrouted_beside "$from") - before)) || wrong "the handover has lost connections"
	begin_with ''
}

# can_drop_sockets: the kernel lets ss delete a connection in TIME-WAIT, which one over the client's loopback shows.
can_drop_sockets() {
	node_exec client /usr/bin/python3 -IS -c '
import socket
listener = socket.create_server(("127.0.0.1", 20000))
with socket.create_connection(listener.getsockname()):
    listener.accept()[0].close()'
	[ -n "$(node_exec client ss -HKt state time-wait sport = :20000)" ]
}

# client_is WORD: the client of `returns_soon` has ended its next step with this result.
client_is() {
	local word
	read -r word <&"$steps" || wrong "the client has ended"
	[ "$word" = "$1" ] || wrong "the client's connection is $word, not $1"
}

# returns_soon ADDRESS PORT: the address goes from cc1 to cc2 and back, and the client connects to both from that port.
returns_soon() {
	local steps go
	coproc node_exec client "$LAB_DIR/reused-port" "$@"
	exec {steps}<&"${COPROC[0]}" {go}>&"${COPROC[1]}"
	client_is closed
	wait_until 3 prints ":$2" cc1 ss -Htn state time-wait || wrong "cc1 does not keep the connection"
	node_exits 0 cc1 cmonha-ui drain --force
	node_exits 0 cc1 cmonha-ui undrain
	echo >&"$go"
	client_is connected
	has_state cc1 backup
	node_exits 0 cc2 cmonha-ui drain --force
	node_exits 0 cc2 cmonha-ui undrain
	held_by cc1
	echo >&"$go"
	client_is reset
	node_exits 0 cc2 systemctl start cmonha-ui-inspect.service
	prints ":$2" cc2 ss -Htn state established || wrong "the inspection has deleted a connection that was open"
	has_state cc2 backup
}

# With an IPv6 address HAProxy listens on one socket for both families, so the IPv4 connection has a mapped address.
resets_reused_port() {
	can_drop_sockets || cannot "this kernel cannot delete a connection in TIME-WAIT"
	begin_with "s|^vip.*|&, $VIP6/64|"
	probe until role=leader --url "https://[$VIP6]/" --limit 30 >/dev/null
	node_exits 0 cc3 cmonha-ui drain --force
	returns_soon "$LAB_VIP" 20001
	returns_soon "$VIP6" 20002
	node_exits 0 cc3 cmonha-ui undrain
	begin_with ''
}

# hosts/own-connections has the details, but starts the inspection by hand.
ends_own_connection() {
	local from program
	can_drop_sockets || cannot "this kernel cannot delete a connection"
	from=$(holder)
	node_exec "$from" sh -c 'systemd-run -q -u idle -p Type=exec python3 -m http.server 7000'
	wait_until 5 prints :7000 "$from" ss -Hltn || wrong "the server does not listen"
	node_exec "$from" timeout 120 bash -c "LC_ALL=C cat </dev/tcp/$LAB_VIP/7000" >"$LAB_RUN/own" 2>&1 &
	program=$!
	wait_until 5 prints :7000 "$from" ss -Htn state established || wrong "the program does not connect"
	node_exits 0 "$from" cmonha-ui drain
	within 12 process_is_gone $program || wrong "the program still waits"
	grep -q 'abort\|reset' "$LAB_RUN/own" || wrong "the program gets no error: $(cat "$LAB_RUN/own")"
	node_exits 0 "$from" systemctl stop idle
	node_exits 0 "$from" cmonha-ui undrain
}

wrong_use() {
	local duration
	for duration in 30 0s 721h 1.5h; do node_exits 64 cc1 cmonha-ui drain --for "$duration"; done
	node_exits 64 cc1 cmonha-ui drain --reason "$(printf %0201d 0)"
	node_exits 77 cc1 runuser -u nobody -- /usr/sbin/cmonha-ui drain
	node_exits 0 cc1 cmonha-ui undrain
	said '^cc1 is not drained$'
}

t_run "drain: wrong options, and other users than root, change nothing" wrong_use
t_run "drain: no new connection is lost, nothing is reported, and the answer says who will notice" gives_it_away
t_run "drain: reason, author and end are in status, page and metrics" is_seen
t_run "drain: it outlasts an apply, an upgrade and a reboot, until undrain" outlasts
t_run "drain: the last healthy proxy needs --force; it ends in time, and with remove" spares_the_last
t_run "drain: the handover of an IPv6 address loses no new connection either" by_ipv6
t_run "drain: when the address returns at once, a connection in TIME-WAIT does not stall a later one from its port" resets_reused_port
t_run "drain: a program on the node gets an error on its connection to the virtual IP" ends_own_connection
t_run "a stop of the target loses no new connection" moves systemctl stop cmonha-ui.target
t_run "nor does a restart of HAProxy" moves systemctl restart cmonha-ui-haproxy
t_run "nor a reboot" reboots
t_run "nor an apply for which keepalived starts over" applies
t_run "but a keepalived that ends behind systemd's back does" crash_is_no_move
