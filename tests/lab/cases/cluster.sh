# shellcheck shell=bash
# `apply --cluster` over real ssh, in short; cluster-failures.sh has the rest.
# shellcheck source=cluster-common.sh
. "$LAB_DIR/cases/cluster-common.sh"

PASSWORDS=/etc/cmonha-ui/stats.passwords

dry_run_changes_nothing() {
	cast
	edit
	node_exec "$SOURCE" sh -c "printf 'admin planted-secret\nstats planted-secret\n' >$PASSWORDS"
	node_exec "$OTHER" sh -c "echo '# a draft' >>$CONF"
	note_states
	to_all 0 --dry-run
	said "^$ACTIVE: would change" '^\+client_connections = ' "^$PASSWORDS differs" 'has edits that were never applied'
	never_said planted-secret
	all_are_as_noted
}

# The active node is last, so both standbys have the change when it is lost.
lost_node_undoes_all() {
	cast
	at "$ACTIVE" apply hang_up
	to_all 69
	said "^$SOURCE: restored" "^$OTHER: restored" "^$ACTIVE: unreachable, so it may have either configuration"
	all_are_as_noted
	node_exec "$ACTIVE" journalctl -q -t cmonha-ui | grep -q 'undoing its change' || wrong "the lost node has not applied and undone"
	prints 'apply --cluster was given up' "$SOURCE" cmonha-ui history || wrong "the history lacks the undo"
}

second_run_converges() {
	local kept
	cast
	every_try to_all 0
	said "^verified: 3 nodes have the same settings; $ACTIVE has the virtual IP" '^the UI is at '
	[ "$(sed -n 's/: .*applied generation.*//p' "$LAB_RUN/said" | xargs)" = "$SOURCE $OTHER $ACTIVE" ] ||
		wrong "not one line for each node, the active one last: $(cat "$LAB_RUN/said")"
	never_said 'apply the same'
	all_have "$PASSWORDS"
	kept=$(sed -n "s/^$OTHER: .*never applied; it is kept as //p" "$LAB_RUN/said")
	node_exec "$OTHER" grep -q '^# a draft' "$kept" || wrong "the draft is not kept: $(cat "$LAB_RUN/said")"
	[ "$(node_exec "$OTHER" stat -c %a "$PASSWORDS" "$kept" | xargs)" = '600 600' ] || wrong "others can read the files"
	node_exec "$OTHER" curl -fsS -m 5 -o /dev/null -u stats:planted-secret "http://$LAB_VIP:9600/"
}

t_run "the nodes have ssh" prepare_ssh
t_run "apply --cluster --dry-run shows the differences, but no secret, and changes nothing" dry_run_changes_nothing
t_run "a node is lost during its apply: it undoes that alone, and the others are restored" lost_node_undoes_all
t_run "the second run converges, the active node last, and keeps a peer's draft aside" second_run_converges
