# shellcheck shell=sh disable=SC2154 # the variables are those of tests/cli/one
# The proxy opens nothing that a node keeps closed, and the metrics need no password. LAB_CCMGR=FILE runs it with the real web UI server.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

SITE=https://10.0.0.101:81 PAGE=http://10.0.0.101:9600
VISITOR='{"user": {"username": "visitor", "password": "secret"}}'

# answers STATUS HOST URL [OPTION…]: leaves the body in out.
answers() {
	wanted=$1 asker=$2
	shift 2
	[ "$(host exec "$asker" curl -sk -m 60 --compressed --path-as-is -o "$here/out" -w '%{http_code}' "$@")" = "$wanted" ]
}
gets() { is "$2 gets status $1 from $3" answers "$@"; }
# is_refused OPTION…: newer versions of HAProxy find some of these requests malformed, before any rule.
is_refused() { answers 403 client $SITE/ --http1.1 "$@" || grep -q 'Your browser sent an invalid request' out; }
# With HTTP/2, HAProxy 2.8 turns "OPTIONS *" into "OPTIONS /" before any rule, and the web UI has no such route.
passes_options() {
	set -- client $SITE/ --http2 --request-target '*' -X OPTIONS
	answers 200 "$@" || answers 404 "$@"
}
# set_up [SECTION.KEY=VALUE…]
set_up() {
	configure cc1 cc1 cluster.advert_interval=50ms ui.forward=81:443 ui.follow=yes "$@"
	exits 0 cc1 cmonha-ui apply
	eventually "the former worker ends" has_one_worker cc1
	eventually "the web UI is served" answers 200 client $SITE/node.txt
}

LAB_UI=ccmgr HOSTS_ELECTIONS=no host up cc1
start_controllers cc1
set_up

label="a visitor registers"
for path in /proxy/auth/register '/proxy/auth/register?a=b' /proxy/auth/%72egister /proxy%2Fauth%2fregister //proxy//auth//register/ \
	/proxy/a/../auth/./register/. /proxy/auth/%0a/%2e%2e/register /proxy/mcc/enable; do
	gets 403 client "$SITE$path" -d "$VISITOR" -b cmonha.node=cc1
	says out "Register at the address of each node"
done
gets 403 client $SITE/ --http1.1 --request-target https://10.0.0.101/proxy/auth/register -d "$VISITOR"
label="HAProxy finds no path, or would read no further"
for target in https:/proxy/auth/register x:/proxy/auth/register proxy/auth/register; do
	is "the target $target is refused" is_refused --request-target $target -d "$VISITOR"
done
is "such a target is refused for OPTIONS too" is_refused --request-target https:/server-status -X OPTIONS
for target in 10.0.0.101:81 /; do is "CONNECT $target is refused" is_refused --request-target $target -X CONNECT; done
gets 200 client $SITE/ --http1.1 --request-target '*' -X OPTIONS
is "OPTIONS * reaches the web UI over HTTP/2 too" passes_options
label="a visitor behind a proxy on a node claims to be a measurement"
gets 403 cc1 $SITE/proxy/auth/register -d "$VISITOR" -H 'X-Cmonha-Witness: 1'
label="the administrator does as the answer says"
gets 200 client https://10.0.0.101/proxy/auth/register -d '{"user": {"username": "own", "password": "secret"}}'
gets 200 client $SITE/proxy/auth/login -d '{"username": "own", "password": "secret"}'

label="Apache's pages for its own host"
for path in /server-status '/server-status?auto' /server-status/a /%73erver-status //server-status /a/../server-status /server-info; do
	gets 403 client "$SITE$path"
done

label="the metrics"
metrics=200
host exec cc1 haproxy -vv | grep -qF +PROMEX || metrics=404
password=$(host exec cc1 sed -n 's/^stats //p' /etc/cmonha-ui/stats.passwords)
gets $metrics cc1 $PAGE/metrics
gets 401 client $PAGE/metrics
gets $metrics client $PAGE/metrics -u "stats:$password"
set_up check.allow=::/0
gets 401 client $PAGE/metrics
set_up check.allow=10.0.0.48/28
gets $metrics client "$PAGE/metrics?scope=frontend"
gets $metrics client $PAGE/metrics -u "stats:$password"
for path in / /haproxy '/;csv' '/metrics;csv' /metrics/../haproxy; do gets 401 client "$PAGE$path"; done
# HAProxy counts ::1 and the addresses of 6to4 as IPv4 too.
exits 0 cc1 ip address add 2002:c000:201::101/64 dev eth1 nodad
exits 0 client ip address add 2002:c000:201::50/64 dev eth1 nodad
exits 0 cc1 sed -i -e 's/^vip = .*/&, 2002:c000:201::200/' -e 's/^allow = .*/allow = 2002:c000:201::50/' $CONF
exits 0 cc1 cmonha-ui apply
eventually "the former worker ends" has_one_worker cc1
for address in 127.0.0.1 '[::1]'; do gets $metrics cc1 "http://$address:9600/metrics"; done
gets $metrics client 'http://[2002:c000:201::101]:9600/metrics'
gets 401 client $PAGE/metrics

label="the digests of passwords"
# connects [OPTION…]: the account that setpriv makes of these options can open the socket that hands them out.
connects() {
	host exec cc1 setpriv "$@" /usr/bin/python3 -IS -c \
		'import socket; socket.socket(socket.AF_UNIX).connect("/run/cmonha-ui/chroot/leader/peers.sock")' 2>err
}
if host exec cc1 setpriv --reuid 1234 true 2>/dev/null; then
	is "HAProxy's account reaches them" connects --reuid haproxy --regid haproxy --clear-groups
	is "another account of its group does not" not connects --reuid 1234 --regid haproxy --clear-groups
	says err "Permission denied"
else
	skip "the digests of passwords: without root the hosts have only one user"
fi
