# shellcheck shell=sh disable=SC2034,SC2154 # the variables are those of tests/cli/one
# A host speaks and records as a node only while it has that node's address.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

EVENTS=/var/lib/cmonha-ui/events

records() { host exec "$1" find $EVENTS -type f -exec cat {} +; }
# has_recorded HOST COUNT KIND NODE: its watcher has recorded so many such events about that node.
has_recorded() { [ "$(host exec "$1" grep -c "\"kind\":\"$3\",\"node\":\"$4\"" $EVENTS/watcher)" -eq "$2" ]; }
measures_as() { host exec "$1" grep -q "\"observer\":\"$2\"" $EVENTS/days/current; }
# lacks_address HOST: its watcher reports that, for longer than it takes to count the other nodes as lost.
lacks_address() {
	eventually "$1 reports that it lacks the address" host exec "$1" grep -q 'does not have its address' /run/cmonha-ui/watch.json
	eventually "the watcher of $1 keeps running" has_reported_at "$1" $(($(reported_at "$1") + 6))
}

HOSTS_ELECTIONS=no host up cc1 cc2 cc4
for node in cc1 cc2; do
	exits 0 "$node" systemctl start cmon
	configure "$node" "cc1 cc2"
	exits 0 "$node" cmonha-ui apply --force
done
eventually "cc2 measures" measures_as cc2 cc2
eventually "cc2 notes that it runs" host exec cc2 test -e $EVENTS/days/running

# The file `heard` gets the sender's MAC address for each heartbeat, and for each ARP packet with the address of cc2.
# A healthy cluster broadcasts nothing, so this listens on a peer.
host exec cc1 /usr/bin/python3 -ISuc '
import socket
with socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(3)) as link:
    while frame := link.recv(64):
        kind = frame[12:14].hex()
        if kind == "88b5" or (kind == "0800" and frame[23] == 112 and frame[34] == 0x3d):
            print(frame[6:12].hex(), "heartbeat")
        elif kind == "0806" and socket.inet_ntoa(frame[28:32]) == "10.0.0.102":
            print(frame[6:12].hex(), "ARP")' >heard &
eventually "the heartbeats of cc2 are heard" grep -q '^020000000066 heartbeat' heard

host exec cc2 sh -c 'cd / && tar -c etc/cmonha-ui etc/systemd/system/cmonha-ui* var/lib/cmonha-ui 2>/dev/null' | host exec cc4 tar -xpC /
records cc4 >copied
printf '#!/bin/sh\n: >/run/s9s-has-run\n' | put cc4 /usr/bin/s9s
host exec cc4 sh -c 'chmod +x /usr/bin/s9s && install -m 0600 /usr/lib/hosts/s9s.conf /etc'
exits 0 cc4 systemctl start cmonha-ui-check.socket cmonha-ui-haproxy cmonha-ui-watch cmonha-ui-history
exits 0 cc4 grep -c 'waiting until this node can use its address 10.0.0.102, for up to 30 s' /run/systemd/journal
is "HAProxy has waited for the address, said so once, and started all the same" test "$(cat out)" -eq 1
host exec cc4 cmonha-ui hook keepalived-starting 2>waiting &
hook=$!
on cc4 cmonha-ui apply --dry-run --node cc2
on cc4 cmonha-ui drain --force
on cc4 cmonha-ui undrain
on cc4 cmonha-ui retry-s9s
label="cc4 is a clone of cc2"
lacks_address cc4
lacks heard 020000000068
is_not "it has not run s9s" host exec cc4 test -e /run/s9s-has-run
records cc4 >kept
same copied kept
says waiting "waiting until this node can use its address 10.0.0.102"

host exec cc4 sh -c "printf '[node cc4]\naddress = 10.0.0.104\nroles = proxy\n' >>$CONF"
exits 0 cc4 cmonha-ui apply --force
label="the clone is added as cc4"
wait "$hook"
is "the start of keepalived stops waiting for the address of cc2" test $? -eq 0
eventually "it records its own start" has_recorded cc4 1 started cc4
is "it has recorded no start of cc2" has_recorded cc4 1 started cc2
eventually "it sends heartbeats" grep -q '^020000000068 heartbeat' heard
eventually "it measures" measures_as cc4 cc4
records cc4 >kept
lacks kept '"down"'
host power-off cc4 >/dev/null

exits 0 cc2 systemctl stop cmonha-ui-keepalived
label="cc1 loses its address"
eventually "cc1 records that it has the virtual IP" host exec cc1 grep -q '"is_active":true' /run/cmonha-ui/recorded.json
eventually "cc1 reaches cc2" host exec cc1 grep -q '"lost":{}' /run/cmonha-ui/recorded.json
host exec cc1 sh -c ": >$EVENTS/watcher; ip address del 10.0.0.101/24 dev eth1"
lacks_address cc1
eventually "it records the release of the virtual IP" has_recorded cc1 1 address-released cc1
eventually "it stops measuring" not host exec cc1 systemctl is-active cmonha-ui-history
host exec cc1 ip address add 10.0.0.101/24 dev eth1
eventually "it records again when the address is back" has_recorded cc1 1 address-taken cc1
is "it has not called cc2 lost" has_recorded cc1 0 node-lost cc2

exits 0 cc2 systemctl stop cmonha-ui-watch cmonha-ui-history
host exec cc2 sh -c 'cd /run/cmonha-ui && rm recorded.json watch.json history/live.json && ip -4 address flush dev eth1'
exits 0 cc2 systemctl start cmonha-ui-watch cmonha-ui-history
label="the address of cc2 comes after its boot"
eventually "its watcher runs" host exec cc2 test -e /run/cmonha-ui/watch.json
is "the start is not recorded yet" has_recorded cc2 1 started cc2
host exec cc2 ip address add 10.0.0.102/24 dev eth1
eventually "the start is recorded" has_recorded cc2 2 started cc2
eventually "it measures again" host exec cc2 test -e /run/cmonha-ui/history/live.json
