# shellcheck shell=bash
# When our units fail or hang they delay neither other programs nor the boot, and a shutdown keeps its order.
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
	stopped_in_order cmonha-ui-haproxy.service xinetd.service
	stopped_in_order cmon-proxy.service cmonha-ui-leader.service xinetd.service
}

failing_unit_backs_off() {
	local unit=cmonha-ui-haproxy.service
	node_exec cc3 sh -c "echo nonsense >>/etc/cmonha-ui/haproxy.cfg; systemctl --no-block restart $unit"
	wait_until 15 journal_has $unit 'next start waits for 2 s' || wrong "it does not back off"
	[ "$(node_exec cc3 systemctl show -P NRestarts $unit)" -lt 10 ] || wrong "it backs off too late"
	journal_has $unit "unknown keyword 'nonsense'" || wrong "the journal lacks the reason"
	exits 0 cc3 cmonha-ui apply
	all_well
}

takeover_hangs() {
	drop_in cmonha-ui-xinetd ExecStop= 'ExecStop=-/bin/sleep infinity'
	node_exec cc3 sh -c 'systemctl daemon-reload; systemctl start cmonha-ui-xinetd'
	exits 0 cc3 timeout 30 systemctl restart xinetd
	node_exec cc3 systemctl kill cmonha-ui-xinetd
	remove_drop_ins
	node_exec cc3 systemctl restart cmonha-ui-xinetd
	all_well
}

t_run "all our services hang at their start: ClusterControl and xinetd start, and the boot reaches its target" all_hang_at_boot
t_run "at the shutdown before, each service has outlived those that use it" order_at_shutdown
t_run "a HAProxy that rejects its file backs off, the journal says why, and an apply repairs it" failing_unit_backs_off
t_run "the takeover of the check hangs: xinetd restarts all the same" takeover_hangs
