# shellcheck shell=sh disable=SC2154 # the variables are those of tests/cli/one
# A firewall's rule names the node's address, and so misses the virtual IP. Only a new site's "apply --cluster" stops for that.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"
# shellcheck source=../setups.sh
. "$repository/tests/hosts/setups.sh"

nft list ruleset >out 2>err || { skip "a new virtual IP: nft does not work here" && return; }

RULE='ip saddr 10.0.0.50 ip daddr 10.0.0.102 tcp dport 3306 drop'

site() { exits 0 cc2 nft "add table inet site; delete table inet site; table inet site { chain in { type filter hook input priority 0; $1; }; }"; }
# warns STATUS HOST COMMANDS [VIP]
warns() {
	types "$1" "$2" "$3"
	grep 'the firewall blocks' err >warnings
	lines warnings 1
	says warnings "from port 3306 of 10.0.0.102, but not from the virtual IP ${4:-$VIP}, by the rule \"$RULE\""
	says warnings 'delete the destination from that rule'
}
is_silent() {
	types 0 "$1" "$2"
	lacks err 'the firewall blocks'
}
# reaches ADDRESS: the blocked client gets an answer from port 3306, where a refusal counts as one.
reaches() { host exec client curl -s -m 1 "http://$1:3306/"; [ $? != 28 ]; }

HOSTS_ELECTIONS=no host up cc1 cc2
give_nft cc1 cc2
give_ssh cc1 cc2
for node in cc1 cc2; do exits 0 $node systemctl start cmon; done
eventually "cc1 becomes the leader" host lead cc1
configure cc1 'cc1 cc2' cluster.advert_interval=50ms cluster.lost_adverts=20 ui.follow=no
site "$RULE"

label="a new site"
for option in '' --dry-run; do
	warns 78 cc1 "cmonha-ui apply --cluster $option"
	says err 'the firewall of cc2 keeps out: correct the rules above, or add --force if they are meant that way'
	says err 'no node was changed'
done
for node in cc1 cc2; do exits 1 $node test -e /var/lib/cmonha-ui/cluster.conf; done
warns 0 cc1 'cmonha-ui apply --cluster --dry-run --force'
warns 0 cc1 'cmonha-ui apply --cluster --dry-run --skip cc1'

label="a migration, whose old services are stopped"
echo '#!/bin/sh' | put cc1 /usr/local/sbin/cmonhachk
warns 0 cc1 'cmonha-ui apply --cluster --dry-run'
exits 0 cc1 rm /usr/local/sbin/cmonhachk
sed "s|@VIP@|$VIP/24|" "$repository/tests/bench/recipe/keepalived.conf" | put cc1 /etc/keepalived/keepalived.conf
warns 0 cc1 'cmonha-ui apply --cluster --dry-run'
exits 0 cc1 sed -i "s|$VIP|10.0.0.222|" /etc/keepalived/keepalived.conf
warns 78 cc1 'cmonha-ui apply --cluster --dry-run'

label="the remedy"
site "$(echo "$RULE" | sed 's/ip daddr [^ ]* //')"
is_silent cc1 'cmonha-ui apply --cluster'
types 0 cc1 'cmonha-ui drain --force'
eventually "cc2 has the virtual IP" holds cc2
is_not "the blocked host stays out at the virtual IP" reaches $VIP
site "$RULE"
is "the first rule would have let it in" reaches $VIP
types 0 cc1 'cmonha-ui undrain'

label="the address is not new"
is_silent cc1 "sed -i '/^\[ui\]/a client_connections = 300' $CONF && cmonha-ui apply --cluster"
exits 0 cc2 cmonha-ui hook inspect
is "monitoring reports only the web UI's port" reports cc2 'all(.problems[]; .kind != "exposed")'

label="a second address, and the way back to it"
warns 0 cc1 "sed -i 's/^vip = .*/&, 10.0.0.201/' $CONF && cmonha-ui apply --cluster" 10.0.0.201
is_silent cc1 'cmonha-ui rollback --cluster'
warns 0 cc1 'cmonha-ui rollback --cluster 3' 10.0.0.201
is_silent cc1 'cmonha-ui rollback --cluster 2'
types 0 cc1 "cp /var/lib/cmonha-ui/cluster.conf $CONF"

label="a node that is set up again"
for command in 'cmonha-ui apply --defer' 'cmonha-ui apply --force'; do
	warns 0 cc2 "cmonha-ui remove 2>/dev/null; $command"
done
types 0 cc2 'cmonha-ui remove'
warns 0 cc1 'cmonha-ui apply --cluster'
