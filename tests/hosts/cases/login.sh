# shellcheck shell=sh
# shared_login: logins, logouts and renewals through HAProxy and the login service, at three web UIs. LAB_CCMGR=FILE runs it
# with the real web UI server.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

NODES="cc1 cc2 cc3" SITE=https://10.0.0.101:81
DATA='{"operation":"getAllClusterInfo"}'

# script STATUS PATH [OPTION...]: sends a request without a cookie jar, which follows no redirect. Leaves the files head and body.
script() {
	wanted=$1 path=$2
	shift 2
	label="$step: $path"
	got=$(host exec client curl -sk -m 30 --compressed -D "$here/head" -o "$here/body" -w '%{http_code}' "$SITE$path" "$@")
	is "the status is $wanted" test "$got" = "$wanted"
}
# page STATUS PATH [OPTION...]: sends a request as a browser does. curl would read its jar again before it saves it, and so bring
# deleted cookies back.
page() {
	script "$@" -L -H 'Sec-Fetch-Mode: cors' -b /dev/stdin -c "$here/jar" <<-END
		$(cat jar 2>/dev/null)
	END
}
# redirects NUMBER: there were NUMBER redirects to other nodes. A renewal's redirect comes every five minutes, and is not counted.
redirects() { is "there are $1 redirects" test "$(grep -c 'cmonha-step=[1-9]' head)" -eq "$1"; }
cookie() { awk -v name="$1" '$6 == name { print $7 }' "${2:-jar}"; }
sid_in_head() { sed -n 's/^set-cookie: \(sid=[^;]*\).*/\1/Ip' head; }

credentials() { printf '{"username":"%s","password":"%s"}' "$1" "${2:-secret}"; }
log_in() { page 200 /proxy/auth/login -d "$(credentials "$1")"; }
new_browser() { step=$1 && rm -f jar; }
is_user() {
	page 200 /proxy/auth/check
	is "the user is $1" test "$(jq -r .user.username body)" = "$1"
}
# fields "NODE...": the cookie has the sessions of these nodes, in this order.
fields() { is "the cookie has the sessions of $1" test "$(cookie sid | grep -o '~[^:]*' | tr -d '~' | xargs)" = "$1"; }

# knows NODE [JAR]: when asked directly, NODE accepts its field of the cookie.
knows() { accepts "$1" "$(cookie sid "${2:-jar}" | tr '~' '\n' | sed -n "s/^$1://p")"; }
accepts() {
	[ "$(host exec client curl -sk -m 30 -o /dev/null -w '%{http_code}' -b "sid=$2" "https://10.0.0.10${1#cc}/proxy/auth/check")" = 200 ]
}
all_know() { for node in $NODES; do is "$node knows its session" knows "$node"; done; }
forgotten_by() { for node; do eventually "$node has closed the session" not knows "$node" jar.former; done; }

# audited PATTERN: prints how many lines of each web UI's log match.
audited() { for node in $NODES; do host exec "$node" grep -cE "$1" /var/log/ccmgr/ccmgr.log; done | xargs; }
logins_of() { audited "(login of|Login attempt [A-Za-z]+) '?$1'? [(]source 10[.]0[.]0[.]50"; }

are_up() { [ "$(ask_haproxy cc1 'show stat' | awk -F, '$1 == "cmonha_ui_81_servers" && $2 ~ /^cc/ && $18 == "UP" { print $2 }' | xargs)" = "$1" ]; }
answers() { host exec client curl -sk -m 5 "https://10.0.0.10${1#cc}/proxy/auth/check"; }
all_up() {
	for node in $NODES; do eventually "the web UI of $node answers" answers "$node"; done
	eventually "all nodes are up" are_up "$NODES"
}
# Unless HAProxy has noticed the stop, "up" could be its state from before, and the node go down afterwards.
restart_ui() {
	host exec "$1" systemctl stop cmon-proxy
	eventually "HAProxy notices that the web UI of $1 has stopped" not are_up "$NODES"
	host exec "$1" systemctl start cmon-proxy
	all_up
}
signal_ui() { kill "-$1" "$(host exec "$2" systemctl show --property=MainPID cmon-proxy)"; }
misses() { host exec cc1 grep -c "$1 has missed a login: its web UI did not answer in time" /run/systemd/journal; }
# log_in_without NODE: the login gets no session on NODE. On a busy machine another node may be too slow as well, but then it must
# have been asked and be reported.
log_in_without() {
	for node in $NODES; do misses "$node" >"misses.$node"; done
	log_in dba
	is "the cookie is shared" sh -c "echo '$(cookie sid)' | grep -q '^~'"
	for node in $NODES; do
		case $node:$(cookie sid) in
		"$1":*"~$1:"*) fail "$1 has no session" ;;
		"$1":* | *"~$node:"*) ;;
		*) is "$node was asked" test "$(misses "$node")" -gt "$(cat "misses.$node")" ;;
		esac
	done
}
keep_alive_is_due() { ask_haproxy cc1 'clear table cmonha_ui_81_login' >/dev/null; }

