# shellcheck shell=bash
# The role and the patch playbook, run by an ordinary user who becomes root by sudo with a password. That user's login prints
# text after every command at a terminal. The plays use the first ansible-playbook in PATH, so this file can try other versions.
# Needs: nodes with the dependencies
# shellcheck source=routes.sh
. "$LAB_DIR/cases/routes.sh"
# shellcheck source=playing.sh
. "$LAB_DIR/cases/playing.sh"

PLAY_USER=alice

# The last text is the mark by which systemd 258 and later end a session. It differs each time, and has no line break.
add_operator() {
	node_exec "$1" sh -c 'cd /usr/local/bin && cat >talkative && chmod +x talkative' <<-'END'
		#!/bin/sh
		/bin/sh "$@"
		status=$?
		[ ! -t 1 ] || printf '[audit] logged out\n[]\n\033]3008;end=%s\033\\' "$(cat /proc/sys/kernel/random/uuid)"
		exit $status
	END
	node_exec "$1" sh -ec "useradd -m -s /usr/local/bin/talkative $PLAY_USER; echo $PLAY_USER:secret | chpasswd
		echo '$PLAY_USER ALL = (root) ALL' >/etc/sudoers.d/operator; rm /root/.ssh/authorized_keys"
	ssh_give_key "$1" "$PLAY_USER"
}

prepared() {
	nodes_have_ssh
	on_all add_operator
	sed -i '/^cmonha_ui_\(repository\|key\)/d' "$ANSIBLE/inventory.ini"
	printf '%s\n' ansible_become_password=secret "cmonha_ui_package=$(readlink -f "$PACKAGE")" >>"$ANSIBLE/inventory.ini"
	echo "      $(ansible-playbook --version </dev/null 2>&1 | head -n 1)"
}

installs() {
	played
	all_well
	has_the_secrets_of_cc1 cc3
	shows "$(settled_leader)"
}

# The node still accepts logins for a while after the command to reboot, as one does whose database is slow to stop.
patches_one_node() {
	local booter status=0
	make_leader cc1
	node_exits 0 cc3 systemd-run --remain-after-exit --property 'ExecStop=/bin/sleep 10' \
		--property 'After=ssh.service systemd-user-sessions.service' true
	: >"$LAB_RUN/playing"
	boot_stopped_nodes >"$LAB_RUN/rebooted" &
	booter=$!
	(PLAYBOOK=playbooks/patch.yml played --limit cc3 --extra-vars 'cmonha_ui_patch_packages=haproxy cmonha_ui_patch_settle=2') ||
		status=$?
	rm "$LAB_RUN/playing"
	wait "$booter"
	[ "$status" = 0 ] || exit 1
	[ "$(cat "$LAB_RUN/rebooted")" = cc3 ] || wrong "the playbook has ended before cc3 was rebooted"
	node_exits 1 cc3 test -e /var/lib/cmonha-ui/drain
	all_well
}

# With --limit, the other nodes are read by another task.
changes_one_node() {
	quietly openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90 -subj /CN=cc.example.com \
		-keyout "$ANSIBLE/given.key" -out "$ANSIBLE/given.crt"
	played --limit cc3 --extra-vars 'cmonha_ui_certificate=given.crt cmonha_ui_certificate_key=given.key cmonha_ui_fail_on=never'
	node_exec client curl -sS -m 30 -o /dev/null --cacert "$ANSIBLE/given.crt" --connect-to "::$(node_address cc3):" \
		https://cc.example.com:81/ || wrong "cc3 does not present the given certificate"
	node_exits 1 cc3 test -e /var/lib/cmonha-ui/ansible-trial.json
}

t_run "three machines admit only an ordinary user, whose login prints text" prepared
t_run "the role becomes root by sudo, and installs the cluster" installs
t_run "the patch playbook becomes root by sudo, and waits until the node has rebooted" patches_one_node
t_run "the role gives one node a certificate, and finds that node well afterwards" changes_one_node
