# shellcheck shell=sh
# Controllers whose ping names no role: the list of s9s, its failed logins, and what happens without it.
# Needs: hosts
# shellcheck source=../hosts/functions.sh
. "$repository/tests/hosts/functions.sh"

all_report() { for node in $NODES; do reports "$node" "$1" || return; done; }
failed_logins() { for node in $NODES; do sim "$node" status; done | jq -s 'map(.counters.failed_logins) | add'; }
leads() { reports "$1" '.role == "leader" and .source == "s9s"' && all_report '.shown and .web_ui.reaches_leader'; }
set_password() { host exec "$1" sed -i "s/^cmon_password.*/cmon_password = \"$2\"/" /etc/s9s.conf; }
# The stand-in for systemd only queues what the watcher starts.
was_queued() { events "$1" | grep -qx 'queue cmonha-ui-s9s.service'; }
run_unit() {
	eventually "the watcher of $1 does not start the unit" was_queued "$1"
	exits 0 "$1" systemctl restart cmonha-ui-s9s.service
}
own_controller_answers() {
	host exec "$1" curl -sk -m 2 -d '{"operation":"ping"}' https://127.0.0.1:10001/v2/controller | grep -q request_status
}

serve_on_three

habit ping=no-role follower-login=redirect
exits 0 cc1 cmonha-ui apply
says err "nobody can be served at the virtual IP, because no controller is known to lead. cc1 says: The controller's reply contains no role."
label="without s9s"
eventually "users are sent to a node" all_report '.shown == false'
for node in $NODES; do
	eventually "the web UI of $node is left without its controller" own_controller_answers "$node"
done
is "a check takes its own controller for the leader" all_report '.web_ui.reaches_leader == false'

label="with a wrong password on all nodes"
for node in $NODES; do
	give_s9s "$node"
	host exec "$node" sed -i '/^root:/s|:/root:|:/var/lib:|' /etc/passwd # not the home of whoever runs this
	set_password "$node" mistyped
done
for node in $NODES; do run_unit "$node"; done
eventually "not every node names the refusal" all_report '.explanation | test("CMON refused its login on cc")'
on cc3 cmonha-ui verify
says out "s9s could not be compared with the checks (CMON refused its login"
for node in $NODES; do
	host exec "$node" sh -c 'echo "# no new credentials" >>/etc/s9s.conf'
	exits 0 "$node" systemctl restart cmonha-ui-s9s.service
done
sleep 3 # for logins that must not come
is "$(failed_logins) logins have failed" test "$(failed_logins)" -eq 2
exits 1 cc1 grep -r mistyped /run/cmonha-ui/s9s.json /var/lib/cmonha-ui

label="with the right password, which only root can read"
for node in $NODES; do set_password "$node" s9s-secret; done
eventually "cc1 does not lead" leads cc1
on cc2 cmonha-ui verify
says out 'controller of cc1: CMON HA, role "leader" by s9s, replies in'
says out "s9s agrees that cc1 leads"

label="with a pool_id"
habit pool-id=shared
host lead cc2 >/dev/null
eventually "the leadership does not move to cc2" leads cc2
eventually "the others are no followers" all_report '.controller.mode == "ha" and .claim == (if .node == "cc2" then "leader" else "follower" end)'

label="after a change of the password at the controllers"
for node in $NODES; do sim "$node" password admin new >/dev/null; done
eventually "the leader's node goes on" reports cc2 '.s9s.refusals == 1'
eventually "the list never ends" reports cc2 '.reason == "s9s-failed" and .controller.mode == "ha"'
is "$(failed_logins) logins have failed" test "$(failed_logins)" -le 4

label="an apply tries again"
for node in $NODES; do sim "$node" password admin s9s-secret >/dev/null; done
for node in $NODES; do exits 0 "$node" cmonha-ui apply; done
eventually "cc2 does not lead" leads cc2

# Without root the hosts have no second user.
if host exec cc2 id cmonha-ui >/dev/null 2>&1; then
	label="a login in s9s_home comes first"
	host exec cc2 install -D -m 0600 -o cmonha-ui /etc/s9s.conf /var/lib/cmonha-ui/.s9s/s9s.conf
	set_password cc2 mistyped
	on cc2 cmonha-ui verify
	says out "s9s agrees that cc2 leads"
else
	skip "s9s_home: needs root"
fi
