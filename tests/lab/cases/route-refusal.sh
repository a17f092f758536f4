# shellcheck shell=bash
# The role and the patch playbook at a site whose firewall needs a step before the upgrade from 0.17.0, with apt or with dnf.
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
	on_all node_exec nft 'table inet site { chain input { type filter hook input priority 0; tcp dport 10002 accept; }; }'
}

# is_refused WORDS...: the play fails, and shows the package's reason.
is_refused() {
	! play "$@" || wrong "the play succeeds"
	grep -q 'needs a step first' "$ANSIBLE/log" || wrong "no reason is shown: $(grep -E '^(fatal|failed|ERROR)' "$ANSIBLE/log" | head -n 3)"
	all_have 0.17.0
	on_all serves
}

patched() {
	PLAYBOOK=playbooks/patch.yml
	is_refused
	played --limit cc3 --extra-vars cmonha_ui_ready_for_0_18=yes
	prints "$PRESENT" cc3 cmonha-ui version || wrong "cc3 is not upgraded"
}

upgraded() {
	played --extra-vars 'cmonha_ui_version=latest cmonha_ui_ready_for_0_18=yes'
	all_have "$PRESENT"
}

t_run "three nodes serve with version 0.17.0, and have a rule for port 10002" prepared
t_run "the role stops at the first node, and shows why" is_refused --extra-vars cmonha_ui_version=latest
t_run "so does the patch playbook, until its variable confirms the step" patched
t_run "with that variable the role upgrades the other nodes" upgraded
