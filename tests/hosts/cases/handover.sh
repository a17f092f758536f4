# shellcheck shell=sh
# How the virtual IP leaves a node: by drain, by a stop of a service, and when a service fails.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

HOSTS_ELECTIONS=no host up cc1 cc2
for node in cc1 cc2; do
	host exec $node systemctl start cmon
	configure $node "cc1 cc2" ui.follow=no cluster.preempt=yes
done
exits 0 cc1 cmonha-ui apply
eventually "cc1 gets the virtual IP" holds cc1

exits 69 cc1 cmonha-ui drain
says err "no other proxy is healthy"
is "the last proxy keeps the virtual IP" holds cc1
exits 1 cc1 test -e /var/lib/cmonha-ui/drain

exits 0 cc2 cmonha-ui apply
record_addresses cc1
# With preempt the virtual IP always returns to cc1.
is_back() {
	eventually "the virtual IP returns to cc1" holds cc1
	eventually "cc2 is ready" reports cc2 '.vrrp.state == "backup" and any(.haproxy.servers[]; .state == "up") and .problems == []'
	eventually "the virtual IP leaves lo" not holds cc1 lo
	seen=$(wc -l <addresses)
}
has_moved() {
	eventually "cc2 takes the virtual IP" holds cc2
	eventually "cc1 gives up the virtual IP" not holds cc1
}
# lingered SECONDS: cc1 put the address on lo for that long at most, and never as a source address.
lingered() {
	eventually "the virtual IP was put on lo" was_on_lo
	says out "valid_lft ${1}sec preferred_lft 0sec"
}
was_on_lo() { tail -n +$((seen + 1)) addresses | grep -m 1 "^[0-9]*: lo .* $VIP/32 " >out; }

# lasts SECONDS: the drain ends so long after the command, which ran between $begin and now.
lasts() {
	host exec cc1 cmonha-ui status --json | jq -r '.drain | "\(.until - .since) \(.since)"' >drain
	read -r length since <drain
	is "the drain lasts $1 s" test "$length" = "$1"
	is "the drain begins at $begin" test "$since" -ge "$begin" -a "$since" -le "$(date +%s)"
}
is_back
begin=$(date +%s)
# Of two controllers neither can be spared.
exits 69 cc1 cmonha-ui drain
says err "stopping cc1 would lose the majority"
exits 0 cc1 env SUDO_USER=operator cmonha-ui drain --force --reason "new disk"
says out "cc1 is drained by operator until "
says out "the virtual IP is on cc2"
has_moved
lingered 3
lasts 1800
for duration in 90s:90 45m:2700 2h:7200 720h:2592000; do
	exits 0 cc1 cmonha-ui drain --force --for "${duration%:*}"
	lasts "${duration#*:}"
done
for duration in 721h 999ms 0s 10; do
	exits 64 cc1 cmonha-ui drain --for $duration
done
lasts 2592000

# The drain outlasts a restart of HAProxy, whose unit otherwise declares the node fit, also while no watcher corrects it.
exits 0 cc1 sh -c 'systemctl stop cmonha-ui-watch && systemctl restart cmonha-ui-haproxy && cat /run/keepalived-cmonha-ui/fault'
says out 1
exits 0 cc1 systemctl start cmonha-ui-watch
exits 0 cc1 cmonha-ui undrain
is_back
# A drain ends by itself. It is shortened only after the move, which may take longer than that on a busy machine.
exits 0 cc1 cmonha-ui drain --force
says out "the virtual IP is on cc2"
exits 0 cc1 cmonha-ui drain --force --for 2s
is_back
eventually "the drain is no longer reported" reports cc1 '.drain == null'

for service in haproxy keepalived; do
	exits 0 cc1 systemctl stop cmonha-ui-$service
	has_moved
	if [ $service = haproxy ]; then lingered 4; else lingered 3; fi
	exits 0 cc1 systemctl start cmonha-ui-$service
	is_back
done

# The watcher gives the address away when HAProxy hangs.
master=$(host exec cc1 systemctl show --property=MainPID --value cmonha-ui-haproxy)
worker=$(cat "/proc/$master/task/$master/children")
label="HAProxy hangs"
kill -STOP "${worker% }"
has_moved
kill -CONT "${worker% }" 2>/dev/null || host exec cc1 systemctl restart cmonha-ui-haproxy
is_back

# With another router ID keepalived begins as a backup, and the address lingers for the election.
configure cc1 "cc1 cc2" ui.follow=no cluster.preempt=yes cluster.virtual_router_id=52
exits 0 cc2 cmonha-ui remove
exits 0 cc1 cmonha-ui apply
lingered 8
eventually "cc1 gets the virtual IP" holds cc1

# A keepalived that was killed leaves the address behind. On a single proxy the hook removes it at once, and no other.
configure cc1 cc1 ui.follow=no cluster.virtual_router_id=52
exits 0 cc1 cmonha-ui apply
eventually "cc1 gets the virtual IP" holds cc1
master=$(host exec cc1 systemctl show --property=MainPID --value cmonha-ui-keepalived)
exits 0 cc1 systemctl stop cmonha-ui-watch
kill -KILL "-$master"
exits 0 cc1 ip address replace $VIP/32 dev eth1
exits 0 cc1 cmonha-ui hook keepalived-stopped
is_not "the virtual IP leaves cc1" holds cc1
is_not "the virtual IP does not linger" holds cc1 lo
exits 0 cc1 ip -o address show dev eth1
says out " 10.0.0.101/24 "
