# shellcheck shell=bash
# With LAB_S9S_LOGIN: the unit that runs s9s lives as long as the check needs it, whatever happens to the others.
# shellcheck source=common.sh
. "$LAB_DIR/cases/common.sh"

UNIT=cmonha-ui-s9s.service

runs() { node_exec "$1" systemctl is-active --quiet "$UNIT"; }
has_ended() { ! runs "$1"; }
shown_by_s9s() {
	make_leader "$1"
	wait_until 10 status_has "$1" '.role == "leader" and .source == "s9s"' || wrong "the check of $1 does not know that it leads"
	page "$1" || wrong "the VIP does not show $1"
}

not_needed() {
	quietly node_sim cc2 habit ping=role
	wait_until 30 has_ended cc2 || wrong "the unit stays although the ping names the role"
}

needed_without_a_watcher() {
	node_exec cc2 systemctl stop cmonha-ui.target
	quietly node_sim cc2 habit ping=no-role
	shown_by_s9s cc2
}

killed_without_a_watcher() {
	kill_unit cc2 "$UNIT" KILL
	shown_by_s9s cc3
	shown_by_s9s cc2
	node_exec cc2 systemctl start cmonha-ui.target
	serves cc2
}

removed() {
	quietly node_exec cc3 cmonha-ui remove
	has_ended cc3 || wrong "the unit outlives the removal"
	! node_exec cc3 systemctl is-failed --quiet "$UNIT" || wrong "the unit has failed"
}

t_run "the role comes from s9s" shown_by_s9s cc1
t_run "the unit ends where the ping names the role" not_needed
t_run "a node whose target is stopped comes to need s9s, and leads" needed_without_a_watcher
t_run "the unit is killed there, and comes back" killed_without_a_watcher
t_run "remove stops it" removed
