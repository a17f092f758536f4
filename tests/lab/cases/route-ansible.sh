# shellcheck shell=bash
# The life of a cluster that the Ansible role manages, with apt or with dnf. It needs the package of the previous version.
# Needs: new nodes
# shellcheck source=routes.sh
. "$LAB_DIR/cases/routes.sh"
# shellcheck source=playing.sh
. "$LAB_DIR/cases/playing.sh"

secrets() { node_exec "$1" md5sum /etc/cmonha-ui/{certificate.pem,stats.passwords}; }

prepared() {
	PACKAGE=$OLD_PACKAGE signed_repository
	quietly signed_make good "$LAB_RUN/key"
	nodes_have_ssh
}

# The playbook is in a directory of its own, so it cannot find the role by its path.
collection() {
	local git=(git -C "$LAB_RUN/git" -c user.name=lab -c user.email=lab@example.net)
	mkdir -p "$LAB_RUN/git/conf" "$ANSIBLE/own"
	cp -r "$PROVISIONING" "$LAB_RUN/git/conf/"
	"${git[@]}" init -q && "${git[@]}" add . && "${git[@]}" commit -qm sources
	quietly node_exec client env HOME="$ANSIBLE" LC_ALL=C.UTF-8 \
		ansible-galaxy collection install "git+file://$LAB_RUN/git#/conf/provisioning/ansible/" </dev/null
	sed 's/- cmonha_ui$/- cmonha.ui.cmonha_ui/; /any_errors_fatal/d' "$ANSIBLE/site.yml" >"$ANSIBLE/own/site.yml"
	PLAYBOOK=own/site.yml played --extra-vars "cmonha_ui_version=$PREVIOUS"
	all_have "$PREVIOUS"
	secrets cc1 >"$LAB_RUN/secrets"
}

# The user does not log in again, and repeats no request.
work() {
	while [ -e "$LAB_RUN/working" ]; do
		data_from "$SITE" -L -m 30 | grep . || echo "failed $EPOCHSECONDS"
		sleep 0.1
	done >"$LAB_RUN/requests"
}

# reloaded_around TIME: some node has reloaded a HAProxy within two seconds of it.
reloaded_around() {
	local node
	for node in "${NODES[@]}"; do
		node_exec "$node" journalctl -u cmonha-ui-haproxy -u cmonha-ui-leader --since "@$(($1 - 2))" --until "@$(($1 + 2))"
	done >"$LAB_RUN/around"
	grep -q Reloaded "$LAB_RUN/around"
}

# A reload closes idle connections, so a request that arrives at that moment can fail, as cmonha-ui-failover(7) says.
upgrade() {
	local user failed status=0
	all_well
	wait_until 5 has_all_sessions || wrong "the login is not shared"
	: >"$LAB_RUN/working"
	work &
	user=$!
	(played --extra-vars cmonha_ui_version=latest) || status=$?
	rm "$LAB_RUN/working"
	wait "$user"
	failed=$(grep -c failed "$LAB_RUN/requests") || true
	echo "      $failed of $(wc -l <"$LAB_RUN/requests") requests have failed"
	[ "$status" = 0 ] || exit 1
	all_have "$PRESENT"
	[ "$failed" -le 1 ] || wrong "the user has noticed the upgrade"
	[ "$failed" = 0 ] || reloaded_around "$(sed -n 's/^failed //p' "$LAB_RUN/requests")" || wrong "no reload explains the failure"
}

node_leaves() {
	make_leader cc3
	all_well
	sed -i.kept 's/^cc3 .*/& cmonha_ui_state=absent/' "$ANSIBLE/inventory.ini"
	not_played 'cc3 is the leader' ''
	make_leader cc1
	node_exec cc3 systemctl stop cmon
	node_exec cc3 sh -c "echo 'unfinished: [' >>$YAML"
	not_played 'may still use the leader port.*another run will purge' ''
	node_exits 0 cc3 test -e /usr/sbin/cmonha-ui
	node_exec cc3 sh -c "sed -i '/^unfinished/d; s/:10001/:9501/' $YAML && systemctl restart cmon-proxy"
	played
	node_exits 1 cc3 test -e /usr/sbin/cmonha-ui -o -e /etc/cmonha-ui
	node_exits 1 cc2 grep cc3 /var/lib/cmonha-ui/cluster.conf
	shows cc1
}

# As the manual says, the new node's controller joins last.
node_joins() {
	sed "s,^cc3 .*,& cmonha_ui_package=$(readlink -f "$PACKAGE")," "$ANSIBLE/inventory.ini.kept" >"$ANSIBLE/inventory.ini"
	played -v --diff
	! grep -qe 'PRIVATE KEY' -e "$(node_exec cc1 sed -n 's/^admin //p' /etc/cmonha-ui/stats.passwords)" "$ANSIBLE/log" ||
		wrong "the output shows a secret"
	node_exec cc3 systemctl start cmon
	all_well
	has_the_secrets_of_cc1 cc3
	secrets cc3 | cmp - "$LAB_RUN/secrets" || wrong "these are not the secrets of the first play"
	second_run_changes_nothing
}

# The playbook of the collection has no any_errors_fatal.
stops_at_a_failure() {
	PLAYBOOK=own/site.yml not_played 'no further node is changed' '{"cmonha_ui_settings": {"ui": {"stats": 22}}}'
	[ "$(on_all node_exec cat /etc/cmonha-ui/cluster.conf | grep -c 'stats = 22')" = 1 ] || wrong "it has gone on to another node"
}

nobody_is_served() {
	on_all node_exec systemctl stop cmon
	await_plugin CRITICAL
	not_played '"critical: ' ''
}

removal() {
	local node
	played --extra-vars cmonha_ui_state=absent
	for node in "${NODES[@]}"; do
		node_exits 1 "$node" sh -c "find /etc /usr/sbin -name '*cmonha*' | grep . || grep :10001 $YAML"
	done
	[ -z "$(vip_holders)" ] || wrong "the virtual IP is on: $(vip_holders | xargs)"
	second_run_changes_nothing --extra-vars cmonha_ui_state=absent
}

t_run "three machines with ssh, and a repository with two versions" prepared
t_run "the collection installs from a git URL, and its role installs version $PREVIOUS" collection
t_run "a rolling upgrade fails no request of a logged-in user, except one that meets a reload" upgrade
t_route Ansible
t_run "a node is removed, unless it is the leader" node_leaves
t_run "a node is added from a local file and gets the cluster's secrets; the next run changes nothing" node_joins
t_run "the play stops at the first node that fails" stops_at_a_failure
t_run "the last verify fails the play when nobody is served" nobody_is_served
t_run "the cluster is removed, and the next run changes nothing" removal
signed_end
