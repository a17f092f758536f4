# shellcheck shell=bash
# The README's commands, and then the Ansible role over the cluster that they have made.
# Needs: nodes with the dependencies
# shellcheck source=routes.sh
. "$LAB_DIR/cases/routes.sh"
# shellcheck source=readme-steps.sh
. "$LAB_DIR/cases/readme-steps.sh"
# shellcheck source=playing.sh
. "$LAB_DIR/cases/playing.sh"

installed() {
	signed_repository
	nodes_have_ssh
	quietly readme_install "$PACKAGE"
	quietly readme_set_up cc1
}

state() { on_all node_exec sh -c 'cd /etc/cmonha-ui; md5sum certificate.pem stats.passwords; grep "^[a-z]" cluster.conf' | sort; }

taken_over() {
	local before
	before=$(state)
	wait_until 5 sees_leader || wrong "the user is not logged in"
	played --check --diff
	played
	diff <(echo "$before") <(state) || wrong "the role has changed the cluster"
	wait_until 5 sees_leader || wrong "the role has logged the user out"
}

second_address() {
	local node
	played --extra-vars "{\"cmonha_ui_vip\": [\"$LAB_VIP/24\", \"$LAB_NET.201/24\"], \"cmonha_ui_fail_on\": \"warning\"}"
	for node in "${NODES[@]}"; do SITE=https://$LAB_NET.201 has_the_secrets_of_cc1 "$node"; done
	node_exits 0 cc2 cmonha-ui apply --cluster
}

dead_node() {
	make_leader cc1
	"$LAB" power-off cc3 >/dev/null
	shows cc1
	played --limit cc1,cc2
	grep -q '"warning: .*cc3' "$ANSIBLE/log" || wrong "the play does not name the dead node: $(tail -n 30 "$ANSIBLE/log")"
	node_exits 0 cc1 grep -x 'shared_login = yes' /var/lib/cmonha-ui/cluster.conf
	"$LAB" boot cc3
}

t_run "the README's commands install three nodes" installed
t_route README
t_run "the role's defaults keep its settings, its secrets and its user" taken_over
t_run "another virtual IP gets one new certificate, and apply --cluster still works" second_address
t_run "with --limit, the role works beside a dead node" dead_node
signed_end
