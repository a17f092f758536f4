# shellcheck shell=sh
# An administrator follows the first advice of each report: on a new cluster, beside an edit, after a rollback, and during outages.
# The unit test "remedy" tries the same rules on every kind of problem.
# shellcheck source=../functions.sh disable=SC2154 # the variables are those of tests/cli/one
. "$repository/tests/hosts/functions.sh"
# shellcheck source=../setups.sh
. "$repository/tests/hosts/setups.sh"

APPLIED=/var/lib/cmonha-ui/cluster.conf

becomes_well() { eventually "$1" is_well cc1; }
is_served() { host exec client curl -sfk -m 3 "https://$VIP:81/node.txt"; }
has_change() { host exec "$1" grep -q '^preempt = yes' $APPLIED; }

# shows HOST REPORT PATTERN: leaves the report in the file `screen`.
shows() {
	if [ "$2" = page ]; then
		host exec "$1" curl -s http://127.0.0.1:9201/overview | grep '^<li class' | sed 's/<[^>]*>//g; s/&quot;/"/g; s/&#34;/"/g'
	else
		host exec "$1" sh -c "cmonha-ui $2"
	fi >screen 2>&1
	label="$2 on $1"
	grep -q -- "$3" screen
}
# advice NUMBER: prints that command of the screen.
advice() { grep -oE '"(cmonha-ui|cp|systemctl|journalctl) [^"]*"' screen | tr -d '"' | sed -n "$1p"; }
# all_advise HOST PATTERN COMMAND [REPORT]: each report has that pattern, and offers that command first.
all_advise() {
	for report in status 'status --cluster --monitoring' page ${4:+"$4"} 'status --cluster'; do
		eventually "$report has: $2" shows "$1" "$report" "$2"
		is "the first advice is: $3" test "$(advice 1)" = "$3"
	done
}

NODES='cc1 cc2 cc3'
LAB_UI=ccmgr host up cc1 cc2 cc3
give_ssh cc1 cc2 cc3
start_controllers "$NODES"
# As with ClusterControl 2.3.4, only the leader's web UI serves users.
configure cc1 "$NODES" ui.follow=no ui.forward=81:443

# Before the first apply, every command either does its job or names that step. Those that prepare, make or undo it are left out.
exits 0 cc1 cmonha-ui help
sed -n 's/^  \([a-z][a-z0-9-]*\)  .*/\1/p' out | grep -vxE 'init|certificate|diff|apply|remove' >commands
says commands undrain
printf '%s\n' 'status --cluster' 'status --cluster --json' 'status --cluster --monitoring' 'rollback --cluster' >>commands
while read -r command; do
	on cc1 env -C "$here" PATH="$here/own:/usr/sbin:/usr/bin" sh -c "cmonha-ui $command 2>&1"
	[ "$status" = 0 ] || says out '"cmonha-ui apply'
done <commands
shows cc1 'status --cluster' .
types 0 cc1 "$(advice 1)"
becomes_well "the first advice sets the cluster up"

for command in status verify; do
	exits 78 cc1 cmonha-ui $command --node cc2
	silent out
	says err 'must run on cc2'
done
exits 0 cc1 cmonha-ui status --node cc1
exits 0 cc1 cmonha-ui status --cluster --node cc2
exits 0 cc1 cmonha-ui render --node cc2 --config "$here/good.conf"

exits 0 cc1 sed -i 's/^#preempt = no/preempt = yes/' $CONF
all_advise cc1 'not applied yet: on cc1, .* if all nodes are to get that edit' 'cmonha-ui diff' verify
types 1 cc1 "$(advice 1)"
says out '+preempt = yes'
types 0 cc1 "$(advice 2)"
is "the edit has reached cc3" has_change cc3
becomes_well "the edit is no longer reported"

exits 0 cc2 cmonha-ui rollback
all_advise cc3 'rolled back.*: on cc2, to keep' 'cmonha-ui rollback --cluster'
all_advise cc2 'rolled back.*to keep' 'cmonha-ui rollback --cluster'
lacks screen 'apply --cluster'
types 0 cc2 "$(advice 1) --skip cc3"

# cc3 has missed that rollback.
all_advise cc3 'cluster files differ.* if its files are right' 'cmonha-ui history'
types 0 cc3 "$(advice 1)"
last=$(grep -oE 'cc[123] (has )?(applied|rolled back)' out | tail -n 1 | cut -c1-3)
types 0 "$last" "$(advice 2)"
for node in $NODES; do is_not "$node does not have the change" has_change "$node"; done
becomes_well "the nodes agree again"

# Only a drained proxy is sound, and it has a forgotten edit.
exits 0 cc2 sh -c "cmonha-ui drain && echo '# draft' >>$CONF"
is "every statement of the drain names a node" not grep -v 'cc[123]' out
for node in cc3 cc1; do exits 0 $node systemctl stop cmonha-ui-haproxy; done
# Without its watcher, cc1 must ask the other nodes.
exits 0 cc1 systemctl stop cmonha-ui-watch
eventually "the outage is known" shows cc2 'status --cluster' '^users: NOT served'
for node in cc1 cc2; do
	eventually "status begins with the outage" shows $node status '^users: NOT served'
	is "status has users, causes, and then the edit" expr "$(cat screen)" : 'users: NOT served.*undrain.*not running.*was edited'
	is "status ends with the outage" test "$(tail -n 1 screen)" = 'status: users are NOT served'
done
all_advise cc2 'on cc2, which is drained' 'cmonha-ui undrain'
types 0 cc2 "$(advice 1) && cp $APPLIED $CONF"
eventually "undrain ends the outage" is_served
for node in cc3 cc1; do exits 0 $node systemctl start cmonha-ui-haproxy cmonha-ui-watch; done
becomes_well "all proxies run again"

leader=$(host leader)
exits 0 "$leader" systemctl stop cmon-proxy
all_advise cc2 "on the leader $leader, " 'systemctl restart cmon-proxy'
types 0 "$leader" "$(advice 1)"
eventually "the leader's web UI serves the users again" is_served

# The controller of cc3 leads, but its health check is gone.
exits 0 cc3 cmonha-ui remove
eventually "cc3 leads" host lead cc3
eventually "the silent node is suspected" shows cc1 'status --cluster' '^critical: .* does not answer: check whether cc3 is running, .* stop its controller'
eventually "a sound node ends with the outage" shows cc1 status '^status: OK (this node works, but users are NOT served)$'
is "it also begins with it" expr "$(cat screen)" : 'users: NOT served'
exits 0 cc1 cmonha-ui status
types 0 cc3 'systemctl stop cmon'
eventually "another leader serves the users" is_served
types 0 cc3 'systemctl start cmon'
# The client learns of the recovery before the watchers report it. Until then, status rightly begins with the outage.
eventually "status no longer reports the outage" not shows cc3 status 'NOT served'
types 0 cc3 "$(advice 1)"
becomes_well "the advice of status brings cc3 back"