# shellcheck disable=SC2086 # a list
HOSTS_ELECTIONS=no LAB_UI=ccmgr host up $NODES
for node in $NODES; do
	host exec "$node" sed -i 's/--user dba=secret/& --user bob=secret/' /etc/systemd/system/cmon.service
	host exec "$node" systemctl start cmon cmon-proxy
done
give_certificate cc1 cc2 cc3
for node in $NODES; do
	alone "$node" ui.forward=81:443 ui.follow=yes ui.certificate="$CERTIFICATE" ui.shared_login=yes
	exits 0 "$node" cmonha-ui apply
done
all_up

new_browser "without the service one node gets the login"
exits 0 cc1 systemctl stop cmonha-ui-login.socket cmonha-ui-login.service
log_in dba
fields ''
is_user dba
page 200 /proxy/auth/logout
page 401 /proxy/auth/check

step="a login from before the key was set goes on"
log_in dba
exits 0 cc1 systemctl start cmonha-ui-login.socket
is_user dba
plain=$(cookie sid)

step="one request logs in at all nodes, with the client's address"
log_in bob
redirects 0
fields "$NODES"
is "the cookie keeps its attributes" grep -qi '^set-cookie: sid=~.*HttpOnly' head
is "HAProxy's headers do not reach the client" not grep -qi '^X-Cmonha' head
is "bob is logged in once at each node" test "$(logins_of bob)" = "1 1 1"
all_know
is_user bob
redirects 0
eventually "the former plain session is closed" not accepts cc1 "$plain"

# Without its leader port the web UI answers 502, and without health checks HAProxy does not learn why.
step="the leader does not answer"
BROWSER='Sec-Fetch-Site: same-origin'
retries() { is "it is retried $1 times" test "$(grep -c 'cmonha-step=-1' head)" -eq "$1"; }
health() { for node in $NODES; do ask_haproxy cc1 "$1 health cmonha_ui_81_servers/$node" >/dev/null; done; }
health disable
exits 0 cc1 systemctl stop cmonha-ui-leader
keep_alive_is_due
page 502 /single/v2/clusters -H "$BROWSER" -d "$DATA"
retries 1
page 502 /single/v2/clusters -d "$DATA"
retries 0
for request in '{"operation":"createJobInstance"}' '{"operation":"verifyCredentials"}' '{"operation":"checkHosts","sudo_password":"x"}'; do
	page 502 /single/v2/clusters -H "$BROWSER" -d "$request"
	retries 0
done
exits 0 cc1 systemctl start cmonha-ui-leader
eventually "cc1 reaches the leader again" reports cc1 '.shown and .web_ui.reaches_leader'
health enable
all_up

# A controller that has crashed also forgets its sessions, so the web UI logs in and sends the read again.
for how in hang-up crash truncate; do
	for client in "$BROWSER" 'Accept: */*'; do
		step="a read that is fatal ($how, $client)"
		sim cc1 reset-counters >/dev/null
		page 502 /single/v2/clusters -H "$client" -d "{\"operation\":\"getAllClusterInfo\",\"fatal\":\"$how\",\"by\":\"$client\"}"
		is "the controller gets it twice at most" test "$(sim cc1 status | jq '[.counters.echoed[] | select(startswith("fatal"))] | length | . == 1 or . == 2')" = true
		page 200 /single/v2/clusters -H "$client" -d "$DATA"
	done
