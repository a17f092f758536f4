# shellcheck shell=bash disable=SC2034 # the variables are for the cases
# What the cases of `apply --cluster` share.
# shellcheck source=common.sh
. "$LAB_DIR/cases/common.sh"
# shellcheck source=ssh.sh
. "$LAB_DIR/cases/ssh.sh"

CONF=/etc/cmonha-ui/cluster.conf

prepare_ssh() {
	local node
	ssh_between_nodes
	for node in "${NODES[@]}"; do
		"$LAB" copy "$LAB_DIR/forced-command" "$node:/root/forced-command"
		node_exec "$node" sed -i 's,^ssh-,command="exec bash /root/forced-command" &,' /root/.ssh/authorized_keys
	done
}

# cast: the operator works on SOURCE, which is a standby, as is OTHER; ACTIVE has the virtual IP.
cast() {
	wait_until 10 one_holder || wrong "the VIP is on: $(vip_holders | xargs)"
	ACTIVE=$(holder)
	SOURCE=$(other "$ACTIVE")
	OTHER=$(printf '%s\n' "${NODES[@]}" | grep -vx -e "$ACTIVE" -e "$SOURCE")
}

# to_all STATUS [OPTION...]
to_all() { node_exits "$1" "$SOURCE" cmonha-ui apply --cluster "${@:2}"; }
never_said() { ! grep -qF -- "$1" "$LAB_RUN/said" || wrong "\"$1\" is in: $(cat "$LAB_RUN/said")"; }

# set_key NODE KEY VALUE: sets the key in section [ui] of its cluster file.
set_key() { node_exec "$1" sed -i "/^$2 = /d; /^\[ui\]/a $2 = $3" "$CONF"; }
# edit: gives the source's file a setting that it has not had, and that reloads HAProxy.
edit() {
	echo >>"$LAB_RUN/edits"
	set_key "$SOURCE" client_connections $((500 + $(wc -l <"$LAB_RUN/edits")))
}

# at NODE STEP COMMANDS: see ../forced-command.
at() { node_exec "$1" sh -c "cat >/run/at-$2" <<<"$3"; }

# state NODE: prints the administrator's files with their modes, and what is in force.
state() {
	node_exec "$1" sh -c 'cd /etc/cmonha-ui && find -L . /var/lib/cmonha-ui/cluster.conf -name generations -prune -o -type f \
		-printf "%p %m\n" -exec md5sum {} + 2>/dev/null | sort'
}
note_states() {
	local node
	for node in "${NODES[@]}"; do state "$node" >"$LAB_RUN/state.$node"; done
}
is_as_noted() { state "$1" | diff "$LAB_RUN/state.$1" -; }
is_idle() { node_exec "$1" flock -n /run/cmonha-ui/cluster.lock test ! -e /run/cmonha-ui/staged; }

all_are_as_noted() {
	local node
	for node in "${NODES[@]}"; do
		wait_until 15 is_idle "$node" || wrong "the agent on $node has not ended"
		is_as_noted "$node" || wrong "$node is not as it was"
	done
}

# all_have FILE...: all nodes have these files as the source has them; and the source's cluster file is in force
# everywhere.
all_have() {
	local node file
	for node in "${NODES[@]}"; do
		node_exec "$node" cmp "$CONF" /var/lib/cmonha-ui/cluster.conf
		for file in "$CONF" "$@"; do
			cmp <(node_exec "$SOURCE" cat "$file") <(node_exec "$node" cat "$file") || wrong "$node has another $file"
			node_exec "$node" test -s "$file"
		done
	done
}

# in_background: starts the command on the source, where its PID is in /run/operator. `ended STATUS` waits for it.
in_background() {
	# shellcheck disable=SC2016 # for the inner shell
	node_exec "$SOURCE" sh -c 'echo $$ >/run/operator; exec env --default-signal cmonha-ui apply --cluster' >"$LAB_RUN/background" 2>&1 &
	BACKGROUND=$!
}
ended() {
	local status=0
	wait "$BACKGROUND" || status=$?
	cp "$LAB_RUN/background" "$LAB_RUN/said"
	[ "$status" = "$1" ] || wrong "exit status $status, not $1: $(cat "$LAB_RUN/said")"
}
is_held() { wait_until 20 node_exec "$1" test -e /run/held || wrong "$1 was not reached: $(cat "$LAB_RUN/background")"; }
