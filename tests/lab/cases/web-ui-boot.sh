# shellcheck shell=bash
# When our units fail or hang they delay neither other programs nor the boot, and a shutdown keeps its order. Nor do they wait for
# more of the network than ClusterControl does.
# shellcheck source=common.sh
. "$LAB_DIR/cases/common.sh"

# drop_in UNIT LINE...: adds the lines to that service on cc3. The name "cmonha-ui-" stands for all of our services.
drop_in() {
	local directory=/etc/systemd/system/$1.service.d
	printf '%s\n' '[Service]' "${@:2}" | node_exec cc3 sh -c "mkdir -p $directory && cat >$directory/boot-test.conf"
}
remove_drop_ins() {
	node_exec cc3 sh -ec 'cd /etc/systemd/system; rm ./*.d/boot-test.conf; rmdir --ignore-fail-on-non-empty cmon*.d; systemctl daemon-reload'
}
is_up() { node_exec cc3 systemctl -q is-active "$1"; }
journal_has() { prints "$2" cc3 journalctl -q -b -u "$1"; }

# The web UI is slow to stop, so that the next test sees whether the leader port has waited for it.
all_hang_at_boot() {
	local unit
	drop_in cmon-proxy 'ExecStop=/bin/sleep 1.5'
	node_exec cc3 systemctl daemon-reload
	drop_in cmonha-ui- 'ExecStartPre=/bin/sleep infinity'
	"$LAB" shutdown cc3
	"$LAB" boot cc3 --no-wait
	for unit in cmon cmon-proxy xinetd multi-user.target; do
		wait_until 12 is_up "$unit" || wrong "$unit waits: $(node_exec cc3 systemctl list-jobs)"
	done
	! is_up cmonha-ui-leader || wrong "the leader port does not hang, so this shows nothing"
	remove_drop_ins
	node_exec cc3 sh -c 'systemctl stop "cmonha-ui*"; systemctl reset-failed; systemctl start cmonha-ui.target'
	all_well
}