done
exits 0 cc1 systemctl restart cmon
eventually "cc1 leads after its restart" host lead cc1
for node in $NODES; do eventually "$node reaches the leader" reports "$node" '.shown and .web_ui.reaches_leader'; done
all_up

# The real web UI passes the console's requests on to cmon-ssh, for which a file server stands here.
step="the SSH console"
consoles=
for node in ${LAB_CCMGR:+$NODES}; do
	host exec "$node" python3 -m http.server -b 127.0.0.1 -d /var/www/html/clustercontrol-mcc 9511 >/dev/null 2>&1 &
	consoles="$consoles $!"
done
CONSOLE=/single/cmon-ssh/node.txt
opens_on() { [ "$(host exec client curl -sk -m 30 -b "$here/jar" -H 'Sec-Fetch-Mode: navigate' $SITE$CONSOLE)" = "$1" ]; }
# console NODE: that node serves the console, and the user keeps both node and login.
console() {
	before="$(cookie cmonha.node) $(cookie sid)"
	page 200 $CONSOLE -H 'Sec-Fetch-Site: same-site'
	says body "$1"
	is "the cookies are unchanged" test "$(cookie cmonha.node) $(cookie sid)" = "$before"
}
eventually "cc2 leads" host lead cc2
# HAProxy takes the node that has last answered as the leader, which can be cc1 once more until its check has seen the change.
eventually "cc1 knows that it follows" reports cc1 '.role == "follower" and .web_ui.reaches_leader'
all_up
eventually "the console opens on the leader's node" opens_on cc2
console cc2
step="the SSH console, after the leader's web UI has forgotten the session"
restart_ui cc2
console cc1
step="the SSH console, without a session on the leader's node"
sed -i 's/~cc2:[^~]*//' jar
console cc1
for pid in $consoles; do kill "$pid"; done
eventually "cc1 leads again" host lead cc1
for node in $NODES; do eventually "$node reaches the leader" reports "$node" '.shown and .web_ui.reaches_leader'; done
all_up
log_in bob

step="a wrong password counts once, and costs no session"
page 401 /proxy/auth/login -d "$(credentials mallory wrong)"
is "only one node gets the refused login" test "$(logins_of mallory)" = "1 0 0"
is_user bob

step="a one-time password is refused at one node only"
habit passwords=one-time suspends=yes
sim cc1 password carol code >/dev/null
sim cc1 reset-counters >/dev/null
page 200 /proxy/auth/login -d "$(credentials carol code)"
fields cc1
is "one login fails" test "$(sim cc1 status | jq .counters.failed_logins)" = 1
# The real web UI repeats the password itself from a user's second login on.
for password in code+ code++; do page 200 /proxy/auth/login -d "$(credentials carol $password)"; done
is "nobody is suspended" test "$(sim cc1 status | jq '.suspended | length')" = 0
is_user carol
habit reset
log_in bob

step="the next login, by the controller's own request, ends the sessions that it replaces"
cp jar jar.former
page 200 /single/v2/auth -d '{"operation":"authenticateWithPassword","user_name":"dba","password":"secret"}'
says body dba
fields "$NODES"
forgotten_by cc1 cc2 cc3
is_user dba

step="every five minutes one request renews all sessions"
left=$(ask_haproxy cc1 'show table cmonha_ui_81_login' | sed -n 's/.* exp=\([0-9]*\).*/\1/p' | sort -n | tail -n 1)
is "the next keep-alive is due in four to five minutes" test "$left" -gt 240000 -a "$left" -le 300000
before=$(audited renewed)
keep_alive_is_due
page 200 /single/v2/jobs -d '{"operation":"createJobInstance"}'
lacks head cmonha-step
page 200 /single/v2/clusters -d "$DATA" -H 'Sec-Fetch-Site: same-site'
lacks head cmonha-step
page 200 '/single/v2/clusters?a=b' -d "$DATA"
says body answered_by
says head '?a=b&cmonha-step=0'
page 200 /single/v2/clusters -d "$DATA"
lacks head cmonha-step
all_renewed() { [ "$(audited renewed)" = "$(for count in $before; do echo $((count + 1)); done | xargs)" ]; }
if [ -n "${LAB_CCMGR:-}" ]; then skip "$step: the real server does not log it"; else eventually "all sessions are renewed" all_renewed; fi

