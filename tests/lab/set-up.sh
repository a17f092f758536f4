# shellcheck shell=bash
# What a file of cases/ may take for granted: three nodes that serve with the usual cluster file, and in $LAB_RUN that file
# (cluster.conf) and what each node had before the installation (before.NODE). Sourced by end-to-end.
# shellcheck source-path=SCRIPTDIR source=cases/common.sh
. "$LAB_DIR/cases/common.sh"

# The web UIs follow the leader, as after the README's first commands.
usual_file() {
	if [ "${LAB_UI:-}" = ccmgr ]; then cluster_file | sed 's/^forward = .*/follow = yes/'; else cluster_file; fi
}

set_up_nodes() {
	local node
	usual_file >"$LAB_RUN/cluster.conf"
	for node in "${NODES[@]}"; do
		snapshot "$node" >"$LAB_RUN/before.$node"
		"$LAB" copy "$LAB_RUN/cluster.conf" "$node:/etc/cmonha-ui/cluster.conf"
	done
	"$LAB" install --parallel "${NODES[@]}"
	for node in "${NODES[@]}"; do serves "$node"; done
	wait_until 5 one_holder || wrong "the VIP is on: $(vip_holders | xargs)"
	if [ "${LAB_UI:-}" = ccmgr ]; then
		make_leader cc2
		shows cc2
		all_well
	else
		page_of_leader || wrong "the VIP does not show the leader's page"
	fi
}

# Succeeds if the previous file has left the nodes set up, which saves the next one an installation.
nodes_are_set_up() {
	local node
	[ -e "$LAB_RUN/cluster.conf" ] && usual_file | diff -qB - "$LAB_RUN/cluster.conf" >/dev/null || return 1
	for node in "${NODES[@]}"; do
		node_exec "$node" cat /var/lib/cmonha-ui/cluster.conf 2>/dev/null | diff -qB - "$LAB_RUN/cluster.conf" >/dev/null &&
			within 10 node_exec "$node" cmonha-ui status || return 1
	done
	within 5 one_holder
}
