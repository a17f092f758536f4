# shellcheck shell=bash
# The Ansible role stops at the first node that a wrong change breaks, and lets the right changes through.
# CHANGES is a pattern for the names of the tests. Each play adds its variables to those of the plays before it.
# Needs: nodes with the dependencies
# shellcheck source=routes.sh
. "$LAB_DIR/cases/routes.sh"
# shellcheck source=playing.sh
. "$LAB_DIR/cases/playing.sh"

VARIABLES=$ANSIBLE/group_vars/clustercontrol.json
SECOND_VIP=$LAB_NET.201
WRONG_PORT='"cmonha_ui_settings": {"check": {"rpc_port": 9599}}'
# A node that is broken for good need not get all the time that the role gives it.
IMPATIENT='"__cmonha_ui_longest_wait": 15'

prepared() {
	"$LAB" install --parallel "${NODES[@]}"
	nodes_have_ssh
	sed -i '/^cmonha_ui_/d' "$ANSIBLE/inventory.ini"
	mkdir "$ANSIBLE/group_vars"
	echo "{\"cmonha_ui_vip\": \"$LAB_VIP\"}" >"$VARIABLES"
	echo "      $(ansible-playbook --version </dev/null 2>&1 | head -n 1)"
	played
	all_well
}

# changed FILTER: edits the variables with jq, and plays.
changed() {
	jq "$1" "$VARIABLES" >"$LAB_RUN/variables" && mv "$LAB_RUN/variables" "$VARIABLES"
	played
	sed -n '/^PLAY RECAP/,$s/^\(cc.\) .*\(changed=[0-9]*\).*\(failed=[0-9]*\).*/\1 \2 \3/p' "$ANSIBLE/log" | paste -sd, | sed 's/^/      /'
}
# right_change FILTER LINE [ADDRESS]: afterwards all nodes have applied a file with that line, and users get data at the address.
right_change() {
	changed "$1"
	[ "$(having "$2")" = "${NODES[*]}" ] || wrong "only these nodes have \"$2\": $(having "$2")"
	all_well
	shows "$(settled_leader)" "https://${3:-$LAB_VIP}"
}
having() {
	local node
	for node in "${NODES[@]}"; do ! node_exec "$node" grep -qsx "$1" /var/lib/cmonha-ui/cluster.conf || echo "$node"; done | xargs
}

# roles LEADER ACTIVE
roles() {
	local node
	make_leader "$1"
	for node in "${NODES[@]}"; do [ "$node" = "$2" ] || node_exits 0 "$node" cmonha-ui drain --force; done
	wait_until 5 is_active "$2" || wrong "the virtual IP is on: $(vip_holders | xargs)"
	for node in "${NODES[@]}"; do [ "$node" = "$2" ] || node_exits 0 "$node" cmonha-ui undrain; done
	all_well
}
is_active() { [ "$(vip_holders)" = "$1" ]; }

stops_at() {
	not_played "$1 has new problems.*controller refuses connections.*To go back" "{$WRONG_PORT, $IMPATIENT}"
	[ "$(having 'rpc_port = 9599')" = "$1" ] || wrong "these nodes have the wrong port: $(having 'rpc_port = 9599')"
	! grep -q haproxy_servers "$ANSIBLE/log" || wrong "the output has the whole status"
	shows "$(settled_leader)"
}

# Before the second play the virtual IP moves to the broken node, which would otherwise give another node the first turn.
wrong_port() {
	roles cc1 cc2
	stops_at cc3
	grep ^fatal "$ANSIBLE/log" | head -n 1 | sed 's/^/      /'
	node_exits 0 cc1 cmonha-ui drain --force
	node_exits 0 cc2 cmonha-ui drain --force
	wait_until 5 is_active cc3 || wrong "the virtual IP is on: $(vip_holders | xargs)"
	node_exits 0 cc1 cmonha-ui undrain
	node_exits 0 cc2 cmonha-ui undrain
	stops_at cc3
	node_exits 0 cc3 cmonha-ui rollback
	wait_until 5 status_has cc3 '.role == "follower"' || wrong "the rollback has not repaired cc3"
	changed .
	all_well
	on_all node_exec test ! -e /var/lib/cmonha-ui/ansible-trial.json || wrong "a record of the play is left"
}

