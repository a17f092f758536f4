# shellcheck shell=sh disable=SC2154 # the variables are those of tests/cli/one
# A primary and a secondary, by the manuals: the installation, a planned switch, and the loss and return of the primary.
# LAB_CCMGR=FILE runs it with the real web UI server.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"
# shellcheck source=../setups.sh
. "$repository/tests/hosts/setups.sh"

SETUPS=conf/man/cmonha-ui.7.md TASKS=conf/man/cmonha-ui-tasks.7.md

# switches OLD NEW WORDS: edits the file on NEW as the task does on cc2, and runs the task's command that has these words.
switches() {
	exchange=
	[ "$1" = cc1 ] || exchange='/cc[12]/y/12/21/; s/\.101$/.102/; t; s/\.102$/.101/'
	exits 0 "$2" systemctl start cmon
	example "$TASKS" 'Switch to the secondary' roles
	types 0 "$2" "sed -i '/^\[node/,\$d' $CONF && sed '$exchange' example >>$CONF"
	example "$TASKS" 'Switch to the secondary' "$3"
	types 0 "$2" "$(sed "$exchange" example)"
}
verifies() { eventually "verify passes when it is repeated" host exec "$1" cmonha-ui verify; }
# rejoins NEW: runs the task's last step there.
rejoins() {
	example "$TASKS" 'Switch to the secondary' apply
	types 0 "$1" '. ./example'
	verifies "$1"
}
boots() {
	host boot "$1"
	cp "$HOSTS/$1/pid" "pid.$1"
}
advises() { ! is_well cc1 && grep -F "$1" out; }

LAB_UI=ccmgr HOSTS_ELECTIONS=no host up cc1 cc2
give_ssh cc1 cc2
for node in cc1 cc2; do
	exits 0 $node sed -i 's/--peers [^ ]* --leader [^ ]*/--no-ha --rpc-bind 127.0.0.1 --habit pool-id=own/' $CMON_UNIT
	exits 0 $node systemctl start cmon-proxy
	await_web_ui $node
done
exits 0 cc1 systemctl start cmon

# The manual adds a line for the keepalived of Ubuntu 22.04, and init knows whether this is that one.
exits 0 cc1 cmonha-ui init --vip $VIP --node cc1=10.0.0.101,cc2=10.0.0.102 --config /run/trial.conf
host exec cc1 sed -n '/^vrrp_version = 2/p' /run/trial.conf >added
example "$SETUPS" 'A primary and a secondary' 1
sed '/^\[cluster\]/r added' example | put cc1 $CONF
example "$SETUPS" 'A primary and a secondary' 2
types 0 cc1 '. ./example'
is "users get the primary" works_at cc1

inventory_agrees() {
	HOME=$here LC_ALL=C.UTF-8 ansible-inventory -i example --list </dev/null | jq -r '._meta.hostvars | to_entries[] |
		"[node \(.key)]", (.value | {address: .ansible_host} + .cmonha_ui_node_settings | to_entries[] | "\(.key) = \(.value)")' >sections
	host exec cc1 sed -n "/^\[node/,\$p" $CONF | diff - sections
}
example conf/provisioning/ansible/README.md 'A primary and a secondary' 1
if command -v ansible-inventory >/dev/null; then
	is "the collection's inventory describes the same nodes" inventory_agrees
else
	skip "the collection's inventory: ansible-inventory is not installed"
fi

# The administrator does not know of the line.
types 0 cc1 "cp $CONF right.conf && sed -i /^roles/d $CONF && cmonha-ui apply --cluster"
eventually "the advice for a stopped secondary names the line" advises 'If it is a secondary controller, write roles = proxy'
exits 0 cc2 systemctl start cmon
eventually "so does that for a running one" advises 'a secondary needs roles = proxy'
types 0 cc1 "sed '/^vip/a preempt = yes' right.conf >$CONF && cmonha-ui apply --cluster"
eventually "a running secondary is no problem" is_well cc1