# stopped_at UNIT: prints when its stop ended before the last boot; `journalctl --list-catalog` explains the ID.
stopped_at() {
	node_exec cc3 journalctl -q -b -1 -o json MESSAGE_ID=9d1aaa27d60140bd96365438aad20286 "UNIT=$1" | jq -rs 'last.__MONOTONIC_TIMESTAMP'
}
stopped_in_order() {
	while [ $# -gt 1 ]; do
		[ "$(stopped_at "$1")" -lt "$(stopped_at "$2")" ] || wrong "$1 has not stopped before $2"
		shift
	done
}
order_at_shutdown() {
	stopped_in_order cmonha-ui-{keepalived,watch,haproxy,address}.service basic.target
	stopped_in_order cmon-proxy.service cmonha-ui-leader.service
}

failing_unit_backs_off() {
	local unit=cmonha-ui-haproxy.service
	node_exec cc3 sh -c "echo nonsense >>/etc/cmonha-ui/haproxy.cfg; systemctl --no-block restart $unit"
	wait_until 15 journal_has $unit 'next start waits for 2 s' || wrong "it does not back off"
	[ "$(node_exec cc3 systemctl show -P NRestarts $unit)" -lt 10 ] || wrong "it backs off too late"
	journal_has $unit "unknown keyword 'nonsense'" || wrong "the journal lacks the reason"
	node_exits 0 cc3 cmonha-ui apply
	all_well
}

takeover_hangs() {
	drop_in cmonha-ui-xinetd ExecStop= 'ExecStop=-/bin/sleep infinity'
	node_exec cc3 sh -c 'systemctl daemon-reload; systemctl start cmonha-ui-xinetd'
	node_exits 0 cc3 timeout 30 systemctl restart xinetd
	node_exec cc3 systemctl kill cmonha-ui-xinetd
	remove_drop_ins
	node_exec cc3 systemctl restart cmonha-ui-xinetd
	all_well
}

# at_boot NODE TARGET COMMAND: from the next boot on, that target waits for the command.
at_boot() {
	node_exec "$1" sh -c 'cat >/etc/systemd/system/boot-test.service && systemctl enable -q boot-test.service' <<-END
		[Unit]
		DefaultDependencies=no
		Before=$2
		[Service]
		Type=oneshot
		ExecStart=$3
		[Install]
		WantedBy=$2
	END
}
boots_as_usual() { node_exec "$1" sh -c 'systemctl disable -q --now boot-test.service && rm /etc/systemd/system/boot-test.service'; }
shut_down() { "$LAB" shutdown "$1" >/dev/null; }
start_up() { "$LAB" boot "$1" --no-wait; }

# The check of cc1 and cc2 is systemd's socket, and that of cc3 is xinetd, which on Debian 12 waits for the network.
network_stays_offline() {
	local node
	for node in cc1 cc2; do node_exec "$node" systemctl restart xinetd.service; done
	on_all at_boot network-online.target '/bin/sleep infinity'
	on_all shut_down
	on_all start_up
	node=$(settled_leader)
	within 10 has_data "$node" "$(site_of "$node")" || wrong "the web UI of the leader $node has no data 10 s after the election"
	make_leader cc3
	shows cc3 "$(site_of cc3)"
	make_leader cc2
	shows cc2
	! is_up network-online.target || wrong "the network is online, so this shows nothing"
	on_all boots_as_usual
	wait_until 10 is_up xinetd || wrong "xinetd does not start"
	for node in cc1 cc2; do back_to_xinetd "$node"; done
	all_well
}

# boots_without COMMAND: cc3 reboots, and the command takes a part of its network away.
boots_without() {
	at_boot cc3 sysinit.target "$1"
	shut_down cc3
	start_up cc3
	wait_until 20 journal_has cmonha-ui-'*' 'waiting until this node can use its address' || wrong "nothing waits for the address"
	boots_as_usual cc3
}
boots_without_address() { boots_without '/bin/ip -4 address flush dev eth1'; }
# The simulated controller cannot start without the address, and may have given up.
give_address() { node_exec cc3 sh -ec "ip address add $(node_address cc3)/24 dev eth1; systemctl reset-failed cmon; systemctl start cmon"; }

# Without the wait, HAProxy would log its alerts within a second, and the inspection its error after 10 s.
has_booted_quietly() {
	local unit
	serves cc3
	for unit in haproxy leader; do
		prints '^0$' cc3 systemctl show -P NRestarts "cmonha-ui-$unit.service" || wrong "cmonha-ui-$unit has failed meanwhile"
		node_exits 0 cc3 journalctl -q -b -u "cmonha-ui-$unit"
		[ "$(grep -c 'waiting until' "$LAB_RUN/said")" = 1 ] || wrong "cmonha-ui-$unit has not logged its wait once"
		! grep ALERT "$LAB_RUN/said" || wrong "cmonha-ui-$unit has logged this alert"
	done
	! node_exec cc3 journalctl -q -b -p err -u 'cmonha-ui*' | grep . || wrong "these errors were logged"
	! node_exec cc3 systemctl list-units --no-legend --state=failed 'cmonha-ui*' | grep . || wrong "these units have failed"
	BROWSER_ON=cc3 shows "$(settled_leader)" "$(proxy_of cc3)"
}

# address_comes_late [LINE]: with that line in [ui].
address_comes_late() {
	with_keys "$@"
	boots_without_address
	sleep 12
	give_address
	has_booted_quietly
	with_keys
	all_well
}

link_comes_late() {
	"$LAB" cut cc3 cable >/dev/null
	boots_without /bin/true
	sleep 4
	"$LAB" heal cc3 >/dev/null
	has_booted_quietly
	all_well
}

address_never_comes() {
	boots_without_address
	wait_until 40 is_up cmonha-ui-watch || wrong "the watcher does not start"
	wait_until 5 is_up cmonha-ui-leader || wrong "the leader port does not start"
	prints "address $(node_address cc3)" cc3 sh -c 'cmonha-ui status 2>&1' || wrong "status does not name the address"
	give_address
	serves cc3
	all_well
}

# cc3 looks as if it had been made from a snapshot of the active node.
clone_gets_address_late() {
	local active
	active=$(holder)
	make_leader cc2
	node_exec cc3 systemctl stop cmonha-ui.target cmonha-ui-{haproxy,keepalived,watch}
	node_exec "$active" tar -C / -c etc/cmonha-ui var/lib/cmonha-ui | node_exec cc3 tar -C / -x
	boots_without_address
	give_address
	for _ in $(seq 10); do
		[ "$(vip_holders)" = "$active" ] || wrong "the virtual IP is on: $(vip_holders | xargs)"
		has_data cc2 "$SITE" || wrong "the user is not served"
		sleep 1
	done
	! is_up cmonha-ui-keepalived || wrong "keepalived runs as $active"
	node_exits 0 cc3 cmonha-ui apply
	serves cc3
	all_well
}

t_run "all our services hang at their start: ClusterControl and xinetd start, and the boot reaches its target" all_hang_at_boot
t_run "at the shutdown before, each service has outlived those that use it" order_at_shutdown
t_run "a HAProxy that rejects its file backs off, the journal says why, and an apply repairs it" failing_unit_backs_off
t_run "the takeover of the check hangs: xinetd restarts all the same" takeover_hangs
t_run "all nodes boot, and the network never comes online: the leader's web UI and the virtual IP have data" network_stays_offline
t_run "a node whose address comes late serves, and logs no alert and no error" address_comes_late
t_run "so does one whose cluster page listens at that address" address_comes_late 'stats_bind = node'
t_run "so does one whose link comes late" link_comes_late
t_run "a node without its address starts the leader port and the watcher all the same, and status names that address" address_never_comes
t_run "a clone whose address comes late disturbs nobody" clone_gets_address_late
