# shellcheck shell=bash
# From the manual setup, with web UIs on port 80 alone, and back, as cmonha-ui(7) describes it.
# Needs: new nodes
# shellcheck source=cluster-common.sh
. "$LAB_DIR/cases/cluster-common.sh"
# shellcheck source=manual-steps.sh
. "$LAB_DIR/cases/manual-steps.sh"

SOURCE=cc1 SECTION='Migrating from the manual setup'
MEMBERS="cc1=$LAB_NET.101 cc2=$LAB_NET.102 cc3=$LAB_NET.103"

answers() { [ "$(node_exec client curl -sk -m 5 -o /dev/null -w '%{http_code}' "${@:2}")" = "$1" ]; }
# gets STATUS CURL-ARGUMENT...
gets() { wait_until 15 answers "$@" || wrong "${*:2} does not answer $1"; }
manual_setup_serves() {
	gets 200 "http://$LAB_VIP:81/"
	gets 200 -u admin:admin "http://$LAB_VIP:9600/"
	gets 200 "http://$(node_address "$(leader)"):9201/"
}

# The bench's check loses answers on purpose, and its HAProxy needs a minute to recover. This one needs no s9s, and is reliable.
set_up_by_hand() {
	local status=503
	[ "$1" != "$(leader)" ] || status=200
	tar -cC "$LAB_DIR/../bench" recipe | node_exec "$1" tar -xC /root
	node_exec "$1" sh -c 'cat >/root/recipe/cmonhachk' <<-END
		#!/bin/sh
		sed -n '/^.$/q'
		printf 'HTTP/1.0 $status Manual\r\n\r\n'
	END
	node_exec "$1" sh -ec "cd /root/recipe; sed -i /s9s/d install; sed -i 's/inter [23]0s/inter 1s/g' haproxy.cfg; ./install $LAB_VIP/24 $MEMBERS"
}
prepare() {
	quietly ssh_between_nodes
	quietly "$LAB" fetch psmisc
	LAB_PACKAGE='haproxy keepalived xinetd psmisc' quietly "$LAB" install --parallel "${NODES[@]}"
	quietly on_all set_up_by_hand
	manual_setup_serves
}

dry_run() {
	quietly "$LAB" install --parallel "${NODES[@]}"
	node_exits 0 cc1 cmonha-ui init --vip "$LAB_VIP/24" --certificate auto --node "${MEMBERS// /,}"
	said 'forward = 81:80'
	to_all 78
	said '^cc3: .*the manual setup still runs' 'no node was changed'
	to_all 0 --dry-run
	said '^cc3: .*warning: the manual setup still runs'
	never_said 'router ID'
	never_said 'another port'
	manual_setup_serves
}

stop_as_advised() { node_exec "$1" sh -ec "$(sed -n "s/^$1: .* run \"\(systemctl[^\"]*\)\".*/\1/p" "$LAB_RUN/said")" 2>/dev/null; }
switch_over() {
	on_all stop_as_advised
	to_all 0
	said '^verified: 3 nodes'
	node_exits 0 cc2 cmonha-ui verify
	never_said 'manual setup'
	gets 200 -L "http://$LAB_VIP:81/"
	gets 200 "https://$LAB_VIP/"
	gets 401 -u admin:admin "http://$LAB_VIP:9600/"
	! answers 200 "http://$(node_address "$(leader)"):9201/" || wrong "the check answers a host that is not allowed"
}

by_the_manual() { node_exec "$1" sh -ec "$(example_in conf/man/cmonha-ui.7.md "$SECTION" "$2")" 2>/dev/null; }
advises_masking() { prints '^critical: .*manual setup.*systemctl mask' cc1 cmonha-ui status --cluster; }
old_services_are_restarted() {
	local standby remedy
	standby=$(other "$(holder)")
	! node_exec "$standby" systemctl restart haproxy keepalived 2>/dev/null || wrong "the old services start"
	node_exits 0 "$standby" sh -c 'systemctl unmask haproxy keepalived && systemctl restart haproxy keepalived'
	wait_until 30 advises_masking || wrong "no remedy names the old services: $(node_exec cc1 cmonha-ui status --cluster)"
	remedy=$(node_exec cc1 cmonha-ui status --cluster | sed -n 's/^critical: [^"]*"\([^"]*\)".*/\1/p' | head -n 1)
	node_exits 0 "$standby" sh -ec "$remedy"
	wait_until 30 node_exec cc1 cmonha-ui status --cluster || wrong "the remedy does not help: $(node_exec cc1 cmonha-ui status --cluster)"
	on_all by_the_manual 'systemctl mask'
	node_exits 0 cc1 cmonha-ui apply --cluster
	gets 200 "https://$LAB_VIP/"
}

go_back() {
	quietly on_all node_exec cmonha-ui remove
	quietly on_all by_the_manual 'systemctl unmask'
	manual_setup_serves
}

t_run "the manual setup serves" prepare
t_run "the dry run passes beside it, and an apply is refused before any change" dry_run
t_run "after the advised commands, the apply takes over" switch_over
t_run "the old services are masked, and if they run all the same, the first remedy ends that" old_services_are_restarted
t_run "the way back" go_back
