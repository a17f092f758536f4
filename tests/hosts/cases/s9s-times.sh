# shellcheck shell=sh
# What s9s must do however slow the machine is: nodes that start together take turns, and none waits for a dead leader.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"
# shellcheck source=../s9s.sh
. "$repository/tests/hosts/s9s.sh"

HOSTS_ELECTIONS=no serve_on_three
install_s9s
for node in $NODES; do set_password "$node" mistyped; done
# Every node logs in, and a refusal takes several seconds.
habit ping=no-role follower-login=redirect-logins suspends=yes delay=2000
eventually "every check needs s9s" all_report .s9s.needed
for node in $NODES; do host exec "$node" systemctl start cmonha-ui-s9s.service & done
wait
label="three nodes start together with a wrong password"
eventually "every node names the refusal" all_report '.explanation | test("CMON refused its login on cc")'
have_failed 2

habit delay=0
for node in cc3 cc2 cc1; do set_password "$node" s9s-secret; done
eventually "cc1 leads" leads cc1
eventually "every node has a role" all_report '.role != "unknown"'

# The followers go on naming the dead leader until the election. The unit tests have the pauses and the time limits.
habit follower-login=redirect
for node in cc2 cc3; do asks_again "$node" && asks_again "$node"; done
record_runs
host power-off cc1 >/dev/null
NODES='cc2 cc3'
label="the leader's node loses power"
for node in $NODES; do
	asks_again "$node"
	asks_again "$node"
	is "$node has run no s9s, which would wait for the dead leader" test "$(runs "$node")" -eq 0
done
eventually "cc2 is elected" host lead cc2
eventually "the new leader is known" leads cc2
is "the follower has still run no s9s" test "$(runs cc3)" -eq 0
