# shellcheck shell=sh disable=SC2154 # the variables are those of tests/cli/one
# The example under "STATUS AS JSON" in cmonha-ui-monitoring(7) is what its command prints while cc3 is down.
# The JSON of each command fits the schema.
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

# fits DEFINITION COMMAND: the command's JSON is as that definition of the schema says.
fits() {
	jq --arg name "$1" '{"$defs": ."$defs", "$ref": "#/$defs/\($name)"}' "$repository/conf/status.schema.json" >schema.json
	host exec cc1 sh -c "cmonha-ui $2 --json" >document.json
	"$repository/tests/validate" schema.json document.json
	case $? in
	0) ok "$2 is as the schema says" ;;
	77) skip "$2 against the schema: python3-jsonschema 4 is not installed" ;;
	*) fail "$2 is as the schema says" ;;
	esac
}
fits status_cluster 'status --cluster'
fits status_node status
fits verify verify
fits history history
