# shellcheck shell=bash
# The role and the patch playbook at a site that is held at the files of 0.17.0, with apt or with dnf.
# Needs: nodes with the dependencies
# shellcheck source=routes.sh
. "$LAB_DIR/cases/routes.sh"
# shellcheck source=playing.sh
. "$LAB_DIR/cases/playing.sh"

prepared() {
	local suffix=${PACKAGE##*.} old
	old=$(find "$LAB_DIR"/../../build/old* -name "cmonha-ui[_-]0.17.0[_-]*.$suffix")
	"$LAB" publish "$old"
	nodes_have_ssh
	sed -i '/^cmonha_ui_\(repository\|key\)=/d' "$ANSIBLE/inventory.ini"
	printf '%s\n' cmonha_ui_patch_settle=2 cmonha_ui_patch_reboot=no cmonha_ui_patch_packages=cmonha-ui >>"$ANSIBLE/inventory.ini"
	make_leader cc1
	played --extra-vars cmonha_ui_version=0.17.0
}

# made_by NODE: prints the version that has generated the files in force.
made_by() { node_exec "$1" head -n 1 /etc/cmonha-ui/generations/current/about; }
# are_made_by VERSION...: for each node.
are_made_by() {
	local node found=()
	for node in "${NODES[@]}"; do found+=("$(made_by "$node")"); done
	[ "${found[*]}" = "$*" ] || wrong "the files are those of: ${found[*]}"
	wait_until 10 has_all_sessions || wrong "no user can log in"
	wait_until 5 sees_leader || wrong "the user gets no data"
}

patched() {
	PLAYBOOK=playbooks/patch.yml played --limit cc2,cc3
	prints "$PRESENT" cc2 cmonha-ui version || wrong "cc2 is not upgraded"
	prints "$PRESENT" cc3 cmonha-ui version || wrong "cc3 is not upgraded"
	are_made_by 0.17.0 0.17.0 0.17.0
}

upgraded() {
	played --extra-vars cmonha_ui_version=latest
	all_have "$PRESENT"
	grep -q 'run this play with cmonha_ui_ready_for_0_18' "$ANSIBLE/log" || wrong "the play does not name the variable"
	are_made_by 0.17.0 0.17.0 0.17.0
}

finished_by_playbook() {
	PLAYBOOK=playbooks/patch.yml played --limit cc3 --extra-vars cmonha_ui_ready_for_0_18=yes
	are_made_by 0.17.0 0.17.0 "$PRESENT"
}

finished_by_role() {
	played --extra-vars cmonha_ui_ready_for_0_18=yes
	are_made_by "$PRESENT" "$PRESENT" "$PRESENT"
	on_all serves
}

t_run "three nodes serve with version 0.17.0" prepared
t_run "the patch playbook goes on past held nodes" patched
t_run "so does the role, and names its variable" upgraded
t_run "with that variable the playbook finishes the upgrade" finished_by_playbook
t_run "and so does the role" finished_by_role
