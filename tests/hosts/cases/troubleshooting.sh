# shellcheck shell=sh
# Each screen of cmonha-ui-troubleshooting(7) is real, and its next step helps. So do the cures under "Users get status 503",
# of which first-tasks.sh has the one with s9s.
# shellcheck source=../functions.sh disable=SC2154 # the variables are those of tests/cli/one
. "$repository/tests/hosts/functions.sh"
# shellcheck source=../setups.sh
. "$repository/tests/hosts/setups.sh"

MANUAL=conf/man/cmonha-ui-troubleshooting.7.md
SERVED=/etc/cmonha-ui/certificate.pem

# Removes what differs from run to run: times, checksums, and the widths of columns.
steady() { sed -E 's/[0-9-]{10} [0-9:]{8} UTC/TIME/g; s/\b[0-9a-f]{16}\b/CHECKSUM/g; s/ +/ /g'; }

# Makes a pattern of each line of a screen. An indented line continues the previous one, "..." is a cut, and a row of the table
# may lack its last columns.
to_patterns() {
	sed -z 's/\n  */ /g' | steady | sed -E 's/[][\.*^$]/\\&/g; s/(\\\.){3}/.*/g; s/^(NODE|cc[0-9]) .*/&\\( .*\\)\\?/'
}

# has_screen: the report has a line for each pattern, in their order.
has_screen() {
	host exec cc1 cmonha-ui status --cluster >screen 2>&1
	steady <screen >rest
	while read -r pattern; do
		found=$(grep -nx -m 1 -- "$pattern" rest) || { echo "no line matches: $pattern" && return 1; }
		sed -i "1,${found%%:*}d" rest
	done <patterns
}

# shows HEADING NUMBER: the report comes to look like that example.
shows() {
	heading=$1
	example $MANUAL "$1" "$2"
	to_patterns <example >patterns
	eventually "status --cluster prints screen $2 of \"$1\"" has_screen
}

# next_step HOST COMMAND: the text below the last screen's heading names the command, which succeeds.
next_step() {
	sed -n "/^### $heading\$/,/^#/p" "$repository/$MANUAL" >advice
	is "the manual advises: $2" grep -qF -- "\`$2\`" advice
	types 0 "$1" "$2"
}

has_reason() { host exec "$1" cmonha-ui status --cluster | grep -E "^$1 +[a-z]+ +$2 "; }
# cure HOST REASON: once the host has that reason and users get status 503, runs the first command in its row of the table.
cure() {
	eventually "$1 has the reason $2" has_reason "$1" "$2"
	users_get 503
	is "the table has a command for $2" grep "^| $2 | Run \`" "$repository/$MANUAL"
	types 0 "$1" "$(sed -n "s/^| $2 | Run \`\([^\`]*\).*/\1/p" "$repository/$MANUAL")"
}

# prints_cure HOST COMMAND: that is the first command of the critical line, which says nothing about ports.
prints_cure() {
	eventually "the critical line advises on $1: $2" has_cure "$@"
	is_not "it says nothing about ports" grep -w port critical
}
has_cure() { host exec cc1 cmonha-ui status --cluster | grep "^critical: [^\"]*on $1, run \"$2\"" >critical; }

has_status() { [ "$(host exec client curl -sk -m 3 -o /dev/null -w '%{http_code}' "https://$VIP:81/node.txt")" = "$1" ]; }
users_get() { eventually "users get status $1" has_status "$1"; }
recovers() {
	eventually "the cluster has no problem any more" is_well cc1
	users_get 200
}

# Without elections the screens always name the same nodes. `host lead` takes the place of one.
NODES='cc1 cc2 cc3'
HOSTS_ELECTIONS=no LAB_UI=ccmgr host up cc1 cc2 cc3
give_ssh cc1 cc2 cc3
start_controllers "$NODES"
configure cc1 "$NODES" ui.follow=no ui.forward=81:443 ui.certificate=$SERVED
types 0 cc1 'cmonha-ui certificate && cmonha-ui apply --cluster'
recovers

host power-off cc3 >/dev/null
shows 'A node does not answer' 1
users_get 200
exits 0 cc2 systemctl stop cmon
prints_cure cc2 'systemctl start cmon'
types 0 cc2 'systemctl start cmon'
eventually "cc1 is elected" host lead cc1
users_get 200
host boot cc3
cp "$HOSTS/cc3/pid" pid.cc3 # for the ssh of give_ssh
recovers

for node in cc2 cc3; do exits 0 $node systemctl stop cmon; done
shows 'Users get status 503' 1
cure cc2 refused
users_get 200
next_step cc3 'systemctl start cmon'
recovers

exits 0 cc1 systemctl stop cmon-proxy
cure cc1 ui-down
recovers

ip link set cc1 nomaster
eventually "an isolated leader has the reason no-quorum" has_reason cc1 no-quorum
ip link set cc1 master switch
recovers

sim cc2 fault claim-leader >/dev/null
cure cc1 two-leaders
users_get 200
exits 0 cc1 cmonha-ui history
says out 'cc1 is the leader'
sim cc2 fault none >/dev/null
eventually "cc1 is elected" host lead cc1
recovers

sim cc1 fault hang >/dev/null
prints_cure cc1 'systemctl restart cmon'
cure cc1 time-out
eventually "the controller answers again" has_reason cc1 follower
eventually "cc1 is elected" host lead cc1
recovers

exits 0 cc2 cmonha-ui drain
for node in cc3 cc1; do exits 0 $node systemctl stop cmonha-ui-haproxy; done
shows 'The address does not answer' 1
is "the address does not answer" has_status 000
next_step cc2 'cmonha-ui undrain'
users_get 200
for node in cc3 cc1; do exits 0 $node systemctl start cmonha-ui-haproxy; done
recovers

types 0 cc1 "sed -i 's/^#preempt = no/preempt = yes/' $CONF && cmonha-ui apply --cluster --skip cc3"
shows 'A change has gone wrong' 1
exits 0 cc3 cmonha-ui history
next_step "$(grep -oE 'cc[123] (has )?applied' out | tail -n 1 | cut -c1-3)" 'cmonha-ui apply --cluster'
recovers
exits 0 cc3 grep -q '^preempt = yes' $CONF

example $MANUAL 'The address moves during snapshots of virtual machines' 1
sed 1d example >settings
types 0 cc1 "sed -i -E -e '/^(advert_interval|lost_adverts) /d' -e '/^\[cluster\]/r settings' $CONF && cmonha-ui apply --cluster"
recovers
exits 0 cc3 grep -qx 'lost_adverts = 5' $CONF

example $MANUAL 'Another proxy has served this page until now' 1
is "HAProxy has the error that the manual quotes" host exec cc1 grep -qF "$(paste -sd ' ' example)" /etc/cmonha-ui/haproxy.cfg

is "an expired certificate is issued" "$repository/tests/lab/issue-certificate" expired yesterday
for node in $NODES; do cat expired.key expired.crt | put "$node" $SERVED; done
for node in $NODES; do exits 0 "$node" sh -c "chmod 600 $SERVED && cmonha-ui apply --force"; done
shows 'The certificate has expired' 1
example $MANUAL "$heading" 2
types 0 cc1 '. ./example'
recovers
host exec cc1 openssl x509 -in $SERVED >trusted.pem
exits 0 client curl -fsS -m 20 --cacert "$here/trusted.pem" "https://$VIP:81/node.txt"
