# shellcheck shell=sh
# Each remedy of a finding or of the table FAILURES that names a key is followed on a running cluster, and ends its fault.
# remedies.sh has those of the host checks, and first-setup.sh the renewal of a certificate.
# shellcheck source=../functions.sh disable=SC2154 # the variables are those of tests/cli/one
. "$repository/tests/hosts/functions.sh"
# shellcheck source=../s9s.sh
. "$repository/tests/hosts/s9s.sh"

UNIT=/etc/systemd/system/cmon.service

types() { exits 0 cc1 env PATH="$here/own:/usr/bin" sh -ec "$1"; }
to_all() { types "cmonha-ui apply --cluster ${1:-}"; }
# write SECTION "KEY = VALUE"
write() { types "sed -i '/^\[$1\]/,/^\[/ { /^${2%% *} =/d }' $CONF; sed -i '/^\[$1\]/a $2' $CONF"; }
drop() { types "sed -i -E '/^($1) =/d' $CONF"; }
is_well() { eventually "${1:-the cluster is well}" host exec cc1 cmonha-ui verify; }

# finds WORDS: verify prints a line with them, which is left in the file `advice`.
finds() { host exec cc1 cmonha-ui verify >verified; grep -F -m 1 "$1" verified >advice; }
arises() { fault=$1 && eventually "verify says: $fault" finds "$fault"; }
# follow: runs the commands of that line.
follow() {
	grep -o '"cmonha-ui [^"]*"' advice | tr -d '"' >commands
	says commands 'cmonha-ui apply --cluster'
	types "$(cat commands)"
	says out 'verified: 3 nodes'
	is_well "the remedy helps against: $fault"
	is_not "verify no longer says: $fault" finds "$fault"
}
# row BEGINNING: leaves that row of FAILURES in `advice`.
row() { grep "^| $1" "$repository/conf/man/cmonha-ui-failover.7.md" | tr -d '\\*`' >advice; }
# write_advised SECTION KEY…
write_advised() {
	section=$1
	shift
	for key; do
		says advice "$key = "
		write "$section" "$(grep -o "$key = [a-z0-9]*" advice)"
	done
}
restart_controllers() {
	for node in $NODES; do exits 0 "$node" sh -c "sed -i '/^ExecStart/$1' $UNIT && systemctl daemon-reload && systemctl restart cmon"; done
	eventually "cc1 leads" host lead cc1
}

NODES='cc1 cc2 cc3'
HOSTS_ELECTIONS=no host up cc1 cc2 cc3
give_ssh cc1 cc2 cc3
restart_controllers 's/$/ --ui-tls-port 443/'
configure cc1 "$NODES" ui.follow=no
to_all
is_well

for node in $NODES; do sim "$node" ui redirect >/dev/null; done
arises 'past HAProxy'
write ui 'forward = 81:443'
follow

write ui 'forward = 10080:443/tcp'
to_all --force
arises 'critical: browsers refuse'
write ui "forward = $(grep -o 'such as [0-9]*' advice | tr -cd 0-9):443/tcp"
follow

write ui 'forward = 8081:443/https'
to_all
is_well

exits 0 client ip route add 224.0.0.18 dev eth1
host exec client "$repository/tests/lab/forge-adverts" 10.0.0.50 255 1 600 224.0.0.18 >/dev/null &
arises 'also advertises router ID 51'
write cluster 'virtual_router_id = 52'
follow
kill $!

if host exec cc1 setpriv --reuid 1234 true 2>/dev/null; then
	for node in $NODES; do host exec "$node" setpriv --reuid 1234 /usr/bin/python3 -m http.server -d /etc/ssl 8080 >/dev/null 2>&1 & done
	write ui 'forward = 8081:443/https, 82:8080'
	exits 69 cc1 env PATH="$here/own:/usr/bin" cmonha-ui apply --cluster --force
	arises 'whose user is not in listener_users, so this node gets no users'
	write check 'listener_users = s9s_cc, 1234'
	follow
else
	skip "a program of another user: only root has other users"
fi

# survives_freeze: no standby takes the virtual IP while its holder freezes for 3.5 s.
survives_freeze() {
	holder=$(host vip) result=0
	host freeze "$holder"
	sleep 3.5
	for node in $NODES; do [ "$node" = "$holder" ] || ! holds "$node" || result=1; done
	host thaw "$holder"
	return $result
}
versions='3 2'
! host exec cc1 grep -q '^vrrp_version = 2' $CONF || versions=2
for version in $versions; do
	for failure in 'Active node freezes' '2% loss'; do
		row "$failure"
		write cluster "vrrp_version = $version"
		write_advised cluster lost_adverts advert_interval
		[ "$failure" != '2% loss' ] || write_advised check deadline
		to_all
		is_well
		is "the remedy for \"$failure\" lengthens the tolerated silence in version $version" survives_freeze
	done
done
drop 'lost_adverts|advert_interval|deadline'

restart_controllers 's/$/ --rpc-port 9511/'
arises 'critical: '
row 'Invalid replies'
says advice rpc_port
write check 'rpc_port = 9511'
to_all
is_well "the right rpc_port helps"

write_pins() {
	host exec cc1 cmonha-ui pins >printed 2>err
	for number in 1 2 3; do write "node cc$number" "$(grep -o '^pin = [^ ]*' printed | sed -n "${number}p")"; done
}
write_pins
write 'node cc3' 'pin = sha256//AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA='
to_all --force
arises 'does not match'
write_pins
to_all
is_well "the updated pin helps"
drop 'pin|rpc_port'
restart_controllers 's/ --rpc-port 9511//'
to_all

# The ping calls the leader a follower.
install_s9s
habit leader-word=CmonControllerFollower follower-login=redirect
arises 'as the leader, but the checks have found'
write_advised check source
for node in $NODES; do (eventually "$node asks for s9s" reports "$node" '.source == "s9s"' && host exec "$node" systemctl start cmonha-ui-s9s) & done
follow

drop source
for node in $NODES; do exits 0 "$node" rm /etc/s9s.conf; done
habit reset ping=no-role pool-id=shared
# A check that still finds a leader in the last list of s9s remembers that this is CMON HA, and assumes no pool.
eventually "the lists of s9s have expired" all_report '.reason == "s9s-failed"'
to_all
lacks out verified
arises 'only assumed to be a pool'
write_advised check source
follow
