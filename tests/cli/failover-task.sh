# shellcheck shell=sh disable=SC2034,SC2154 # the variables are those of ./one
# "Test a failover" in cmonha-ui-tasks(7): both steps on the README's cluster, and the first one in the other setups.
# It prints what the administrator sees. LAB_CCMGR=FILE names the real web UI server, and LAB_UI_RELEASE=2.3.4 that release.
# Needs: hosts
# shellcheck source=../hosts/functions.sh
. "$repository/tests/hosts/functions.sh"
# shellcheck source=../hosts/setups.sh
. "$repository/tests/hosts/setups.sh"

NODES='cc1 cc2 cc3' TASKS=conf/man/cmonha-ui-tasks.7.md

# takes_step STATUS HOST WORDS [SED-SCRIPT]: runs the task's example that has these words.
takes_step() {
	example "$TASKS" 'Test a failover' "$3"
	sed -i "${4:-}" example
	types "$1" "$2" '. ./example'
	sed "s/^/# $2\$ /" example
	sed 's/^/# /' out err
}
# set_up OPTION…: the README's commands.
set_up() {
	initialize cc1 --certificate self-signed --node cc1=10.0.0.101,cc2=10.0.0.102,cc3=10.0.0.103 "$@"
	applies
}
applies() {
	types 0 cc1 'cmonha-ui apply --cluster'
	eventually "verify passes" host exec cc1 cmonha-ui verify
}
# becomes_proxy NODE: its controller leaves the cluster file.
becomes_proxy() { exits 0 cc1 sed -i "/^\[node $1\]/a roles = proxy" $CONF; }
has_moved_from() { host vip >holder && grep -qx 'cc.' holder && ! holds "$1"; }
# moves_address [SED-SCRIPT]: the first step.
moves_address() {
	eventually "a user logs in" works $VIP
	former=$(host vip)
	takes_step 0 "$former" 'drain --for' "$@"
	label="after the first step"
	eventually "the virtual IP has moved" has_moved_from "$former"
	is "the user gets data at once, without a new login" reads $VIP
	exits 0 "$former" cmonha-ui undrain
}
# Node names and seconds vary, and an outage can have a second reason.
generalized() { sed 's/cc[0-9]/NODE/g; s/for [0-9]* s:/for some seconds:/' "$@"; }
has_new_leader() { host leader >elected && grep -qx 'cc.' elected && ! grep -qx "$leader" elected; }
shows_new_leader() { host exec client curl -fsk -m 20 "https://$VIP:81/node.txt" | cmp - elected; }
is_ready() { host exec client curl -fsk -m 20 "https://$1:81/cmonha-ui/ready"; }
has_no_outage() { host exec cc1 cmonha-ui history --since "$begin" >events && grep 'no outage' events; }

LAB_UI=ccmgr host up cc1 cc2 cc3
give_ssh cc1 cc2 cc3
start_controllers "$NODES"
set_up --vip $VIP
begin=$(date -u '+%F %T')
moves_address
eventually "the history has no outage" has_no_outage

leader=$(host leader)
takes_step 0 "$leader" 'stop cmon'
label="after the second step"
if [ "${LAB_UI_RELEASE:-}" = 2.3.4 ]; then
	is_not "the page fails during the election" reads $VIP
	eventually "another controller leads" has_new_leader
	eventually "users are sent to its web UI" shows_new_leader
	is_not "the former login is no longer valid" reads $VIP
	is "the user gets data after a new login" works $VIP
else
	eventually "the user gets data without a new login" reads $VIP
	is "another controller leads" has_new_leader
fi
takes_step 0 "$leader" history
says out 'verify: OK'
says out ', 1 outage of '
generalized out >events
example "$TASKS" 'Test a failover' 'was drained'
generalized example >expected
while read -r event; do says events " UTC  $event"; done <expected

types 0 "$leader" 'cmonha-ui report && tar -tf cmonha-ui-report-*.tar'
for part in /status.txt /history.txt /etc/cmonha-ui/cluster.conf /journal/ /pings/; do says out $part; done

echo "# Behind a load balancer"
set_up --vip none
takes_step 0 cc1 'drain --for'
is_not "cc1 fails the load balancer's check" is_ready 10.0.0.101
is "cc2 passes it" is_ready 10.0.0.102
exits 0 cc1 cmonha-ui undrain
set_up --vip $VIP

echo "# Two controllers in CMON HA"
eventually "cc1 becomes the leader" host lead cc1
becomes_proxy cc3
applies
takes_step 69 cc1 'drain --for'
says err '--force'
moves_address 's/drain --for/drain --force --for/'

echo "# A pool"
habit pool-id=auto
for node in cc1 cc2; do is "$node joins the pool" sim $node fault pool; done
eventually "verify passes" host exec cc1 cmonha-ui verify
moves_address

echo "# A primary and a secondary"
is "cc1 runs alone" sim cc1 fault no-ha
becomes_proxy cc2
applies
moves_address
