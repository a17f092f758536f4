# shellcheck shell=sh
# Nodes whose keepaliveds drop each other's advertisements, for wrong checksums or in the middle of a change of the VRRP version or
# of version 2's interval. The virtual IP stays where it is, and no request fails.
# shellcheck source=../functions.sh disable=SC2154 # the variables are those of tests/cli/one
. "$repository/tests/hosts/functions.sh"

NODES='cc1 cc2 cc3'

settings() { target=$1 && shift && configure "$target" "$NODES" ui.follow=no "$@"; }
applies() { settings "$@" && exits 0 "$1" cmonha-ui apply; }
to_all() { exits 0 "$1" env PATH="$here/own:/usr/bin" cmonha-ui apply --cluster; }
# A node reports this three seconds after it has stopped hearing the active one, so its keepalived would have elected by then.
is_deaf() { eventually "$1 ignores the active node" reports "$1" 'any(.problems[]; .text | test("receives no VRRP"))'; }
all_hear() {
	for node in $standbys; do
		eventually "$node hears the active node" reports "$node" '.vrrp.state == "backup" and all(.problems[]; .kind != "unheard-holder")'
	done
}
all_name_checksums() {
	for node in $standbys; do
		eventually "$node names the checksums" reports "$node" 'any(.problems[]; .text | test("wrong checksums"))'
	done
}
# HOSTS_KEEPALIVED may be a build that spoils its checksums by itself.
all_agree_on_3() { if [ -s faulty ]; then all_name_checksums; else all_hear; fi; }
has_one_holder() { [ "$(host vip | wc -l)" = 1 ] && host exec client curl -sfk -m 5 "https://$VIP:81/node.txt"; }
nothing_has_moved() {
	is_not "the virtual IP has neither come nor gone anywhere" grep -F " $VIP/" cc1.addresses cc2.addresses cc3.addresses
	is "requests were answered" grep -qx 200 requests
	is_not "no request has failed" grep -vx 200 requests
}

HOSTS_ELECTIONS=no host up cc1 cc2 cc3
give_ssh cc1 cc2 cc3
for node in $NODES; do exits 0 "$node" systemctl start cmon; done
settings cc1
grep 'wrong checksums' out >faulty
for node in $NODES; do
	host join "$node" nft 'table ip spoil { chain out { type filter hook output priority 0
		ip protocol 112 @th,0,8 0x31 @th,48,16 set 0x1234; }; }' 2>err ||
		{ skip "wrong checksums: nft does not work in this namespace: $(head -n 1 err)" && return; }
done

applies cc1 cluster.vrrp_version=3
eventually "cc1 gets the virtual IP" has_one_holder
active=cc1 standbys='cc2 cc3'
for node in $NODES; do record_addresses "$node" "$node.addresses"; done
host join client /usr/bin/python3 -IS -c '
import http.client, ssl, sys, time
while True:
    try:
        connection = http.client.HTTPSConnection(sys.argv[1], 81, timeout=30, context=ssl._create_unverified_context())
        connection.request("GET", "/node.txt")
        print(connection.getresponse().status, flush=True)
        connection.close()
    except (OSError, http.client.HTTPException) as error:
        print(repr(error), flush=True)
    time.sleep(0.1)' $VIP >requests &

to_all cc1
label="with wrong checksums"
all_name_checksums
exits 1 cc2 cmonha-ui status
says out 'the VRRP advertisements of 10.0.0.101 have wrong checksums'
for node in cc1 cc2; do
	exits 1 $node cmonha-ui verify
	says out 'have wrong checksums, as with the keepalived of Ubuntu 22.04: write "vrrp_version = 2" in [cluster], and run "cmonha-ui apply --cluster"'
	lacks out 'ok: VRRP'
done
nothing_has_moved

exits 0 cc1 sed -i 's/^vrrp_version = 3/vrrp_version = 2/' $CONF
to_all cc1
label="after the remedy"
all_hear
exits 0 cc2 cmonha-ui verify
says out 'ok: VRRP to cc1 and back'
nothing_has_moved
for node in $NODES; do host join "$node" nft delete table ip spoil; done

# changes "NODE…" SETTING…: applies these settings node by node.
changes() {
	order=$1
	shift
	for next in $order; do
		applies "$next" "$@"
		label="$* up to $next of $order"
		case "$order/$next" in
		"$active"*/"$active") is_deaf cc2 && is_deaf cc3 ;;
		*"$active"/cc[23]) is_deaf "$next" ;;
		esac
	done
}
changes 'cc1 cc2 cc3' cluster.vrrp_version=2 cluster.advert_interval=2s
all_hear
nothing_has_moved
changes 'cc2 cc3 cc1' cluster.vrrp_version=3
all_agree_on_3
nothing_has_moved
changes 'cc1 cc2 cc3' cluster.vrrp_version=2
all_hear
nothing_has_moved
