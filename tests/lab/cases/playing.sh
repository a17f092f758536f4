# shellcheck shell=bash disable=SC2034 # the variables are for those who source this
# Runs the role of conf/provisioning/ansible from the client, by Debian's ansible-core over ssh. Sourced by cases/*.sh.
# shellcheck source=signed.sh
. "$LAB_DIR/cases/signed.sh"
# shellcheck source=ssh.sh
. "$LAB_DIR/cases/ssh.sh"

ANSIBLE=$LAB_RUN/ansible

all_have() { [ "$(on_all node_exec cmonha-ui version | grep -cF "$1")" = 3 ] || wrong "not all have $1: $(on_all node_exec cmonha-ui version)"; }

# Sets up what a fleet has anyway: ssh with the control machine's key, and a host key that it knows.
nodes_have_ssh() {
	quietly ssh_between_nodes
	if [ "${LAB_SUITE:-}" != el ]; then
		"$LAB" fetch python3-apt
		LAB_PACKAGE=python3-apt "$LAB" install --parallel "${NODES[@]}"
	fi
	mkdir -p "$ANSIBLE"
	cp -r "$PROVISIONING/ansible/." "$LAB_RUN/known_hosts" "$ANSIBLE"
	install -m 0600 "$LAB_RUN/ssh-key" "$ANSIBLE/key"
	sed "s,https://packages.example.net/cmonha-ui,$WEB_URL/good,; s,^cmonha_ui_key=.*,cmonha_ui_key=$WEB/good/cmonha-ui.asc," \
		"$PROVISIONING/ansible/inventory.ini" >"$ANSIBLE/inventory.ini"
	printf '%s\n' '10.0.0.101 cc1 both' '10.0.0.102 cc2 both' '10.0.0.103 cc3' 'fd00:c::103 cc3' '127.0.1.1 itself' >"$ANSIBLE/hosts"
	echo 'hosts: files' >"$ANSIBLE/nsswitch.conf"
}

# play WORDS...: runs Ansible on the client, which knows only the names in $ANSIBLE/hosts. It logs in as
# PLAY_USER or root, and its output goes to $ANSIBLE/log.
play() {
	# shellcheck disable=SC2016 # for the inner shell
	node_exec client env -C "$ANSIBLE" HOME="$ANSIBLE" ANSIBLE_LOCAL_TEMP="$ANSIBLE/tmp" ANSIBLE_NOCOLOR=1 ANSIBLE_NOCOWS=1 \
		ANSIBLE_SSH_CONTROL_PATH_DIR="$ANSIBLE/cp" ANSIBLE_PIPELINING=1 ANSIBLE_PYTHON_INTERPRETER=/usr/bin/python3 LC_ALL=C.UTF-8 \
		ANSIBLE_SSH_ARGS="-o UserKnownHostsFile=$ANSIBLE/known_hosts -o GlobalKnownHostsFile=/dev/null -o BatchMode=yes -o ControlMaster=auto -o ControlPersist=5" \
		unshare --mount sh -ec 'for file in hosts nsswitch.conf; do mount --bind $file /etc/$file; done; exec "$@"' sh \
		ansible-playbook -i inventory.ini --user "${PLAY_USER:-root}" --private-key "$ANSIBLE/key" "${PLAYBOOK:-site.yml}" "$@" \
		>"$ANSIBLE/log" 2>&1 </dev/null
}
# recap NODE: prints the node's line of the recap, as words: ok=… changed=… failed=…
recap() { sed -n "/^PLAY RECAP/,\$s/^$1 *: //p" "$ANSIBLE/log"; }
played() { play "$@" || wrong "$(grep -E '^(fatal|ERROR|failed)|FAILED' "$ANSIBLE/log" | head -n 5; tail -n 5 "$ANSIBLE/log")"; }

# not_played WORDS VARS: the play is refused with these words, for the variables given as JSON.
not_played() {
	! play ${2:+--extra-vars "$2"} || wrong "it is accepted: ${2:-$1}"
	grep -q "$1" "$ANSIBLE/log" || wrong "$1 is not named: $(grep -E '^(fatal|failed|ERROR)' "$ANSIBLE/log" | head -n 3)"
}

second_run_changes_nothing() {
	local node
	played "$@"
	for node in "${NODES[@]}"; do
		recap "$node" | grep -q 'changed=0 .*failed=0' || wrong "$node: $(recap "$node"); $(grep ^changed: "$ANSIBLE/log")"
	done
}

# A container that reboots only stops, so this boots it, and prints its name. NEW_LEADER is elected during the first reboot.
boot_stopped_nodes() {
	local node
	while [ -e "$LAB_RUN/playing" ]; do
		for node in "${NODES[@]}"; do
			! node_on "$node" || continue
			echo "$node"
			[ -z "${NEW_LEADER:-}" ] || make_leader "$NEW_LEADER"
			NEW_LEADER=
			"$LAB" boot "$node" >&2
		done
		sleep 0.5
	done
}
