# shellcheck shell=sh disable=SC2034,SC2154 # the variables are those of tests/cli/one
# "Test a failover" in cmonha-ui-tasks(7): both steps on the README's cluster, whose leader needs 30 s to start, and the first one
# behind a faulty port of the switch and in the other setups.
# It prints what the administrator sees. LAB_CCMGR=FILE names the real web UI server, and LAB_UI_RELEASE=2.3.4 that release.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"
# shellcheck source=../setups.sh
. "$repository/tests/hosts/setups.sh"

NODES='cc1 cc2 cc3' TASKS=conf/man/cmonha-ui-tasks.7.md
drained='' moves=2 pause=''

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
# has_moved_from "NODE…": one other node has the virtual IP.
has_moved_from() { host vip >holder && grep -qx 'cc.' holder && ! echo "$1" | grep -qf holder; }
# drains_holder [SED-SCRIPT]: adds it to $drained, and sets $former to it and $named to its successor.
drains_holder() {
	former=$(host vip)
	takes_step 0 "$former" 'drain --for' "$@"
	drained="$drained $former" named=$(sed -n 's/^the virtual IP is on //p' out)
}
undrains_all() {
	for each in $drained; do takes_step 0 "$each" undrain; done
	drained=
}
# handover_has_ended: while a former holder has the address on lo, its ARP replies can reset the connection of a standby's verify.
handover_has_ended() { for each in $NODES; do not holds "$each" lo || return; done; }
# begins: the condition of the task.
begins() {
	eventually "no handover is under way" handover_has_ended
	eventually "a user logs in" works $VIP
	exits 0 "$(printf 'cc1\ncc2\n' | grep -vx "$(host vip)" | head -n 1)" cmonha-ui verify
}
# moves_address [SED-SCRIPT]: the first step, which takes $moves moves.
moves_address() {
	begins
	for _ in $(seq "$moves"); do
		drains_holder "$@"
		label="after the drain of$drained"
		is "the virtual IP is on a proxy that has not had it" has_moved_from "$drained"
		is "the user gets data at once, without a new login" reads $VIP
		takes_step 0 "$former" sleep "$pause"
		says out "through $named"
		is "the new holder keeps the address" holds "$named"
	done
	undrains_all
}
# Node names and seconds vary, and an outage can have a second reason.
generalized() { sed 's/cc[0-9]/NODE/g; s/for [0-9]* s:/for some seconds:/' "$@"; }
has_new_leader() { host leader >elected && grep -qx 'cc.' elected && ! grep -qx "$leader" elected; }
shows_new_leader() { host exec client curl -fsk -m 20 "https://$VIP:81/node.txt" | cmp - elected; }
is_ready() { host exec client curl -fsk -m 20 "https://$1:81/cmonha-ui/ready"; }
# returns_to_cc1: without preempt, only drains bring the address back.
returns_to_cc1() { holds cc1 || { from=$(host vip) && host exec "$from" sh -c 'cmonha-ui drain && cmonha-ui undrain' && holds cc1; }; }
# shows_fault: verify fails, or status names another holder than the drain did.
shows_fault() {
	example "$TASKS" 'Test a failover' sleep
	on "$former" sh -c "$(cat example)"
	sed 's/^/# /' out >>"$scratch/output"
	grep -x 'verify: FAILED' out || ! holds "$named"
}
has_no_outage() { host exec cc1 cmonha-ui history --since "$begin" >events && grep 'no outage' events; }
# The nodes measure once a second, so a user's request can pass before theirs does.
outage_has_ended() { host exec "$leader" cmonha-ui history --since "$begin" >events && grep ', 1 outage of ' events && not grep 'so far' events; }

LAB_UI=ccmgr host up cc1 cc2 cc3
give_ssh cc1 cc2 cc3
start_controllers "$NODES"
set_up --vip $VIP
begin=$(date -u '+%F %T')
moves_address
eventually "the history has no outage" has_no_outage

leader=$(host leader)
slow_start "$leader" 30000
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
eventually "the measurement has seen the end of the outage" outage_has_ended
takes_step 0 "$leader" history
lacks out FAILED
says out ', 1 outage of '
generalized out >events
example "$TASKS" 'Test a failover' 'was drained'
generalized example >expected
while read -r event; do says events " UTC  $event"; done <expected
exits 1 "$leader" cmonha-ui verify
says out 'still starting'
eventually "verify passes when it is repeated" host exec "$leader" cmonha-ui verify

types 0 "$leader" 'cmonha-ui report && tar -tf cmonha-ui-report-*.tar'
for part in /status.txt /history.txt /etc/cmonha-ui/cluster.conf /journal/ /pings/; do says out $part; done

# From here on, a healthy holder gets a shorter pause, which still outlasts the former holder's answers.
pause='s/sleep 30/sleep 4/'

echo "# A port that lacks the virtual IP"
for barred in cc2 cc3; do
	eventually "cc1 has the virtual IP" returns_to_cc1
	is "the switch drops what $barred sends from the virtual IP" nft "add table bridge t; add chain bridge t f { type filter hook prerouting priority 0; }
		add rule bridge t f iifname $barred ip saddr $VIP drop; add rule bridge t f iifname $barred arp saddr ip $VIP drop"
	begins
	drains_holder
	if [ "$named" != $barred ]; then
		takes_step 0 "$former" sleep "$pause"
		drains_holder
	fi
	is "the task leads the address to $barred" test "$named" = $barred
	is "the next command shows the fault" shows_fault
	undrains_all
	takes_step 0 $barred 'drain --for'
	eventually "users are served while $barred is drained" works $VIP
	nft delete table bridge t
	takes_step 0 $barred undrain
	eventually "verify passes" host exec cc1 cmonha-ui verify
done

echo "# With preempt"
set_up --vip $VIP --set cluster.preempt=yes
eventually "the preferred node has the virtual IP" holds cc1
moves_address
eventually "the address returns" holds cc1

echo "# Behind a load balancer"
set_up --vip none
for node in cc2 cc1; do
	takes_step 0 $node 'drain --for'
	drained="$drained $node"
	is_not "$node fails the load balancer's check" is_ready "10.0.0.10${node#cc}"
	takes_step 0 $node sleep "$pause"
done
is "the last proxy passes it" is_ready 10.0.0.103
is "users work there" works 10.0.0.103
undrains_all
for proxy in 10.0.0.101 10.0.0.102; do eventually "$proxy takes users again" is_ready $proxy; done
set_up --vip $VIP

echo "# Two controllers in CMON HA, which are the only proxies"
moves=1
eventually "cc1 becomes the leader" host lead cc1
exits 0 cc3 cmonha-ui remove
exits 0 cc1 sed -i "/^\[node cc3\]/,\$d" $CONF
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