# cc2 is the last node of the first batch, in which no other node has a turn that could fail after it.
expired_certificate() {
	roles cc3 cc2
	sed 's/any_errors_fatal: true/serial: 2/' "$ANSIBLE/site.yml" >"$ANSIBLE/batches.yml"
	quietly env -C "$ANSIBLE" "$LAB_DIR/issue-certificate" old yesterday
	cat "$ANSIBLE"/old.{crt,key} >"$ANSIBLE/old.pem"
	sed -i.kept 's/^cc[23] .*/& cmonha_ui_certificate=old.pem/' "$ANSIBLE/inventory.ini"
	PLAYBOOK=batches.yml not_played 'cc2 has new problems.*certificate.* expired' "{$IMPATIENT}"
	mv "$ANSIBLE/inventory.ini.kept" "$ANSIBLE/inventory.ini"
	[ "$(having 'certificate = .*/ui.crt')" = cc2 ] || wrong "these nodes have the certificate: $(having 'certificate = .*/ui.crt')"
	changed .
	all_well
}

cluster_is_down() {
	on_all node_exec sh -c 'printf "[check]\nrpc_port = 9599\n" >>/etc/cmonha-ui/cluster.conf && { cmonha-ui apply || [ $? = 69 ]; }' >/dev/null 2>&1
	await_plugin '^CMONHA CRITICAL'
	right_change . "vip = $LAB_VIP"
}

controller_is_stopped() {
	make_leader cc1
	node_exec cc3 systemctl stop cmon
	await_plugin cc3:
	changed '.cmonha_ui_settings.ui.request_timeout = "9s"'
	[ "$(having 'request_timeout = 9s')" = "${NODES[*]}" ] || wrong "the change has not reached all nodes"
	node_exec cc3 systemctl start cmon
	all_well
}

node_leaves_and_joins() {
	make_leader cc1
	node_exec cc3 systemctl stop cmon
	sed -i.kept 's/^cc3 .*/& cmonha_ui_state=absent/' "$ANSIBLE/inventory.ini"
	changed .
	[ -z "$(having '.node cc3.')" ] || wrong "cc3 is still known to: $(having '.node cc3.')"
	shows cc1
	mv "$ANSIBLE/inventory.ini.kept" "$ANSIBLE/inventory.ini"
	changed .
	[ "$(having '.node cc3.')" = "${NODES[*]}" ] || wrong "cc3 is known only to: $(having '.node cc3.')"
	node_exec cc3 systemctl start cmon
	all_well
}

# The first is what an upgrade of ClusterControl can do, and the second is an administrator's decision.
repairs_only_what_differs() {
	node_exec cc3 sh -c "sed -i s/:10001/:9501/ $YAML && systemctl restart cmon-proxy"
	make_leader cc1
	node_exec cc2 systemctl stop cmonha-ui-keepalived
	changed .
	node_exits 0 cc3 grep :10001 "$YAML"
	node_exits 3 cc2 systemctl is-active cmonha-ui-keepalived
	node_exits 0 cc2 cmonha-ui apply
	all_well
}

version_is_refused() {
	played --extra-vars cmonha_ui_state=absent
	on_all pose_as_ubuntu
	echo "{\"cmonha_ui_vip\": \"$LAB_VIP\"}" >"$VARIABLES"
	not_played 'write ..vrrp_version = 2.. in .cluster.' ''
	on_all node_exec test ! -e /var/lib/cmonha-ui/cluster.conf || wrong "a node has applied the file"
	right_change '.cmonha_ui_settings.cluster.vrrp_version = 2' 'vrrp_version = 2'
	on_all node_exec rm /usr/local/sbin/keepalived
}