new_browser "a user of one web UI alone is tried at no other"
exits 0 client curl -fsk -m 30 https://10.0.0.101/proxy/auth/register -d "{\"user\":$(credentials local)}"
log_in local
fields cc1
is "only one node gets the login of a local user" test "$(logins_of local)" = "1 0 0"

step="an elevated session changes the field of its node alone"
log_in dba
page 401 /proxy/auth/elevate-session -d "$(credentials local wrong)"
redirects 0
keep_alive_is_due
page 200 /proxy/auth/elevate-session -d "$(credentials local)"
page 200 /proxy/auth/check-elevated-session -d '{}'
fields "$NODES"
all_know

# A Kubernetes page gets such a cookie every minute.
step="a new cookie from one node does not postpone the keep-alive"
page 200 /single/v2/clusters -d "$DATA"
says head cmonha-step=0

step="a script that returns only sid is never redirected"
for header in 'Sec-Fetch-Mode: cors' 'Transfer-Encoding: chunked' 'Expect: 100-continue'; do
	script 200 /proxy/auth/login --http1.1 -H "$header" -d "$(credentials bob)"
	sid=$(sid_in_head)
	keep_alive_is_due
	script 200 /single/v2/clusters -H 'Sec-Fetch-Mode: cors' -b "$sid" -d "$DATA"
done

step="a program that returns only the last cookie stays logged in when its node fails"
last_cookie() { sed -n 's/^set-cookie: \([^;]*\).*/\1/Ip' head | tail -n 1 | grep . || echo "$last"; }
joined_cookies() { sed -n 's/\r//; s/^set-cookie: //Ip' head | paste -sd, | sed 's/,/, /g' | grep . || echo "$joined"; }
programs_ask() {
	script 200 /single/v2/clusters -H "Cookie: $last" -d "$DATA"
	last=$(last_cookie)
	script 200 /single/v2/clusters -H "Cookie: $joined" -d "$DATA"
	joined=$(joined_cookies)
}
script 200 /proxy/auth/login -d "$(credentials bob)"
last=$(last_cookie) joined=$(joined_cookies)
programs_ask
ask_haproxy cc1 'set server cmonha_ui_81_servers/cc1 state maint' >/dev/null
programs_ask
programs_ask
ask_haproxy cc1 'set server cmonha_ui_81_servers/cc1 state ready' >/dev/null
all_up

step="the user stays logged in until the last node has lost its session"
for lost in cc1 cc2; do
	restart_ui "$lost"
	[ "$lost" != cc1 ] || programs_ask # the API clients have not returned to cc1
	script 401 /proxy/auth/check -H 'Sec-Fetch-Mode: cors' -b "$sid"
	is_user dba
	is "the browser leaves $lost" test "$(cookie cmonha.node)" != "$lost"
	is_user dba
	redirects 0
done
restart_ui cc3
page 401 /proxy/auth/check
redirects 2
step="the redirects end although the query has a step of its own"
page 401 '/proxy/auth/check?cmonha-step=0&a=b'
redirects 2

step="the browser's node gets the login first"
log_in dba
fields "cc3 cc1 cc2"

step="a logout ends every session, also on a node that is down"
cp jar jar.former
ask_haproxy cc1 'set server cmonha_ui_81_servers/cc2 state maint' >/dev/null
page 200 /proxy/auth/logout
redirects 0
is "the browser loses its cookie" test -z "$(cookie sid)"
forgotten_by cc1 cc2 cc3
ask_haproxy cc1 'set server cmonha_ui_81_servers/cc2 state ready' >/dev/null
all_up

# From here on a frozen web UI stays up, as it does until its check has failed.
health disable

new_browser "a logout goes on when the browser has left"
log_in dba
cp jar jar.former
signal_ui STOP cc1
host exec client curl -sk -b "sid=$(cookie sid)" "$SITE/proxy/auth/logout" >/dev/null &
leaving=$!
forgotten_by cc2 cc3
kill "$leaving" 2>/dev/null
wait "$leaving" 2>/dev/null
signal_ui CONT cc1
forgotten_by cc1

