# shellcheck shell=sh
# A program on the active node keeps a connection to the virtual IP, and must get an error when that address leaves.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

VIP6=fd00::200
# Java and other runtimes reach IPv4 through a socket of IPv6.
TARGETS="$VIP ::ffff:$VIP $VIP6"

# connect NAME ADDRESS: a program on cc1 connects, and waits. It writes what it meets to the file NAME.ADDRESS.
connect() {
	host exec cc1 python3 -ISuc '
import socket, sys
with socket.create_connection((sys.argv[1], 7000)) as connection:
    print("connected")
    try:
        connection.recv(1)
    except OSError:
        print("error")' "$2" >"$1.$2" 2>&1 &
	eventually "a program connects to $2" grep -q connected "$1.$2"
}
connect_all() { for address in $TARGETS; do connect "$1" "$address"; done; }
all_get_errors() { for address in $TARGETS; do eventually "the connection to $address gets an error" grep -q error "$1.$address"; done; }
is_connected() { host exec cc1 ss -Htn state established dst "$1" dport :7000 | grep -q .; }
# The hosts only record that the watcher has asked for a unit.
is_inspection_asked() { events cc1 | grep -q 'queue cmonha-ui-inspect'; }
inspect() {
	eventually "the watcher asks for an inspection" is_inspection_asked
	exits 0 cc1 systemctl start cmonha-ui-inspect
}
is_settled() { holds cc1 && not holds cc1 lo && host exec cc1 ip -6 address show to $VIP6 -tentative | grep -q eth1; }

HOSTS_ELECTIONS=no host up cc1 cc2
host exec cc1 python3 -ISc '
import signal, socket
listener = socket.create_server(("::", 7000), family=socket.AF_INET6, dualstack_ipv6=True)
signal.pause()' &
eventually "a server listens" sh -c 'host exec cc1 ss -Hltn sport :7000 | grep -q .'
connect trial 127.0.0.1
if [ -z "$(host exec cc1 ss -HKtn dst 127.0.0.1:7000 2>/dev/null)" ]; then
	skip "a stranded connection gets an error: this kernel does not support ss --kill"
	return
fi

for node in cc1 cc2; do
	exits 0 $node systemctl start cmon
	exits 0 $node ip address add "fd00::10${node#cc}/64" dev eth1 nodad
	configure $node "cc1 cc2" ui.follow=no cluster.preempt=yes
	exits 0 $node sed -i "s|^vip = .*|&, $VIP6|" $CONF
	exits 0 $node cmonha-ui apply
done
eventually "cc1 has the virtual IPs" is_settled
connect other 10.0.0.101
connect_all drain
inspect
is "a connection stays while the node has the address" is_connected $VIP

events cc1 >/dev/null
exits 0 cc1 cmonha-ui drain --force
inspect
label="after a drain"
all_get_errors drain
is_not "the inspection outlasts the time in which new connections could be stranded" holds cc1 lo

exits 0 cc1 cmonha-ui undrain
eventually "the virtual IPs return" is_settled
connect_all stop
exits 0 cc1 systemctl stop cmonha-ui-watch cmonha-ui-keepalived
all_get_errors stop
is "a connection to the node's own address stays" is_connected 10.0.0.101
