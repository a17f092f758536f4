# shellcheck shell=sh disable=SC2154 # the variables are those of tests/cli/one
# A pool gets a third node and loses it again, by "Add, remove or replace a node" in cmonha-ui-tasks(7); then in the wrong order.
# Last, a controller stops and one hangs, and each is cured by the command that the reports print.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"
# shellcheck source=../setups.sh
. "$repository/tests/hosts/setups.sh"

NODES='cc1 cc2 cc3'

joins() { is "$1 joins the pool" sim "$1" fault pool; }
leaves() { is "$1 is outside the pool" sim "$1" fault no-ha; }
add_section() { printf '[node cc3]\naddress = 10.0.0.103\n' | host exec cc1 tee -a $CONF >/dev/null; }

LAB_UI=ccmgr HOSTS_ELECTIONS=no host up cc1 cc2 cc3
give_ssh cc1 cc2 cc3
start_controllers "$NODES"
habit pool-id=auto
joins cc1
joins cc2
leaves cc3
exits 0 cc1 cmonha-ui init --vip $VIP --certificate self-signed --node cc1=10.0.0.101,cc2=10.0.0.102
types 0 cc1 'cmonha-ui apply --cluster && cmonha-ui verify'
is "a user works at the pool of two" works $VIP
keep_reading $VIP

joins cc3
add_section
types 0 cc1 'cmonha-ui apply --cluster && cmonha-ui verify'
says out 'controller of cc3: controller pool'

exits 0 cc3 cmonha-ui remove
types 0 cc1 "sed -i '/^\[node cc3/,\$d' $CONF && cmonha-ui apply --cluster"
leaves cc3
exits 0 cc1 cmonha-ui verify
: >enough
wait $!
is "no read has failed" test "$(sort -u results)" = true

# Whether this apply sees the outage depends on when the nodes compare their IDs. --force keeps the change in either case.
add_section
on cc1 env PATH="$here/own:$PATH" cmonha-ui apply --cluster --force
for node in $NODES; do
	eventually "$node names the newcomer, and the remedy" \
		reports "$node" 'any(.problems[]; .text | contains("the pool ID differs on cc3: a new controller must join the pool"))'
done
joins cc3
eventually "that ends the problem" is_well cc1
eventually "users are served again" works $VIP

# is_cured NODE COMMAND: once its web UI has lost the controller too, that command is the only advice, and it helps.
is_cured() {
	eventually "the web UI of $1 has lost its controller" reports "$1" '.web_ui.reaches_leader == false'
	eventually "$1 is advised: $2" advises "warning: $1: .*: on $1, run \"$2\"\$"
	is_not "status gives no advice about ports" grep -Ei '[ _]port|cmon-proxy' out
	exits 1 cc1 cmonha-ui verify
	says out "on $1, run \"$2\""
	lacks out 'does not reach the leader'
	types 0 "$1" "$2"
	eventually "its new process joins the pool" sim "$1" fault pool
	eventually "the cluster has no problem any more" is_well cc1
}
advises() { ! is_well cc1 && grep -- "$1" out; }

exits 0 cc2 systemctl stop cmon
is_cured cc2 'systemctl start cmon'
sim cc3 fault hang >/dev/null
is_cured cc3 'systemctl restart cmon'
