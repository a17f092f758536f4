# shellcheck shell=sh disable=SC2154 # the variables are those of tests/cli/one
# rollback --cluster, and the manuals' commands that undo a change.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"
# shellcheck source=../setups.sh
. "$repository/tests/hosts/setups.sh"

NODES='cc1 cc2' APPLIED=/var/lib/cmonha-ui/cluster.conf TASKS=conf/man/cmonha-ui-tasks.7.md
OWN=/etc/cmonha-ui/templates PACKAGED=/usr/share/cmonha-ui/templates
FAILS=/run/systemd/fail.reload.cmonha-ui-haproxy.service

edit() { types 0 "$1" "sed -i '/^client_connections =/d; /^\[ui\]/a client_connections = $2' $CONF"; }
change() { edit cc1 "$1" && types 0 cc1 'cmonha-ui apply --cluster'; }
# all_have NUMBER: it is in the edited and in the applied file of every node.
all_have() {
	for node in $NODES; do
		is "$node has the limit $1" host exec "$node" sh -c "cmp $CONF $APPLIED && grep -x 'client_connections = $1' $APPLIED"
	done
}
has_good_templates() {
	exits 0 "$1" sh -ec "grep -x '# good' /etc/cmonha-ui/watch.conf; test -e $OWN/no-leader.http -a ! -e $OWN/haproxy.cfg; cmonha-ui diff"
}
generation() { host exec "$1" readlink /etc/cmonha-ui/generations/current; }
# refuses HOST REASON: also sets $earlier to the generation that the refusal offers.
refuses() {
	in_force=$(generation "$1")
	types 69 "$1" 'cmonha-ui rollback --cluster'
	says err "$2"
	says err "generation $in_force is in force here"
	earlier=$(sed -n 's/.*generation \([0-9]*\) was in force before.*/\1/p' err)
	is "the refusal has made no generation" test "$(generation "$1")" = "$in_force"
}
# has_kept HOST FILE LINE: the last command has named a copy of that file, which has the line.
has_kept() { is "$1 has kept and named $2" host exec "$1" grep -x "$3" "$(sed -n "s|^$1: $2 .*it is kept as ||p" err)"; }

LAB_UI=ccmgr HOSTS_ELECTIONS=no host up cc1 cc2
give_ssh cc1 cc2
give_sudo
give_certificate cc1
start_controllers "$NODES"
initialize cc1 --vip "$VIP/24" --node cc1=10.0.0.101,cc2=10.0.0.102 --forward 81:443 --certificate "$CERTIFICATE" \
	--set cluster.advert_interval=100ms --set cluster.lost_adverts=20
change 300
good=$(generation cc2)

# The common case. Unapplied edits of other nodes are kept.
change 10
types 0 cc2 "echo '# a draft' >>$CONF; sed -i 's/^stats .*/stats a-draft/' /etc/cmonha-ui/stats.passwords"
refuses cc2 'has an edit that is not applied'
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=draft -keyout - 2>err | tee draft.pem | put cc2 "$CERTIFICATE"
example "$TASKS" 'Undo a change' 1
types 0 cc1 'set -e; . ./example'
says out '-client_connections = 10'
is "the summary begins with verified" grep -q '^verified: ' out
is "each run prints the file's warning once" test "$(grep -c 'cluster.conf.*warning.*two controllers' err)" = 2
has_kept cc2 "$CONF" '# a draft'
has_kept cc2 /etc/cmonha-ui/stats.passwords 'stats a-draft'
has_kept cc2 "$CERTIFICATE" "$(sed -n 2p draft.pem)"
is_not "cc1 had no such edits" grep '^cc1: .*is kept as' err
all_have 300
exits 0 cc2 cmonha-ui history
for node in $NODES; do says out "$node was rolled back (client_connections)"; done

# Typed again, here or by a colleague, it does not bring the change back. A number does.
for node in cc2 cc1; do refuses $node 'itself a return to an earlier file'; done
example "$TASKS" 'Undo a change' NUMBER
types 0 cc1 "set -e; $(sed "s/NUMBER/$earlier/" example)"
all_have 10

