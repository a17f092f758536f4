# shellcheck shell=bash
# `apply --cluster` from new nodes on, and everything that can go wrong with it.
# shellcheck source=cluster-common.sh
. "$LAB_DIR/cases/cluster-common.sh"

CERTIFICATE=/etc/cmonha-ui/tls/ui.crt KEY=/etc/cmonha-ui/tls/ui.key
TEMPLATES=/etc/cmonha-ui/templates

first_run_is_undone() {
	local node
	for node in "${NODES[@]}"; do
		node_exec "$node" sh -ec "cmonha-ui remove >/dev/null 2>&1; rm -f $CONF /etc/cmonha-ui/stats.passwords"
	done
	SOURCE=cc1
	node_exits 0 cc1 cmonha-ui init --vip "$LAB_VIP/24" --node cc1=10.0.0.101,cc2=10.0.0.102,cc3=10.0.0.103 --forward 81:80 --set ui.follow=no
	said 'apply --cluster'
	note_states
	at cc3 apply exit
	to_all 69
	said '^cc2: copied cluster.conf, stats.passwords' '^cc2: restored'
	all_are_as_noted
	[ -z "$(vip_holders)" ] || wrong "the VIP is still on $(vip_holders)"
}

whole_cluster_from_one_node() {
	SOURCE=cc1
	to_all 0
	all_have /etc/cmonha-ui/stats.passwords
	page_of_leader 15
	note_states
	to_all 0
	said '^cc1: nothing to do' '^cc2: nothing to do' '^cc3: nothing to do'
	all_are_as_noted
}

# lost_at STEP COMMANDS PATTERN: the failure happens on the active node, which is the last.
lost_at() {
	cast
	edit
	note_states
	at "$ACTIVE" "$1" "$2"
	to_all 69
	said "^$ACTIVE: the connection was lost" "$3"
	all_are_as_noted
}

# A node that is not told to commit undoes the change, and one that is told keeps it.
lost_at_commit() {
	cast
	edit
	note_states
	at "$OTHER" commit 'hang_up; exit'
	at "$ACTIVE" commit hang_up
	to_all 69
	said "^$SOURCE: has the new configuration" "^$OTHER: unreachable, so it may have either configuration" 'run the command again'
	wait_until 15 is_idle "$OTHER"
	is_as_noted "$OTHER"
	node_exec "$ACTIVE" cat /var/lib/cmonha-ui/cluster.conf | cmp - <(node_exec "$SOURCE" cat "$CONF")
	to_all 0
	all_have
}

lost_at_undo() {
	cast
	at "$OTHER" undo 'hang_up; exit'
	lost_at apply 'hang_up; exit' "^$OTHER: unreachable, so it may have either configuration"
}

# The command runs in the background, and waits on the active node until /run/held is removed there.
run_until_last_node() {
	at "$ACTIVE" apply hold
	in_background
	is_held "$ACTIVE"
}

# Neither end sees the connection close.
silent_network() {
	cast
	edit
	note_states
	run_until_last_node
	"$LAB" block "$SOURCE" "$ACTIVE" >/dev/null
	trap '"$LAB" heal' EXIT
	node_exec "$ACTIVE" rm /run/held
	ended 69
	said "^$ACTIVE: unreachable, so it may have either configuration.*does not report its status"
	all_are_as_noted
}

# operator_gets SIGNAL STATUS: the command gets the signal while the last node is applied.
operator_gets() {
	cast
	edit
	note_states
	run_until_last_node
	node_exec "$SOURCE" sh -c "kill -$1 \$(cat /run/operator)"
	node_exec "$ACTIVE" rm /run/held
	ended "$2"
	all_are_as_noted
}

two_operators() {
	cast
	edit
	run_until_last_node
	node_exits 75 "$ACTIVE" cmonha-ui apply --cluster
	said "is running, by root on $SOURCE since" 'no node was changed'
	node_exec "$ACTIVE" rm /run/held
	ended 0
	all_have
}