# The controllers are those of one cluster, so only the files and the addresses of the two are compared.
two_clusters() {
	local group
	played --extra-vars cmonha_ui_state=absent
	rm "$VARIABLES"
	example_in "$PROVISIONING/ansible/README.md" 'Several clusters in one inventory' 1 >"$ANSIBLE/inventory.ini"
	not_played 'cmonha_ui_hosts: must have every host of the play' ''
	for group in east west; do played --limit $group --extra-vars cmonha_ui_fail_on=never; done
	[ "$(having '.node cc1.'), $(having 'virtual_router_id = 52')" = 'cc1 cc2, cc3' ] || wrong "the nodes have the wrong files"
	wait_until 5 one_holder || wrong "the first virtual IP is on: $(vip_holders | xargs)"
	[ "$(vip_holders "$SECOND_VIP")" = cc3 ] || wrong "cc3 does not have the second virtual IP"
	PLAYBOOK=playbooks/patch.yml played --limit west --list-hosts
	grep -q 'hosts (1)' "$ANSIBLE/log" || wrong "the patch playbook takes other hosts: $(cat "$ANSIBLE/log")"
}

has_header() { browser -I "https://$LAB_VIP/" | grep -qi '^x-site: ours'; }
fragment_comes_and_goes() {
	right_change '.cmonha_ui_haproxy_rules = "http-after-response set-header X-Site ours\n"' 'fragments = yes'
	wait_until 5 has_header || wrong "the fragment has no effect"
	right_change 'del(.cmonha_ui_haproxy_rules)' 'fragments = yes'
	has_header || wrong "the fragment has gone with its variable"
	right_change '.cmonha_ui_haproxy_rules = ""' 'fragments = yes'
	on_all node_exec test ! -e /etc/cmonha-ui/templates/haproxy-rules.cfg || wrong "a node keeps the fragment"
	! has_header || wrong "HAProxy keeps the fragment"
}

t_change() { [[ ! $1 =~ ${CHANGES:-.} ]] || t_run "$@"; }

t_run "the role sets up three nodes" prepared
t_change "a wrong port stops at the node that users do not need, also when it is repeated; the way back works" wrong_port
t_change "an expired certificate at the end of a batch stops the next batch" expired_certificate
t_change "a cluster that is down gets its repair" cluster_is_down
t_change "a controller that was stopped before does not stop a change" controller_is_stopped
t_change "a play repairs ccmgr.yaml, and starts no service that was stopped" repairs_only_what_differs
t_change "a fragment arrives, stays without its variable, and goes with an empty one" fragment_comes_and_goes
t_change "right: another virtual IP" right_change ".cmonha_ui_vip = \"$SECOND_VIP\"" "vip = $SECOND_VIP" "$SECOND_VIP"
t_change "right: a second virtual IP" right_change ".cmonha_ui_vip = [\"$SECOND_VIP\", \"$LAB_VIP\"]" "vip = $SECOND_VIP, $LAB_VIP"
t_change "right: no virtual IP" right_change '.cmonha_ui_vip = "none"' 'vip = none' "$(node_address cc2):81"
t_change "right: a virtual IP again" right_change ".cmonha_ui_vip = \"$LAB_VIP\"" "vip = $LAB_VIP"
t_change "right: another router ID" right_change '.cmonha_ui_settings.cluster.virtual_router_id = 77' 'virtual_router_id = 77'
t_change "right: a node is removed, and one is added" node_leaves_and_joins
t_change "right: another VRRP version" right_change '.cmonha_ui_settings.cluster.vrrp_version = 2' 'vrrp_version = 2'
t_change "right: another check port" right_change '.cmonha_ui_settings.check.port = 9202' 'port = 9202'
t_change "the first play shows that keepalived needs VRRP version 2, and the variable cures that" version_is_refused
t_change "the README's inventory holds two clusters" two_clusters
