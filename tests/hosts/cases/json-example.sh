# shellcheck shell=sh disable=SC2154 # the variables are those of tests/cli/one
# The example under "STATUS AS JSON" in cmonha-ui-monitoring(7) is what its command prints while cc3 is down.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"
# shellcheck source=../setups.sh
. "$repository/tests/hosts/setups.sh"

NODES='cc1 cc2 cc3'
HOSTS_ELECTIONS=no LAB_UI=ccmgr host up cc1 cc2 cc3
give_ssh cc1 cc2 cc3
give_nft cc1 cc2 cc3
start_controllers "$NODES"
configure cc1 "$NODES" ui.forward=81:443 ui.certificate=/etc/cmonha-ui/certificate.pem
types 0 cc1 'cmonha-ui certificate && cmonha-ui apply --cluster'
eventually "the cluster has no problem" is_well cc1
host power-off cc3 >/dev/null

MANUAL=conf/man/cmonha-ui-monitoring.7.md
# Removes what differs from run to run: the times, and which node has the virtual IP.
steady() { jq 'del(.service.since_ms, .leadership.since) | .vips[].holders |= test("^cc[12]$")'; }
example $MANUAL 'An example' '"severity"'
steady <example >expected
example $MANUAL 'An example' 'status --cluster --json'
prints_example() { host exec cc1 sh -c "$(cat example)" | steady | diff expected -; }
eventually "the command prints the manual's example" prints_example