two_operators_at_the_same_moment() {
	local first=0 second=0
	cast
	edit
	set_key "$OTHER" client_connections 400
	in_background
	node_exec "$OTHER" cmonha-ui apply --cluster >"$LAB_RUN/said" 2>&1 || second=$?
	wait "$BACKGROUND" || first=$?
	[[ "$first $second" =~ ^(0 75|75 0)$ ]] || wrong "exit statuses $first and $second: $(cat "$LAB_RUN/background" "$LAB_RUN/said")"
	all_have
}

new_certificate() {
	node_exec "$SOURCE" sh -ec "mkdir -p ${KEY%/*}; openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90 \
		-subj /CN=$1 -addext subjectAltName=IP:$LAB_VIP -keyout $KEY -out $CERTIFICATE 2>/dev/null"
}
shows_certificate() { node_exec client curl -skv -m 3 "https://$(node_address "$1"):81/" 2>&1 | grep -q "subject: CN *= *$2"; }

certificate_and_templates() {
	local node
	cast
	new_certificate first
	set_key "$SOURCE" certificate "$CERTIFICATE"
	node_exec "$SOURCE" cp /usr/share/cmonha-ui/templates/{no-leader.http,haproxy.cfg} "$TEMPLATES"
	node_exec "$OTHER" cp /usr/share/cmonha-ui/templates/watch.conf "$TEMPLATES"
	to_all 0 --dry-run
	said "^$KEY is new"
	never_said "$(node_exec "$SOURCE" sed -n 2p "$KEY")"
	to_all 0
	said "^$OTHER: $TEMPLATES/watch.conf is removed"
	all_have "$CERTIFICATE" "$KEY" "$TEMPLATES"/{no-leader.http,haproxy.cfg}
	node_exec "$OTHER" test ! -e "$TEMPLATES/watch.conf"
	for node in "${NODES[@]}"; do
		[ "$(node_exec "$node" stat -c %a "$KEY")" = 600 ] || wrong "others can read the key on $node"
		shows_certificate "$node" first || wrong "$node does not serve the certificate"
	done
}

# A renewal makes no generation, and is undone all the same.
renewal_is_undone() {
	cast
	new_certificate second
	at "$ACTIVE" apply exit
	to_all 69
	said "^$OTHER: copied ui.crt, ui.key" "^$OTHER: restored"
	shows_certificate "$OTHER" first || wrong "$OTHER does not serve the certificate before"
	to_all 0
	shows_certificate "$ACTIVE" second || wrong "$ACTIVE does not serve the new certificate"
}

bad_template_changes_nothing() {
	cast
	node_exec "$SOURCE" sh -c "echo no-such-keyword >$TEMPLATES/haproxy.cfg"
	note_states
	to_all 69
	said "^$ACTIVE: haproxy rejects the new haproxy.cfg" 'no node was changed'
	said 'parsing \[haproxy.cfg:1\]'
	never_said /staged
	all_are_as_noted
	node_exec "$SOURCE" rm -f "$TEMPLATES"/{no-leader.http,haproxy.cfg}
	to_all 0
}

# The preflight finds the port; with --force only HAProxy does, after two nodes have the change.
port_in_use_on_one_node() {
	cast
	node_exec "$ACTIVE" systemd-run -q --unit squatter systemd-socket-activate -a -l 0.0.0.0:82 cat
	trap 'node_exec "$ACTIVE" systemctl stop squatter; set_key "$SOURCE" forward 81:80' EXIT
	wait_until 5 prints ':82 ' "$ACTIVE" ss -Htln
	set_key "$SOURCE" forward '81:80, 82:443'
	note_states
	to_all 78
	said "^$ACTIVE: $CONF:[0-9]+: .*82" "the check has failed on $ACTIVE\$"
	all_are_as_noted
	to_all 69 --force
	said "the apply has failed on $ACTIVE" "^$SOURCE: restored" "^$OTHER: restored" "^$ACTIVE: restored"
	all_are_as_noted
}

