# shellcheck shell=sh
# Controllers whose ping names no role: what happens without s9s, and when CMON refuses its login. These followers redirect no
# request without credentials, so every node logs in; s9s-password.sh has the others.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"
# shellcheck source=../s9s.sh
. "$repository/tests/hosts/s9s.sh"

own_controller_answers() {
	host exec "$1" curl -sk -m 2 -d '{"operation":"ping"}' https://127.0.0.1:10001/v2/controller | grep -q request_status
}
is_suspended() { sim cc1 status | jq -e '.suspended == ["admin"]'; }
suspend_account() {
	until is_suspended; do
		host exec cc1 curl -sk -d '{"operation":"authenticateWithPassword","user_name":"admin","password":"wrong"}' \
			-o /dev/null https://127.0.0.1:9501/v2/auth || return
	done
}

# hold_logins HOST takes the lock of that node's logins, as a command does, until release_logins HOST.
hold_logins() {
	host exec "$1" flock /run/cmonha-ui/s9s.lock sh -c 'mkfifo /run/held && cat /run/held && rm /run/held' &
	eventually "the logins of $1 are held back" host exec "$1" test -p /run/held
}
release_logins() { host exec "$1" sh -c ': >/run/held'; }

serve_on_three

habit ping=no-role follower-login=redirect-logins suspends=yes
exits 0 cc1 cmonha-ui apply
says err "nobody can be served at the virtual IP, because no controller is known to lead. cc1 says: The controller's reply contains no role."
label="without s9s"
eventually "users are sent to no node" all_report '.shown == false'
for node in $NODES; do
	eventually "the web UI of $node keeps its controller" own_controller_answers "$node"
done
is "no check takes its own controller for the leader" all_report '.web_ui.reaches_leader == false'
exits 1 cc2 cmonha-ui verify
lacks out 'ok: controller of'
says out 'With CMON HA the role must then come from s9s: make "s9s controller --list" work for root'

# The nodes start one after the other; in s9s-times.sh they start together.
install_s9s
for node in $NODES; do set_password "$node" mistyped; done
for pair in cc1/cc1 cc2/cc2 'cc3/cc1, cc2'; do
	run_unit "${pair%/*}"
	label="with a wrong password on all nodes"
	eventually "${pair%/*} names the refusal" is_stopped_by "${pair%/*}" "${pair#*/}"
done
exits 1 cc1 cmonha-ui status
says out 'the credentials are wrong, or the account is suspended'
says out 'run "cmonha-ui retry-s9s" on cc1'
exits 1 cc1 grep -r mistyped /run/cmonha-ui /var/lib/cmonha-ui
have_failed 2

for node in $NODES; do
	host exec "$node" sh -c 'echo "color = auto" >>/etc/s9s.conf'
	configure "$node" "$NODES" ui.forward=81:443 ui.client_connections=777
done
# The nodes run this side by side, since each waits in vain for a leader.
for node in $NODES; do host exec "$node" cmonha-ui apply >"$node.out" 2>&1 & done
wait
for node in $NODES; do says "$node.out" client_connections; done
on cc3 cmonha-ui verify
says out "s9s could not be compared with the checks (CMON refused its login"
# This imitates the state after a boot.
for node in $NODES; do exits 0 "$node" systemctl stop cmonha-ui-s9s.service; done
for node in $NODES; do host exec "$node" sh -c 'rm /run/cmonha-ui/s9s*'; done
for node in $NODES; do run_unit "$node"; done
label="after an edit of other settings, an apply, a verify and a new start"
eventually "every node names the refusal" all_report '.explanation | test("CMON refused its login on cc")'
have_failed 2

label="with the right password on cc1 and cc3, which only root can read"
set_password cc3 s9s-secret
asks_again cc3
set_password cc1 s9s-secret
eventually "cc1 leads" leads cc1
eventually "cc3 finds its role again" reports cc3 '.role == "follower"'
is "cc2 remembers its refusal" reports cc2 '.s9s.refusals == 1'
set_password cc2 s9s-secret
eventually "cc2 finds its role again" reports cc2 '.role == "follower" and .s9s.refusal == null'
have_failed 2
on cc2 cmonha-ui verify
says out 'ok: controller of cc1: CMON HA, role "leader" by s9s, replies in'
says out "s9s agrees that cc1 leads"
says out 'note: the role comes from s9s, which has no key in s9s_home'

label="with a wrong password on the leader's node alone"
changes=$(reported cc1 .counters.transitions)
# If the file changed during a login, the node would take the new password for a correction of the refused one, and try it again.
hold_logins cc1
set_password cc1 mistyped
release_logins cc1
wait
eventually "cc1 warns that it relies on the others" reports cc1 'any(.problems[]; .text | test("knows only from the others.*refused its login"))'
is "cc1 has led without a gap" reports cc1 ".role == \"leader\" and .counters.transitions == $changes"
is_not "cc1 passes on no list of the others" host exec cc1 sh -c 'curl -sI http://127.0.0.1:9201/health | grep Listed-Leader'
exits 0 cc3 systemctl stop cmonha-ui-s9s.service
sim cc1 fault refuse >/dev/null
eventually "cc1 loses its controller" reports cc1 '.reason == "refused"'
sim cc1 fault none >/dev/null
asks_again cc2
asks_again cc1
eventually "one list is no majority" reports cc1 '.reason == "s9s-failed"'
exits 0 cc3 systemctl start cmonha-ui-s9s.service
eventually "two lists are one" reports cc1 '.role == "leader"'
have_failed 3
set_password cc1 s9s-secret
eventually "cc1 has its own list again" reports cc1 '.s9s.refusals == 0 and .problems == []'

# Each node logs in at its own pace, so any of them can be the last to learn of a suspension.
for order in 'cc1 cc2 cc3' 'cc2 cc3 cc1'; do
	label="with a suspended account, and logins in the order $order"
	refused=${order% *} last=${order##* }
	for node in $NODES; do hold_logins "$node"; done
	is "a visitor has the account suspended" suspend_account
	failures=$(failed_logins)
	for node in $refused; do
		release_logins "$node"
		eventually "$node reports one refusal" reports "$node" '.s9s.refusals == 1'
	done
	release_logins "$last"
	wait
	eventually "$last names the refusals of the others" is_stopped_by "$last" "${refused% *}, ${refused#* }"
	have_failed $((failures + 2))
	exits 1 cc1 cmonha-ui retry-s9s
	says err "the login of s9s was not accepted: CMON refused its login on cc1"
	sim cc1 password admin s9s-secret >/dev/null
	example conf/man/cmonha-ui.8.md retry-s9s 1
	for node in $NODES; do exits 0 "$node" sh -c "$(cat example)"; done
	eventually "cc1 leads" leads cc1
	eventually "no refusal is left" all_report '.s9s.refusals == 0 and .role != "unknown"'
done

exits 0 cc3 cmonha-ui remove
exits 3 cc3 systemctl is-active cmonha-ui-s9s.service
exits 0 cc3 test -e /var/lib/cmonha-ui/s9s-others.json