# A plain rollback leads to keeping it, also if the first attempt at that is aborted.
types 0 cc2 "cmonha-ui rollback $good"
lacks out 'apply --cluster'
lacks err 'apply --cluster'
advised=$(sed -n 's/^to roll back all nodes, run: //p' out)
types 69 cc2 "ssh -- cc1 touch $FAILS; $advised"
says err 'the rollback was aborted; '
has_failed rollback
types 1 cc2 "ssh -- cc1 rm -f $FAILS; cmonha-ui status"
says out "to keep the rollback, run \"$advised\""
types 0 cc2 "$advised"
all_have 300

# The advice of a plain apply begins with a command that changes nothing, and has the condition and the node.
edit cc2 20
types 0 cc2 'cmonha-ui apply'
says err 'cc1 has another cluster file'
is "the first command is history" test "$(grep -o '"cmonha-ui [^"]*"' err | head -n 1)" = '"cmonha-ui history"'
is "apply --cluster has its condition and its node" grep 'If the file of cc2 is the right one, .*apply --cluster" on cc2$' err

# A node that has missed a change cannot roll the others back past it.
types 78 cc1 "cmonha-ui rollback --cluster $earlier"
says err 'this host is behind cc2'
example "$TASKS" 'Undo a change' 'cp /var/lib'
types 0 cc2 'set -e; . ./example'
all_have 300

# One rollback undoes a changed file, a changed template, a new one and a deleted page.
types 0 cc1 "mkdir -p $OWN; cp $PACKAGED/watch.conf $PACKAGED/no-leader.http $OWN; echo '# good' >>$OWN/watch.conf; cmonha-ui apply --cluster"
types 0 cc1 "sed -i 's/^# good/# bad/' $OWN/watch.conf; cp $PACKAGED/haproxy.cfg $OWN; rm $OWN/no-leader.http"
change 11
types 0 cc1 "echo '# a draft' >>$OWN/watch.conf"
refuses cc1 "$OWN has an edit that is not applied"
types 0 cc2 'cmonha-ui rollback --cluster'
has_kept cc1 $OWN/watch.conf '# a draft'
has_kept cc2 $OWN/haproxy.cfg global
all_have 300
for node in $NODES; do has_good_templates "$node"; done
exits 0 cc2 stat -c %a $OWN/watch.conf
says out 644

# A plain rollback leaves the edited files alone, and status does not advise applying them again.
types 0 cc1 "sed -i 's/^# good/# bad/' $OWN/watch.conf; rm $OWN/no-leader.http; cmonha-ui apply --cluster"
types 0 cc1 "cmonha-ui rollback && grep -x '# good' /etc/cmonha-ui/watch.conf && grep -x '# bad' $OWN/watch.conf"
types 69 cc1 'cmonha-ui rollback'
says err 'needs a number'
types 1 cc1 'cmonha-ui status'
says out "$OWN still has the edit"
is_not "status advises no apply" grep -E '^problem.*"cmonha-ui apply"' out
types 0 cc1 "$(sed -n 's/.*to keep the rollback, run "\([^"]*\)".*/\1/p' out)"
says err "$OWN/watch.conf had the edit that was rolled back"
for node in $NODES; do has_good_templates "$node"; done

# What has come after the last change is more likely to be meant than that change.
types 0 cc2 "sed -i 's/^client_connections = .*/client_connections = 30/' $CONF; cmonha-ui apply --cluster"
example conf/man/cmonha-ui.8.md rollback 1
types 0 cc1 "$(cat example) --skip cc2"
says out "cc2: skipped; when it is back, run \"cmonha-ui rollback --cluster "
types 0 cc1 "$(sed -n 's/^cc2: skipped.* run "\(.*\)" again.*/\1/p' out)"
all_have 300
change 40
last=$(host vip) first=cc1
[ "$last" = cc2 ] || first=cc2
types 0 "$last" "touch $FAILS"
edit "$last" 50
types 69 "$last" 'cmonha-ui apply --cluster'
refuses $first 'was aborted, and needs no rollback'
types 0 "$last" "rm -f $FAILS; cp $APPLIED $CONF; cmonha-ui certificate --force && cmonha-ui apply --cluster"
for node in $NODES; do
	in_force=$(generation "$node")
	types 69 "$node" 'cmonha-ui rollback --cluster'
	says err 'the last change was to the certificate'
	is "the refusal has made no generation" test "$(generation "$node")" = "$in_force"
done