# The active node does not learn of the second address, and the others do not take it while they are standbys.
failed_verification_is_undone() {
	cast
	node_exec "$SOURCE" sed -i "s|^vip = .*|&, $LAB_NET.201/24|" "$CONF"
	trap 'node_exec "$SOURCE" sed -i "/^vip = /s/,.*//" "$CONF"' EXIT
	note_states
	to_all 69 --skip "$ACTIVE"
	said "the verification has failed: no node that answers has the virtual IP $LAB_NET.201" "^$OTHER: restored"
	all_are_as_noted
}

unreachable_node_is_skipped() {
	cast
	edit
	note_states
	node_exec "$OTHER" systemctl stop ssh.service
	trap 'node_exec "$OTHER" systemctl start ssh.service' EXIT
	to_all 69
	said "^$OTHER: cannot be reached .*refused" "add --skip $OTHER\$"
	all_are_as_noted
	to_all 0 --skip "$OTHER"
	said "^$OTHER: skipped" '^verified: 2 nodes'
	is_as_noted "$OTHER"
	node_exec "$OTHER" systemctl start ssh.service
	to_all 0 --skip "$SOURCE"
	all_have
}

# known_hosts_by SED-SCRIPT: writes root's known_hosts on the source, without the keys that ssh has learned since.
known_hosts_by() { sed "$1" "$LAB_RUN/known_hosts" | node_exec "$SOURCE" sh -c 'cat >/root/.ssh/known_hosts'; }

host_keys_are_checked() {
	cast
	trap 'known_hosts_by ""; node_exec "$SOURCE" rm /root/.ssh/config' EXIT
	node_exec "$SOURCE" sh -c 'echo StrictHostKeyChecking no >/root/.ssh/config'
	known_hosts_by "/^$OTHER,/d; /^$ACTIVE,/d; s/^$SOURCE,[^ ]*/$ACTIVE,$(node_address "$ACTIVE")/"
	node_exits 69 "$SOURCE" setsid -w cmonha-ui apply --cluster
	said "^$OTHER: its host key is not known" "^$ACTIVE: its host key is not the one"
	[ "$(node_exec "$SOURCE" grep -c . /root/.ssh/known_hosts)" = 1 ] || wrong "a key was accepted"
}

host_key_is_asked_about() {
	cast
	known_hosts_by "/^$OTHER,/d"
	: >"$LAB_RUN/said"
	# shellcheck disable=SC2094 # the answer follows the question
	{
		wait_until 15 grep -q 'continue connecting' "$LAB_RUN/said"
		echo yes
		wait_until 30 grep -qE "^$ACTIVE: |no node was changed" "$LAB_RUN/said"
	} | node_exec "$SOURCE" script -qefc 'cmonha-ui apply --cluster --dry-run' /dev/null >"$LAB_RUN/said"
	said 'fingerprint is' "^$OTHER: (nothing to do|would change)"
}

missing_package() {
	cast
	node_exec "$OTHER" mv /usr/sbin/cmonha-ui /usr/sbin/away
	trap 'node_exec "$OTHER" mv /usr/sbin/away /usr/sbin/cmonha-ui' EXIT
	to_all 69
	said "^$OTHER: cmonha-ui is not installed"
}

