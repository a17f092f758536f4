# shellcheck shell=sh
# What is promised of s9s in seconds, and so only on a machine that is not overloaded.
# Needs: hosts
# shellcheck source=../hosts/functions.sh
. "$repository/tests/hosts/functions.sh"
# shellcheck source=../hosts/s9s.sh
. "$repository/tests/hosts/s9s.sh"

now() { echo $(($(date +%s%N) / 1000000)); }

serve_on_three
install_s9s
for node in $NODES; do set_password "$node" mistyped; done
habit ping=no-role follower-login=redirect suspends=yes delay=200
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

host power-off cc1 >/dev/null
NODES='cc2 cc3'
label="the leader's node loses power"
eventually "a controller is elected" host leader
elected=$(now)
eventually "the new leader is known" leads "$(host leader)"
is "users are served within 5 s of the election" test $(($(now) - elected)) -le 5000
