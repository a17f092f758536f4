# shellcheck shell=bash
# The controllers go from 2.4 to 2.6 behind ufw, with the units' sandboxes. See web-ui.sh.
# shellcheck source=partial.sh
. "$LAB_DIR/cases/partial.sh"

# restart_as NODE RELEASE
restart_as() {
	node_exec "$1" sh -ec "sed -i '/^ExecStart/{s/ --release [^ ]*//; s/\$/ --release $2/}' \$(systemctl show -P FragmentPath cmon)
		systemctl daemon-reload; systemctl restart cmon"
}
gets() { [ "$(data_from "$SITE" -m 30)" = "$1" ]; }

# The simulated controllers vote on a port of their own.
close_firewalls() {
	local node
	with_shared_login
	"$LAB" fetch ufw >/dev/null
	LAB_PACKAGE=ufw "$LAB" install "${NODES[@]}" >/dev/null
	for node in "${NODES[@]}"; do
		quietly node_exec "$node" sh -ec "ufw logging off; ufw allow from $LAB_NET.100/30 to any app cmonha-ui-nodes
			ufw allow proto vrrp from $LAB_NET.100/30; ufw allow 9502/udp; ufw allow 443/tcp; ufw --force enable"
	done
	make_leader cc1
	new_login
}

upgrade() {
	restart_as "$1" 2.6
	make_leader "$1"
	wait_until 20 gets "$1" || wrong "the user does not get the data of $1: $(plugin)"
	all_well
}

is_verified() {
	node_exits 0 cc1 cmonha-ui verify
	node_exec cc1 systemctl start cmonha-ui-inspect.service
	node_exec cc1 test -e /var/lib/cmonha-ui/controller-moved || wrong "the inspection does not record the port"
}

without_checks() {
	on_all stop_xinetd
	node_exec cc1 systemctl restart cmonha-ui-leader
	wait_until 20 has_data cc1 "$(site_of cc1)" || wrong "the leader's web UI does not reach its controller"
	on_all node_exec systemctl start xinetd.service cmonha-ui-xinetd.service
	all_well
}

back_to_the_old_release() {
	on_all restart_as 2.4
	make_leader cc2
	shows cc2
	all_well
	quietly on_all node_exec ufw disable
	with_keys
}

t_run "ufw admits the nodes by the packaged profile" close_firewalls
for node in cc3 cc2 cc1; do t_run "$node gets 2.6 and leads, and the user stays logged in" upgrade $node; done
t_run "verify passes, and the inspection records the port" is_verified
t_run "without checks a web UI reaches its own controller" without_checks
t_run "users are served after a return to 2.4" back_to_the_old_release