# The operator's ssh knows one node only by its name.
operator_with_sudo() {
	local node rule='alice ALL = (root) NOPASSWD: /usr/sbin/cmonha-ui hook cluster-agent'
	cast
	edit
	for node in "${NODES[@]}"; do
		node_exec "$node" useradd -m -p '*' alice
		ssh_give_key "$node" alice
		[ "$node" = "$OTHER" ] || node_exec "$node" sh -c 'cat >/etc/sudoers.d/alice' <<<"$rule"
	done
	node_exec "$SOURCE" sed -i "s/^$ACTIVE,[^ ]*/alias/" /home/alice/.ssh/known_hosts
	printf 'Host %s\nHostName %s\nHostKeyAlias alias\n' "$ACTIVE" "$(node_address "$ACTIVE")" | node_exec "$SOURCE" sh -c 'cat >/home/alice/.ssh/config'
	node_exits 69 "$SOURCE" setsid -w runuser -u alice -- cmonha-ui apply --cluster
	said "^$OTHER: cannot become root .*password is required" "add --skip $OTHER\$"
	node_exec "$OTHER" sh -c 'cat >/etc/sudoers.d/alice' <<<"$rule"
	node_exits 0 "$SOURCE" runuser -u alice -- cmonha-ui apply --cluster
	all_have "$KEY"
	prints "alice on $SOURCE" "$ACTIVE" cmonha-ui history || wrong "the history does not name the operator"
}

# refused_by_sudo SETTING PATTERN: must run after operator_with_sudo.
refused_by_sudo() {
	cast
	node_exec "$OTHER" sh -c "echo 'Defaults $1' >/etc/sudoers.d/strict"
	trap 'node_exec "$OTHER" rm /etc/sudoers.d/strict' EXIT
	node_exits 69 "$SOURCE" runuser -u alice -- cmonha-ui apply --cluster --dry-run
	said "^$OTHER: $2"
	grep -m 1 -oE '(Cmnd_Alias |Defaults!)[^"]*' "$LAB_RUN/said" | node_exec "$OTHER" sh -c 'cat >>/etc/sudoers.d/strict'
	node_exits 0 "$SOURCE" runuser -u alice -- cmonha-ui apply --cluster --dry-run
}

t_run "the nodes have ssh" prepare_ssh
t_run "a first run that fails leaves new nodes as they were" first_run_is_undone
t_run "init and apply --cluster give a whole cluster; a second run has nothing to do" whole_cluster_from_one_node
t_run "lost before the lock" lost_at lock 'hang_up; exit' 'no node was changed'
t_run "lost while it locks" lost_at lock hang_up 'no node was changed'
t_run "lost before the check" lost_at check 'hang_up; exit' 'no node was changed'
t_run "lost during the check" lost_at check hang_up 'no node was changed'
t_run "lost before the apply" lost_at apply 'hang_up; exit' 'it reports its earlier settings'
t_run "lost during the apply" lost_at apply hang_up 'may have either configuration'
t_run "lost before the undo" lost_at_undo
t_run "lost before and during the commit: the next run converges" lost_at_commit
t_run "the network to a node falls silent before the commit" silent_network
t_run "the operator presses Ctrl-C" operator_gets INT 75
t_run "the operator's command is killed" operator_gets KILL 137
t_run "a second operator is told who is at work" two_operators
t_run "of two operators who begin at the same moment, one gets through" two_operators_at_the_same_moment
t_run "a certificate, its key and own templates reach all nodes" certificate_and_templates
t_run "a renewed certificate is taken back when a node fails" renewal_is_undone
t_run "a template that HAProxy rejects changes no node" bad_template_changes_nothing
t_run "a port is in use on one node" port_in_use_on_one_node
t_run "a change that leaves a virtual IP without a holder is undone" failed_verification_is_undone
t_run "an unreachable node is named first, and can be skipped" unreachable_node_is_skipped
t_run "unknown and changed host keys are refused, whatever ssh's configuration says" host_keys_are_checked
t_run "on a terminal, ssh asks about an unknown host key" host_key_is_asked_about
t_run "a node without the package" missing_package
t_run "an operator who is not root, with and without sudo" operator_with_sudo
t_run "sudo wants a terminal: the advice helps" refused_by_sudo requiretty 'cannot become root .*must have a tty'
t_run "sudo forbids other programs: the advice helps" refused_by_sudo noexec 'sudo lets cmonha-ui start no program'
