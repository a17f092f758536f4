# shellcheck shell=sh disable=SC2154 # the variables are those of tests/cli/one
# The requests that wait in a HAProxy get an error before it stops, and no client repeats its job. A drain answers those that it strands.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

command -v wget >/dev/null || { skip "the last answers: wget is not installed" && return; }

VIP6=fd00::200
SITE=https://$VIP:81/single SITE6="https://[$VIP6]:81/single" OWN=https://10.0.0.101:81/single
# Without nftables, clients of rpc_address use the port to which that would lead them.
RPC=https://$VIP:10004
TEMPLATES=/etc/cmonha-ui/templates
LOGIN='{"operation": "authenticateWithPassword", "user_name": "dba", "password": "secret"}'

# with_curl URL BODY, with_wget URL BODY: print the status and the reply. Each repeats its request if the error invites that.
with_curl() { host exec client curl -sk --compressed -m 200 --retry 1 -b "$cookies" -w '\nstatus %{http_code}\n' -d "$2" "$1"; }
with_wget() {
	host exec client wget -qSO- --no-check-certificate --content-on-error --waitretry=0 --tries=2 --timeout=200 \
		--header 'Accept-Encoding: gzip' --header "Cookie: $cookies" --post-data "$2" "$1" 2>&1 | sed 's/^ *HTTP[^ ]*/status/'
}
logs_in() {
	host exec client curl -fsk --compressed -m 20 -D "$here/head" -d "$LOGIN" "$1/v2/auth" &&
		cookies=$(sed -n 's/^set-cookie: \([^;]*\).*/\1;/Ip' head | tr -d '\r' | xargs)
}
has_jobs() { [ "$(host exec cc2 grep -c "\"title\": \"$1\"" /run/cmon-sim/events.jsonl)" = "$2" ]; }

# begin NAME CLIENT PLACE [SPACES]: starts a job that the controller does not answer yet. The client writes to the file NAME.
begin() {
	eventually "a user logs in" logs_in "$3"
	"with_$2" "$3/v2/jobs" "{\"operation\": \"createJobInstance\", \"title\": \"$1\", \"takes\": 600${4:-}}" >"$1" &
	eventually "the job $1 arrives" has_jobs "$1" 1
}
gets() { eventually "$1 gets a response" grep -aq '^status' "$1" && is "$1 gets status $2" grep -aq "^status $2" "$1"; }
is_told() {
	gets "$1" 501
	is "$1 learns that the outcome is unknown" grep -q 'outcome of this request is unknown' "$1"
	is "$1 is carried out once" has_jobs "$1" 1
}
is_served() {
	exits 0 cc2 /usr/lib/hosts/cmon-simctl finish-jobs
	gets "$1" 200
	is "$1 is carried out once" has_jobs "$1" 1
}
has_requests() { [ "$(ask_haproxy cc1 'show stat' | awk -F , '$1 ~ /_81_servers$/ && $2 == "BACKEND" { print $5 }')" = "$1" ]; }

# With preempt the virtual IPs always return to cc1.
is_back() {
	eventually "the virtual IP returns to cc1" holds cc1
	eventually "the virtual IP leaves lo" not holds cc1 lo
	eventually "cc1 serves" reports cc1 '[.haproxy.servers[].state == "up"] | length > 0 and all'
	eventually "cc2 is ready" reports cc2 '.vrrp.state == "backup" and any(.haproxy.servers[]; .state == "up")'
}
starts() { exits 0 cc1 systemctl start cmonha-ui-leader cmonha-ui-haproxy cmonha-ui-watch cmonha-ui-keepalived && is_back; }
# A shutdown and a stop of the target queue these jobs together.
stops() { exits 0 cc1 systemctl stop cmonha-ui-keepalived cmonha-ui-watch cmonha-ui-haproxy; }
# hook NAME: runs it as a unit does. It must be silent, and end within 2 s.
hook() {
	exits 0 cc1 timeout 2 env MAINPID=1 cmonha-ui hook "$1"
	is_not "the hook is silent" grep . out err
}
# signal_worker SIGNAL haproxy|leader
signal_worker() { exits 0 cc1 pkill "-$1" -P "$(host exec cc1 cat "/run/cmonha-ui/$2.pid")"; }

LAB_UI=ccmgr HOSTS_ELECTIONS=no host up cc1 cc2
start_controllers "cc1 cc2"
eventually "cc2 becomes the leader" host lead cc2
give_certificate cc1 cc2
exits 0 client ip address add fd00::50/64 dev eth1 nodad
for node in cc1 cc2; do
	exits 0 $node ip address add "fd00::10${node#cc}/64" dev eth1 nodad
	configure $node "cc1 cc2" ui.certificate=$CERTIFICATE ui.rpc_address=yes cluster.preempt=yes
	exits 0 $node sed -i -e '/^forward/d' -e "s|^vip = .*|&, $VIP6|" $CONF
	exits 0 $node cmonha-ui apply
done
is_back

begin curl curl "$SITE"
begin wget wget "$SITE"
begin ipv6 curl "$SITE6"
# With HTTP/2 a read gets no status: its stream is refused, and curl sends it to the next node.
host exec client curl -sk --http1.1 --compressed -m 200 -b "$cookies" -w '\nstatus %{http_code}\n' \
	-d '{"operation": "getAllClusterInfo", "seconds": 600}' "$SITE/v2/clusters" >reader &
eventually "a read waits too" has_requests 4
stops
for job in curl wget ipv6; do is_told $job; done
# Newer versions of HAProxy, such as 3.2, close the connection instead. curl's own time limit is longer than this wait.
eventually "the read gets status 502, or an end" grep -Eq '^status (502|000)' reader
starts

begin reloaded wget "$SITE"
exits 0 cc1 systemctl reload cmonha-ui-haproxy
eventually "the job is left to the former worker" has_requests 0
begin restart wget "$SITE"
exits 0 cc1 systemctl restart cmonha-ui-haproxy
for job in reloaded restart; do is_told $job; done
is_back

# A standby has no address to hand over, like a proxy behind a load balancer.
STANDBY=https://10.0.0.102:81/single
begin standby wget $STANDBY
exits 0 cc2 systemctl restart cmonha-ui-haproxy
is_told standby
is_back
eventually "a user logs in" logs_in $STANDBY
exits 0 cc2 cmonha-ui hook haproxy-stopping
exits 28 client curl -sk -m 1 -b "$cookies" -d '{"operation": "createJobInstance", "title": "held"}' $STANDBY/v2/jobs
exits 0 cc2 systemctl restart cmonha-ui-haproxy
is_back
is "a write request just before the stop is not carried out" has_jobs held 0

# HAProxy goes on after these, and so do the users at the node's own address.
begin own curl "$OWN"
exits 0 cc1 systemctl stop cmonha-ui-keepalived
eventually "cc2 takes the virtual IP" holds cc2
starts
# The first of these gets HAProxy's TCP keep-alive of the 15th second while the address lingers.
begin long wget "$SITE"
sleep 12.5 &
pause=$!
begin former wget "$SITE"
begin rpc-former wget "$RPC"
exits 0 cc1 systemctl reload cmonha-ui-haproxy cmonha-ui-leader
wait $pause
begin drained wget "$SITE6"
begin rpc-drained wget "$RPC"
exits 0 cc1 cmonha-ui drain --force
for job in long former rpc-former drained rpc-drained; do is_told $job; done
exits 0 cc1 sh -c 'cmonha-ui undrain && systemctl reload cmonha-ui-keepalived cmonha-ui-haproxy'
is_served own
is_back

# This job ends as soon as the address has moved.
begin short wget "$SITE"
host exec cc1 cmonha-ui drain --force >said 2>&1 &
drain=$!
until holds cc2 || ! kill -0 $drain; do sleep 0.05; done
is_served short
is "the drain succeeds" wait $drain
exits 0 cc1 cmonha-ui undrain
is_back

exits 0 cc2 cmonha-ui drain --force
begin unclaimed wget "$SITE"
exits 0 cc1 cmonha-ui drain --force
is_told unclaimed
for node in cc1 cc2; do exits 0 $node cmonha-ui undrain; done
is_back

begin rpc wget "$RPC"
begin large wget "$RPC" "$(printf %70000s '')"
hook leader-stopping
for job in rpc large; do is_told $job; done
with_wget "$RPC/v2/jobs" '{"operation": "createJobInstance", "title": "late"}' >late
gets late 503
is "a later write request is not carried out" has_jobs late 0
exits 0 cc1 systemctl restart cmonha-ui-leader
is_back
begin rpc-reloaded wget "$RPC"
reload_leader_port cc1
begin rpc-restart wget "$RPC"
exits 0 cc1 systemctl restart cmonha-ui-leader
for job in rpc-reloaded rpc-restart; do is_told $job; done

signal_worker STOP leader
hook leader-stopping
signal_worker CONT leader
# The worker may still carry out the hook's commands.
exits 0 cc1 systemctl restart cmonha-ui-leader

# systemd does not answer, so it is unknown whether HAProxy goes on.
printf '#!/bin/sh\nexec sleep 600\n' | put cc1 /usr/sbin/systemctl
exits 0 cc1 chmod 755 /usr/sbin/systemctl
hook resigning
exits 0 cc1 rm /usr/sbin/systemctl
is_back

exits 0 cc2 systemctl stop cmonha-ui-keepalived
begin no-successor wget "$SITE"
stops
is_told no-successor
exits 0 cc1 systemctl start cmonha-ui-haproxy cmonha-ui-watch cmonha-ui-keepalived

exits 0 cc1 sh -c "cp $CONF /run/two.conf && sed -i '/^\[node cc2\]/a roles = controller' $CONF && cmonha-ui apply"
eventually "the single proxy has the virtual IP" holds cc1
begin single wget "$SITE"
stops
is_told single
is_not "the virtual IP has left lo" holds cc1 lo
exits 0 cc1 sh -c "cp /run/two.conf $CONF && cmonha-ui apply"
exits 0 cc2 systemctl start cmonha-ui-keepalived
starts

# An apply and remove stop the units one by one.
begin role wget "$SITE"
exits 0 cc1 sh -c "cp $CONF /run/proxy.conf && sed -i '/^\[node cc1\]/a roles = controller' $CONF && cmonha-ui apply"
is_told role
exits 0 cc1 sh -c "cp /run/proxy.conf $CONF && cmonha-ui apply"
is_back

begin remove wget "$SITE"
exits 0 cc1 cmonha-ui remove
is_told remove
