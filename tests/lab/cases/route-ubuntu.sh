# shellcheck shell=bash
# Nodes like Ubuntu 22.04 go from 0.12.0 to this version and then to VRRP version 2, by the Ansible role and by the manual's steps.
# The earlier version neither reports their wrong checksums nor knows the key that cures them.
# Needs: nodes with the dependencies
# shellcheck source=routes.sh
. "$LAB_DIR/cases/routes.sh"
# shellcheck source=playing.sh
. "$LAB_DIR/cases/playing.sh"

UNAWARE=0.12.0
# NEWS.md says under 0.13.0 to go on despite these.
EXPECTED='wrong checksums|receives no VRRP|and so has (this|another) node'

prepared() {
	"$LAB" publish "$LAB_DIR"/../../build/old/cmonha-ui_"$UNAWARE"_*.deb
	nodes_have_ssh
	sed -i '/^cmonha_ui_\(repository\|key\)/d' "$ANSIBLE/inventory.ini"
	on_all pose_as_ubuntu
	on_all node_exec nft 'table ip spoil { chain out { type filter hook output priority 0
		ip protocol 112 @th,0,8 0x31 @th,48,16 set 0x1234; }; }'
}

earlier_version_serves() {
	quietly on_all node_exec env DEBIAN_FRONTEND=noninteractive dpkg --purge cmonha-ui
	LAB_PACKAGE=cmonha-ui=$UNAWARE "$LAB" install --parallel "${NODES[@]}"
	quietly with_keys
	all_have "$UNAWARE"
	shows "$(settled_leader)"
}

is_upgraded() {
	all_have "$PRESENT"
	reported 'wrong checksums'
}

is_cured() {
	all_well
	wait_until 5 one_holder || wrong "the virtual IP is on: $(vip_holders | xargs)"
	shows "$(settled_leader)"
}

by_the_role() {
	earlier_version_serves
	played --extra-vars "cmonha_ui_version=$PRESENT"
	is_upgraded
	played --extra-vars '{"cmonha_ui_settings": {"cluster": {"vrrp_version": 2}}}'
	is_cured
}

by_the_manual() {
	local node line active
	earlier_version_serves
	line=$(example_in conf/man/cmonha-ui-tasks.7.md 'Upgrade or downgrade this package' 1 | sed -n "s/VERSION/$PRESENT/; s/^apt /&-y /p")
	active=$(holder)
	for node in $(node_names | grep -vx "$active") $active; do
		node_exec "$node" env DEBIAN_FRONTEND=noninteractive sh -c "$line" >"$LAB_RUN/said" 2>&1 || said '^problem: '
		sed -n "s/^problem: /      $node: /p" "$LAB_RUN/said"
		! grep '^problem: ' "$LAB_RUN/said" | grep -qvE "$EXPECTED" || wrong "the manual does not say to go on after $node"
	done
	is_upgraded
	node_exec cc1 sed -i '/^\[cluster\]/a vrrp_version = 2' /etc/cmonha-ui/cluster.conf
	exits 0 cc1 cmonha-ui apply --cluster
	is_cured
}

t_run "the nodes send wrong checksums in VRRP version 3" prepared
t_run "the manual's steps upgrade all nodes, and the key then cures them" by_the_manual
t_run "one play upgrades all nodes, and a second one with the key cures them" by_the_role
