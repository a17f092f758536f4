# shellcheck shell=sh
# Which node uses root's password for s9s, with each habit of CMON, and what happens when that password is changed.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"
# shellcheck source=../s9s.sh
. "$repository/tests/hosts/s9s.sh"

# other_habits: prints each value of a habit that is not its default, and one for a number or a text.
other_habits() {
	PYTHONPATH=$repository/tests/sim python3 -Bc '
from cmonsim.habits import HABITS
for name, habit in HABITS.items():
    for value in {"MS": "50", "TEXT": "other"}.get(habit.values, habit.values).split("|"):
        if value != habit.default:
            print(f"{name}={value}")'
}
# retries RUNS HABIT…: with these habits the follower cc2 succeeds by running s9s so many times.
retries() {
	expected=$(($(runs cc2) + $1))
	shift
	sim cc2 habit reset "$@" >/dev/null
	on cc2 cmonha-ui retry-s9s
	label="retry-s9s on a follower with $*"
	is "it succeeds, and s9s has run as often as expected" test "$status $(runs cc2)" = "0 $expected"
}
change_password() { for node in $NODES; do sim "$node" password admin "$1" >/dev/null; done; }
warns() { reports "$1" "any(.problems[].text; test(\"$2.*CMON refused its login on $1: \"))"; }

HOSTS_ELECTIONS=no serve_on_three
install_s9s
record_runs

for other in $(other_habits); do
	case $other in
	follower-ping=* | follower-login=redirect) retries 0 "$other" ;;
	*) retries 1 "$other" ;;
	esac
	[ "$other" != passwords=one-time ] || change_password s9s-secret
	retries 0 "$other" follower-login=redirect
done
says out "This node is a follower, and will try its password when it leads."

habit reset
record_runs
host exec cc2 rm /run/cmonha-ui/s9s.json
on cc2 cmonha-ui verify
says out "s9s could not be compared with the checks (a password is tried only on the leader's node)"
on cc1 cmonha-ui verify
says out "s9s agrees that cc1 leads"
habit ping=no-role follower-login=redirect suspends=yes
for node in $NODES; do run_unit "$node"; done
eventually "cc1 leads" leads cc1
on cc2 cmonha-ui verify
says out "s9s agrees that cc1 leads"
is "no follower has run s9s" test "$(runs cc2) $(runs cc3)" = '0 0'

label="after a change of the password in ClusterControl"
changes=$(reported cc1 .counters.transitions)
for node in cc2 cc3; do exits 0 "$node" systemctl stop cmonha-ui-s9s.service; done
for node in cc2 cc3; do host exec "$node" rm /run/cmonha-ui/s9s.json; done
change_password new
# A quiet leader logs in every five minutes, and at the start of its unit.
exits 0 cc1 systemctl restart cmonha-ui-s9s.service
eventually "monitoring warns of the refusal" warns cc1 "from an earlier list, that it leads"
asks_again cc1
is "cc1 has led without a gap, and without any list" reports cc1 ".role == \"leader\" and .counters.transitions == $changes"
exits 1 cc1 cmonha-ui status
on cc1 cmonha-ui verify
says out "s9s could not be compared with the checks (CMON refused its login"
have_failed 1

label="after an election with the old password"
for node in cc2 cc3; do exits 0 "$node" systemctl start cmonha-ui-s9s.service; done
eventually "cc2 is elected" host lead cc2
eventually "cc1 redirects, and is no longer believed" reports cc1 '.role == "follower"'
is "cc1 still warns" warns cc1 "if it is elected"
eventually "cc2 leads by the Redirects of the others" leads cc2
eventually "cc2 is refused" warns cc2 "that it leads"
eventually "cc3 is elected" host lead cc3
eventually "cc3 leads likewise" leads cc3
eventually "cc3 does not try the password" is_stopped_by cc3 'cc1, cc2'
have_failed 2

label="after a reinstallation"
for node in $NODES; do exits 0 "$node" cmonha-ui remove; done
for node in $NODES; do host exec "$node" sh -c 'rm -f /run/cmonha-ui/s9s* && : >/run/systemd/events'; done
for node in $NODES; do host exec "$node" cmonha-ui apply >"$node.out" 2>&1 & done
for node in $NODES; do run_unit "$node"; done
wait
eventually "cc3 still does not try the password" is_stopped_by cc3 'cc1, cc2'
for node in cc1 cc2; do eventually "$node remembers its refusal" is_stopped_by "$node" "$node"; done
have_failed 2

label="after the correction"
exits 0 cc3 systemctl stop cmonha-ui-s9s.service
for node in $NODES; do set_password "$node" new; done
exits 0 cc3 systemctl start cmonha-ui-s9s.service
eventually "cc3 logs in, although its unit has not seen the change" reports cc3 '.role == "leader" and all(.problems[]; .kind != "controller")'
eventually "no refusal and no warning is left" all_report '.s9s.refusals == 0 and all(.problems[]; .kind != "controller")'
have_failed 2
