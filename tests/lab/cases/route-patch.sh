# shellcheck shell=bash
# The collection's playbook updates and reboots a cluster, with apt or with dnf, while a user works. The update is that of
# cmonha-ui itself, so the versions differ on the way. It needs the package of the previous version.
# Needs: nodes with the dependencies
# shellcheck source=routes.sh
. "$LAB_DIR/cases/routes.sh"
# shellcheck source=playing.sh
. "$LAB_DIR/cases/playing.sh"
# shellcheck source=readme-steps.sh
. "$LAB_DIR/cases/readme-steps.sh"

PLAYBOOK=playbooks/patch.yml
if [[ $PACKAGE = *.rpm ]]; then
	PINNED=cmonha-ui-$PREVIOUS FAULT_FILE=/etc/yum.repos.d/fault.repo FAULT=$'[fault]\nbaseurl=file:///missing'
else
	PINNED=cmonha-ui=$PREVIOUS FAULT_FILE=/etc/apt/apt.conf.d/fault FAULT='DPkg::Pre-Invoke { "false"; };'
fi

prepared() {
	"$LAB" publish "$OLD_PACKAGE"
	LAB_PACKAGE=$PINNED "$LAB" install --parallel "${NODES[@]}"
	nodes_have_ssh
	echo cmonha_ui_patch_settle=2 >>"$ANSIBLE/inventory.ini"
	make_leader cc1
	quietly readme_set_up cc1
	all_have "$PREVIOUS"
	on_all starts_slowly
}
# After each reboot the playbook must wait for the controller.
starts_slowly() { node_exec "$1" sh -c "sed -i '/^ExecStart/s/\$/ --habit start-delay=30000/' /etc/systemd/system/cmon.service && systemctl daemon-reload"; }

# Prints the status of each request. The user logs in again when asked to. A move of the virtual IP breaks a connection that is
# open at that moment, which is printed as "moved". One that is refused or times out, with curl's status 7 or 28, has no such excuse.
work() {
	local status error before
	while [ -e "$LAB_RUN/playing" ]; do
		error=0 before=$(vip_holders)
		status=$(browser -L -m 60 -o /dev/null -w '%{http_code}' -d '{"operation":"getAllClusterInfo"}' "$SITE/single/v2/clusters") || error=$?
		[[ $error =~ ^(0|7|28)$ || $(vip_holders) = "$before" ]] || status=moved
		echo "$status"
		[ "$status" != 401 ] || wait_until 5 log_in "$SITE" -m 60 || true
		sleep 0.3
	done
}

# attended "NODE..." LOGINS COMMAND...: the command reboots these nodes in this order, costs the user at most so many logins
# and nothing else, and leaves no drain.
attended() {
	local node jobs=() status=0
	wait_until 5 has_all_sessions || wrong "the login is not shared"
	: >"$LAB_RUN/playing"
	work >"$LAB_RUN/requests" &
	jobs+=($!)
	boot_stopped_nodes >"$LAB_RUN/rebooted" &
	jobs+=($!)
	("${@:3}") || status=$?
	rm "$LAB_RUN/playing"
	wait "${jobs[@]}"
	echo "      the user's requests: $(sort "$LAB_RUN/requests" | uniq -c | awk '{ print $1, "with status", $2 }' | paste -sd,)"
	[ "$status" = 0 ] || exit 1
	[ "$(xargs <"$LAB_RUN/rebooted")" = "$1" ] || wrong "rebooted: $(xargs <"$LAB_RUN/rebooted"); $(grep ^fatal "$ANSIBLE/log")"
	for node in "${NODES[@]}"; do node_exits 1 "$node" test -e /var/lib/cmonha-ui/drain; done
	[ "$(grep -c 401 "$LAB_RUN/requests")" -le "$2" ] || wrong "the user had to log in too often"
	[ "$(grep -vE '401|moved' "$LAB_RUN/requests" | sort -u)" = 200 ] || wrong "requests have failed"
}

keeps_other_drains() {
	node_exits 0 cc2 env SUDO_USER=alice cmonha-ui drain
	not_played 'cc2: it is drained by alice' cmonha_ui_patch_timeout=1
	node_exits 0 cc2 cmonha-ui undrain
	said 'no longer drained'
}

stops_midway() {
	node_exec cc2 tee "$FAULT_FILE" <<<"$FAULT" >/dev/null
	attended cc3 0 not_played 'cc2 has failed, so no further node is patched.*Not finished: cc1,cc2' \
		'cmonha_ui_patch_reboot=y cmonha_ui_patch_packages=cmonha-ui,haproxy'
	prints "$PRESENT" cc3 cmonha-ui version || wrong "cc3 was not updated"
	prints "$PREVIOUS" cc1 cmonha-ui version || wrong "cc1 was updated after the failure"
	node_exec cc2 rm "$FAULT_FILE"
}

# The drain is what a run leaves behind when it is killed.
runs_again() {
	node_exits 0 cc2 cmonha-ui drain --reason "$(sed -n 's/^ *__cmonha_ui_reason: //p' "$ANSIBLE/$PLAYBOOK")"
	NEW_LEADER=cc2 attended 'cc3 cc1 cc2' 1 played
	all_have "$PRESENT"
	node_exits 0 cc1 cmonha-ui status --cluster
}

only_updates() {
	not_played 'not a valid boolean' cmonha_ui_patch_reboot=perhaps
	attended '' 0 played --limit cc3 --extra-vars cmonha_ui_patch_reboot=no
}

t_run "three nodes with ssh serve with version $PREVIOUS" prepared
t_run "the playbook does not begin while an administrator has drained a node" keeps_other_drains
t_run "it stops at an update that fails, and leaves no drain" stops_midway
t_run "a second run ends an interrupted run's drain, takes a new leader last, and costs the user one login" runs_again
t_run "it reboots no node if the variable says no, and refuses what is no boolean" only_updates
