# shellcheck shell=sh
# What "vip = none" accepts and refuses, and which faults take a proxy out. The lab's web-ui-balancer.sh has the load balancer.
# shellcheck source=../functions.sh disable=SC2154 # the variables are those of tests/cli/one
. "$repository/tests/hosts/functions.sh"

checks() { for n in 1 2; do host exec client curl -s -m 20 -o /dev/null -w '%{http_code}\n' "http://10.0.0.10$n:81/cmonha-ui/ready"; done | xargs; }
checks_are() { [ "$(checks)" = "$1" ]; }
stay_in() { for _ in 1 2 3 4 5 6 7 8; do checks_are '200 200' && sleep 1 || return; done; }
init() { exits "$1" cc1 cmonha-ui init --force --vip "$2" --node cc1=10.0.0.101,cc2=10.0.0.102 --set "$3"; }
# plain STATUS HEADER: a request by plain HTTP gets that status at cc1. Leaves the body in out.
plain() { [ "$(host exec client curl -s -m 20 -o "$here/out" -w '%{http_code}' -H 'Host: cc.example.com' -H "$2" 'http://10.0.0.101:81/a?b=c')" = "$1" ]; }
# A browser is redirected, unless it has already used HTTPS with a proxy in front.
answers_plain_http() {
	for header in 'Accept: text/html' 'X-Forwarded-Proto: http' 'X-Forwarded-Proto: http, https' 'Forwarded: proto=http'; do
		eventually "plain HTTP with \"$header\" is sent to HTTPS" plain 302 "$header"
	done
	exits 0 client curl -s -m 20 --http1.0 -H Host: -w '%{http_code} %{redirect_url}' 'http://10.0.0.101:81/a?b=c'
	says out '302 https://10.0.0.101:81/a?b=c'
	for header in 'X-Forwarded-Proto: https' 'X-Forwarded-Proto: HTTPS, http' 'Forwarded: for=192.0.2.7;proto=https'; do
		is "plain HTTP with \"$header\" is not redirected" plain 400 "$header"
		says out 'Set it to speak HTTPS'
	done
}

LAB_UI=ccmgr HOSTS_ELECTIONS=no host up cc1 cc2
start_controllers 'cc1 cc2'
init 78 none,10.0.0.200 ui.follow=yes
says err 'is not an'
init 78 none ui.rpc_address=yes
says err 'GET /leader at port 9201'
init 0 none ui.forward=81:443/tcp
exits 78 cc1 cmonha-ui apply
says err "would not answer the load balancer's check"
init 0 none ui.client_connections=250
exits 0 cc1 sh -c 'cmonha-ui render --all --output /run/limited && grep -r too_many /run/limited'
exits 0 cc1 rm $CONF

for node in cc1 cc2; do
	exits 0 $node cmonha-ui hook answered none 'cc1=10.0.0.101, cc2=10.0.0.102' '' true
	exits 0 $node sed -i '/^vip/a balancer_delay = 1s' $CONF
	exits 0 $node cmonha-ui apply
	says out "the UI is at https://10.0.0.10${node#cc}:81/"
done
exits 1 cc1 grep too_many /etc/cmonha-ui/haproxy.cfg
exits 0 cc1 cmonha-ui targets
says out '"cluster": "10.0.0.101"'
eventually "users are served" reports cc1 '.service.served and .takes_users'
label="plain HTTP"
answers_plain_http

for server in cc1 cc2; do ask_haproxy cc2 "disable server cmonha_ui_81_servers/$server" >/dev/null; done
eventually "a proxy that alone has no web UI is out" checks_are '200 503'
for node in cc1 cc2; do exits 0 $node systemctl stop cmon-proxy; done
eventually "it returns when the other has none either" checks_are '200 200'
is "both stay in" stay_in
for node in cc1 cc2; do exits 0 $node systemctl start cmon-proxy; done
eventually "cc1 passes the check" reports cc1 .takes_users
exits 0 cc2 cmonha-ui drain --force
says out "cc1 passes the load balancer's check"
says out 'users leave cc2 only if the load balancer asks for /cmonha-ui/ready'
eventually "users are served again" reports cc1 .service.served

exits 0 cc1 cmonha-ui drain --force
says out 'no other proxy takes users'
eventually "drained proxies do not count as serving" reports cc1 '.service.served == false and .takes_users == false'
exits 0 cc1 cmonha-ui drain --force --for 6s
exits 0 cc1 systemctl stop cmonha-ui-watch
eventually "a drain expires without the watcher" checks_are '200 503'
