# shellcheck shell=sh
# The manual's load balancer that ends TLS, run as it is printed. The host "client" is that HAProxy, and has the users.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

NODES='cc1 cc2 cc3' BALANCER=10.0.0.10
DATA='{"operation":"getAllClusterInfo"}' JOB='{"operation":"createJobInstance"}'

# page PATH [OPTION…]: a browser's request, which must get status 200. Leaves the files head and out.
page() {
	path=$1
	shift
	touch jar && cp jar jar.before
	[ "$(host exec client curl -sk -m 30 -L --compressed --interface 10.0.0.50 -b "$here/jar.before" -c "$here/jar" -D "$here/head" -o "$here/out" \
		-H 'Sec-Fetch-Mode: cors' -H 'Sec-Fetch-Site: same-origin' -w '%{http_code}' "https://$BALANCER$path" "$@")" = 200 ]
}
log_in() { page /proxy/auth/login -d '{"username":"dba","password":"secret"}' "$@"; }
reads() { page /single/v2/clusters -d "$DATA"; }
works() { for _ in 1 2 3 4 5 6; do reads && page /single/v2/jobs -d "$JOB" || return; done; }
cookie() { awk -v name="$1" '$6 == name { print $7 }' jar; }
shares_login() { log_in && [ "$(cookie sid | tr -cd '~')" = '~~~' ]; }
has_left() { reads && [ "$(cookie proxy)" != "$1" ]; }
logged() { for node in $NODES; do host exec "$node" cat /var/log/ccmgr/ccmgr.log; done | grep -F "(source $1"; }
is_explained() { not page / && grep -q 'speak HTTPS' out; }
# start_balancer FILE: ends the previous one.
start_balancer() {
	[ -z "${balancer:-}" ] || { kill "$balancer" && wait "$balancer"; } 2>/dev/null
	host exec client haproxy -db -f "$here/$1" >balancer.log 2>&1 &
	balancer=$!
}

LAB_UI=ccmgr HOSTS_ELECTIONS=no host up cc1 cc2 cc3
start_controllers "$NODES"
give_certificate cc1 cc2 cc3
exits 0 client ip address add $BALANCER/24 dev eth1
exits 0 client ip route add 10.0.0.96/28 dev eth1 src $BALANCER
for node in $NODES; do
	exits 0 "$node" cmonha-ui init --vip none --node cc1=10.0.0.101,cc2=10.0.0.102,cc3=10.0.0.103 --set ui.certificate=$CERTIFICATE \
		--set ui.shared_login=yes --set ui.trusted_proxies=$BALANCER
	exits 0 "$node" cmonha-ui apply
	exits 0 "$node" systemctl start cmonha-ui-login.socket
done
example conf/man/cmonha-ui-network.7.md '' 'cookie proxy insert'
sed "s/10[.]0[.][123][.]/10.0.0./; s|/etc/haproxy/[^ ]*|$here/ui.pem|" example >balancer.cfg
start_balancer balancer.cfg

label="behind the manual's load balancer"
eventually "a user logs in at all nodes" shares_login
is "no read or job is refused" works
is "a login with a forged address succeeds" log_in -H 'X-Forwarded-For: 192.0.2.7'
is "the web UI logs the user's address" logged 10.0.0.50
is_not "the web UI does not log the forged address" logged 192.0.2.7

eventually "cc2 becomes the leader" host lead cc2
eventually "the user has data after the election" reads
is "no read or job is refused after the election" works

proxy=$(cookie proxy)
exits 0 "$proxy" cmonha-ui drain
is "the user's next read passes another proxy" has_left "$proxy"
is "no read or job is refused after the drain" works
exits 0 "$proxy" cmonha-ui undrain

proxy=$(cookie proxy)
exits 0 "$proxy" systemctl stop cmonha-ui-haproxy
eventually "the user moves to another proxy, and stays logged in" has_left "$proxy"
is "no read or job is refused after the loss of a proxy" works

label="the load balancer speaks plain HTTP"
sed 's/ ssl verify none//; /mode http/a http-request set-header X-Forwarded-Proto https' balancer.cfg >plain.cfg
start_balancer plain.cfg
eventually "the user gets an explanation" is_explained
is_not "the user is not redirected" grep -qi '^location' head
