# shellcheck shell=bash
# The administrator dba, who works at a terminal on cc1, and whose sudo asks for a password. Cases source this file.
# shellcheck source=cluster-common.sh
. "$LAB_DIR/cases/cluster-common.sh"

PASSWORD='a "long" päss\word'

set_dba_password() { node_exec "$1" chpasswd <<<"dba:$2"; }

# add_operator NODE: dba takes over the ssh key that ssh_between_nodes has given to root.
add_operator() {
	node_exec "$1" sh -ec 'useradd -m -s /bin/bash -G sudo dba; rm -r /root/.ssh'
	set_dba_password "$1" "$PASSWORD"
	ssh_give_key "$1" dba
	"$LAB" copy "$LAB_DIR/typed" "$1:/opt/typed"
}

# dba_types STATUS COMMAND [ANSWER...]: runs the command in dba's login shell on cc1, at a terminal. One prompt too many
# gives the status 124.
dba_types() {
	local status=0
	{ [ $# -lt 3 ] || printf '%s\n' "${@:3}"; } |
		node_exec cc1 runuser --login dba --command "python3 /opt/typed $2" >"$LAB_RUN/terminal" || status=$?
	tr -d '\r' <"$LAB_RUN/terminal" >"$LAB_RUN/said"
	[ "$status" = "$1" ] || wrong "$2: exit status $status, not $1: $(cat "$LAB_RUN/said")"
	never_said "$PASSWORD"
}