new_browser "a logout that misses a node says so"
log_in dba
cp jar jar.former
signal_ui STOP cc2
page 503 /proxy/auth/logout
says body 'not every node has confirmed it'
is "the browser loses its cookie" test -z "$(cookie sid)"
forgotten_by cc1 cc3
signal_ui CONT cc2

new_browser "a frozen node does not hold a login up"
signal_ui STOP cc2
log_in_without cc2
signal_ui CONT cc2
step="nor does the browser's own"
signal_ui STOP cc1
log_in_without cc1
signal_ui CONT cc1
is_user dba
on cc1 cat /run/systemd/journal
says out 'cc2 has missed a login: its web UI did not answer in time'
lacks out secret
lacks out "$(cookie sid | cut -d : -f 2 | cut -c -40)"
health enable
all_up

new_browser "bad requests"
head -c 60000 /dev/zero >large
page 400 /proxy/auth/login --data-binary "@$here/large" --http1.1
says body '48 kB'
# HAProxy answers before it has read this request, and its reset can overtake the answer.
head -c 200000 /dev/zero >large
on client curl -sk -m 60 -o /dev/null -w '%{http_code}' --data-binary "@$here/large" --http1.1 "$SITE/proxy/auth/login"
is "the request is refused, or its connection is closed" test "$(cat out)" = 400 -o "$status" -eq 52 -o "$status" -eq 55 -o "$status" -eq 56
page 200 /proxy/auth/login -d "$(credentials dba)" -H 'X-Cmonha-Task: logout' -H 'X-Cmonha-Nodes: other=1'
fields "$NODES"

step="without the service a logout says that it is not complete"
exits 0 cc1 systemctl stop cmonha-ui-login.socket cmonha-ui-login.service
page 503 /proxy/auth/logout
says body 'not every node has confirmed it'
is "the browser loses its cookie" test -z "$(cookie sid)"
exits 0 cc1 systemctl start cmonha-ui-login.socket

step="the address that a client claims counts only if it is a trusted proxy"
page 200 /proxy/auth/login -d "$(credentials dba)" -H 'X-Forwarded-For: 192.0.2.7'
is "the forwarded address is not believed" test "$(audited 'source 192[.]0[.]2[.]7')" = "0 0 0"
exits 0 cc1 sed -i '/^\[ui\]/a trusted_proxies = 10.0.0.48/30, 10.0.0.101' $CONF
events cc1 >/dev/null
exits 0 cc1 cmonha-ui apply
is_not "the leader port is not reloaded" sh -c "echo '$(events cc1)' | grep -q cmonha-ui-leader.service"
all_up
page 200 /proxy/auth/login -d "$(credentials dba)" -H 'X-Forwarded-For: 192.0.2.7'
is_not "the forwarded address is believed" test "$(audited 'source 192[.]0[.]2[.]7')" = "0 0 0"
# A program on the active node has the virtual IP as its source.
for node in cc2 cc3; do exits 0 $node systemctl stop cmonha-ui-keepalived; done
eventually "cc1 has the virtual IP" holds cc1
exits 0 cc1 curl -sfk -m 30 -d "$(credentials dba)" -H 'X-Forwarded-For: 192.0.2.8' "https://$VIP:81/proxy/auth/login"
is_not "a proxy on the active node counts as that node" test "$(audited 'source 192[.]0[.]2[.]8')" = "0 0 0"

ask_haproxy cc1 "disable health cmonha_ui_81_servers/cc2" >/dev/null
# Each of these requests would hold a process until cc2 answers, or its body comes.
step="a crowd with made-up cookies does not hold a login up"
signal_ui STOP cc2
is "the crowd connects" host exec client python3 -IB "$repository/tests/hosts/cases/crowd.py" 10.0.0.101 81 cc2
tasks=$(host exec cc1 sed -n 's/^TasksMax=//p' /usr/lib/systemd/system/cmonha-ui-login.service)
processes=$(pgrep -c -P "$(host exec cc1 systemctl show --property=MainPID cmonha-ui-login)")
is "at least 200 of its $tasks processes stay free" test "$processes" -le $((tasks - 200))
log_in_without cc2
signal_ui CONT cc2
