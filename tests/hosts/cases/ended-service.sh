# shellcheck shell=sh
# What apply and rollback do with a change that ends the service. verified.sh has an election.
# shellcheck source=../functions.sh disable=SC2154 # the variables are those of tests/cli/one
. "$repository/tests/hosts/functions.sh"
# shellcheck source=../setups.sh
. "$repository/tests/hosts/setups.sh"

APPLIED=/var/lib/cmonha-ui/cluster.conf OWN=/etc/cmonha-ui/templates/haproxy.cfg
WRONG='rpc_port = 9599'

# write HOST SECTION LINE: its cluster file becomes the right one, with that line.
write() { sed "/^\[$2\]/a $3" right.conf | put "$1" $CONF; }
has_applied() { host exec "$1" grep -qF "$2" $APPLIED; }
all_have() { for node in cc1 cc2; do is "$node has applied: $1" has_applied $node "$1"; done; }
are_restored() {
	for node in cc1 cc2; do
		says out "$node: restored to what it had before"
		is_not "$node has applied: $1" has_applied $node "$1"
	done
}
has_page() { [ "$(host exec client curl -sk -m 20 -o /dev/null -w '%{http_code}' "https://$VIP:81/")" = 200 ]; }
says_served() { host exec cc1 cmonha-ui status --cluster --json | jq -e '.service.served'; }
are_served() { eventually "users get a page" has_page && eventually "the nodes know that" says_served; }
measure() { for node; do exits 0 "$node" systemctl start cmonha-ui-history; done; }

HOSTS_ELECTIONS=no host up cc1 cc2
give_ssh cc1 cc2
give_certificate cc1
configure cc1 cc1 ui.follow=no ui.certificate=$CERTIFICATE

# A first apply that serves nobody fails.
types 69 cc1 'cmonha-ui apply --cluster'
says err 'the nodes keep the new configuration'
is "it keeps its files" has_applied cc1 "$VIP"
# The outage has begun before this change.
configure cc1 cc1 ui.follow=no ui.certificate=$CERTIFICATE ui.client_connections=300
types 0 cc1 'cmonha-ui apply --cluster'
is "a change during an outage stays" has_applied cc1 'client_connections = 300'

# From one controller to two: the majority needs the new one, which does not answer yet.
exits 0 cc1 systemctl start cmon
is "the controller leads alone" sim cc1 fault claim-leader
measure cc1
are_served
configure cc1 'cc1 cc2' ui.follow=no ui.certificate=$CERTIFICATE
host exec cc1 cat $CONF >right.conf
types 0 cc1 'cmonha-ui apply --cluster'
says err 'No majority'
says err "still waiting for a controller's data to reach users"
all_have '[node cc2]'
exits 0 cc2 systemctl start cmon
is "the controller needs a majority again" sim cc1 fault none
eventually "cc1 becomes the leader" host lead cc1
measure cc2
are_served

# A wrong port is undone, unless the change is forced.
write cc1 check "$WRONG"
types 69 cc1 'cmonha-ui apply --cluster'
says err 'users were served before the change, and are not now: '
says err 'cc1 says: '
says err '--force keeps it'
are_restored "$WRONG"
are_served
types 69 cc1 'cmonha-ui apply --cluster --force'
says err 'the nodes keep the new configuration'
all_have "$WRONG"
wrong=$(host exec cc1 readlink /etc/cmonha-ui/generations/current)
put cc1 $CONF <right.conf
types 0 cc1 'cmonha-ui apply --cluster'
are_served
types 69 cc1 "cmonha-ui rollback --cluster $wrong"
says err 'users were served before the change, and are not now: '
are_restored "$WRONG"
are_served

# With this template every health check passes, and only requests fail.
host exec cc1 sed '/^.bind .*{{listen}}-secure.sock/a\	http-request deny deny_status 503' /usr/share/cmonha-ui/templates/haproxy.cfg | put cc1 $OWN
types 69 cc1 'cmonha-ui apply --cluster'
says err 'users were served before the change, and are not now: '
exits 1 cc2 test -e $OWN
exits 0 cc1 rm $OWN
are_served

# A node alone keeps its files, so the next run of an agent has nothing to do.
write cc1 check "$WRONG"
exits 69 cc1 cmonha-ui apply
says err 'users were served before the change, and are not now: '
says err 'run "cmonha-ui rollback"'
is "cc1 keeps its files" has_applied cc1 "$WRONG"
exits 0 cc1 cmonha-ui diff
exits 0 cc1 cmonha-ui rollback
are_served

# While a new virtual IP has reached only the standby, users are served at the old one.
standby=cc2
! holds cc2 || standby=cc1
sed "s/$VIP/10.0.0.201/" right.conf | put $standby $CONF
exits 0 $standby cmonha-ui apply --force
exits 0 $standby cmonha-ui rollback