exits 0 cc1 cmonha-ui drain
says out 'nobody is served while it is stopped'
is "the secondary has the virtual IP" holds cc2
is "its proxy leads to the primary" works_at cc1
exits 0 cc1 cmonha-ui undrain
eventually "the virtual IP returns" holds cc1

host power-off cc1 >/dev/null
eventually "the secondary takes the virtual IP" holds cc2
is_not "its controller gets no users before the switch" works $VIP
switches cc1 cc2 --skip
eventually "users get the promoted secondary" works_at cc2
exits 1 cc2 cmonha-ui verify
is "verify reports only the lost node" test "$(grep -E '^(warning|critical)' out | cut -d : -f 2)" = ' cc1'

boots cc1
record_addresses cc1
eventually "the former primary's proxy still leads to its own controller" works_at cc1 10.0.0.101
eventually "status names the command that is due" advises 'cc2 has replaced it as the primary: run "cmonha-ui apply --cluster" on cc2'
exits 0 cc2 systemctl stop cmonha-ui-keepalived
eventually "it stays out for longer than a takeover needs" reports cc1 ".vrrp.state == \"fault\" and .uptime_ms > 15000 and .time > $(date +%s) + 5"
exits 0 cc2 systemctl start cmonha-ui-keepalived
eventually "users stay with the new primary in spite of preempt" works_at cc2
exits 0 cc1 cmonha-ui drain --force --reason disk
rejoins cc2
is "the administrator's drain has outlasted that state" reports cc1 '.drain.reason == "disk"'
lacks addresses $VIP
exits 0 cc1 cmonha-ui undrain
is "the former primary's proxy leads there too" works_at cc2 10.0.0.101

exits 0 cc2 systemctl stop cmon
exits 0 cc1 systemctl stop cmon
slow_start cc1
switches cc2 cc1 apply
says err 'still starting'
end_start cc1
verifies cc1
eventually "users get cc1 after a planned switch back" works_at cc1

# Without ssh the switch is applied node by node. The former primary serves until the new one can.
example "$TASKS" 'Switch to the secondary' roles
types 0 cc2 "sed -i '/^\[node/,\$d' $CONF && cat example >>$CONF"
on cc2 cmonha-ui apply
eventually "the other node's watcher has had time to see that" reports cc1 ".time > $(date +%s) + 3"
is "users get cc1 while the controller of cc2 is stopped" works_at cc1
exits 0 cc2 systemctl start cmon
eventually "then they get cc2" works_at cc2

# The new primary is lost before the other node has its file. That node has stale data, and serves only on request.
host power-off cc2 >/dev/null
eventually "it waits for longer than a takeover needs" reports cc1 ".vrrp.state == \"fault\" and .time > $(date +%s) + 5"
is "status names the way out" advises 'give this node another priority and apply that'
types 0 cc1 "sed -i 's/^priority.*/priority = 201/' $CONF && cmonha-ui apply"
eventually "users get cc1 again" works_at cc1
boots cc2
eventually "now cc2 is the former primary" advises 'cc1 has replaced it as the primary'
rejoins cc1

# Behind a load balancer, a returning primary passes the check until it has heard of the new one.
types 0 cc1 "sed -i '/^preempt/d; s/^vip.*/vip = none/' $CONF && cmonha-ui apply --cluster"
host power-off cc1 >/dev/null
switches cc1 cc2 --skip
eventually "the new primary passes the load balancer's check" host exec client curl -f -m 20 http://10.0.0.102:81/cmonha-ui/ready
boots cc1
fails_check() { [ "$(host exec client curl -s -m 20 -o /dev/null -w '%{http_code}' http://10.0.0.101:81/cmonha-ui/ready)" = 503 ]; }
eventually "the former primary hears of it" advises 'cc2 has replaced it as the primary'
eventually "it fails the check" fails_check
rejoins cc2
eventually "then it passes the check" host exec client curl -f -m 20 http://10.0.0.101:81/cmonha-ui/ready
for proxy in 10.0.0.101 10.0.0.102; do is "$proxy leads to the new primary" works_at cc2 $proxy; done
