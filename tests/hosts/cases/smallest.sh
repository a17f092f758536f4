# shellcheck shell=sh disable=SC2034,SC2154 # the variables are those of tests/cli/one
# What users get from a cluster file that has only the virtual IP and the nodes, and from the two other forwards to a web UI.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

NODES='cc1 cc2'
JOB='{"operation": "createJobInstance", "title": "restore", "takes": 600}'

# write_file HOST "NODE…" [LINE…]: the lines are those of section [ui].
write_file() {
	target=$1 members=$2
	shift 2
	{
		printf '%s\n' '[cluster]' "vip = $VIP"
		[ $# -eq 0 ] || printf '%s\n' '[ui]' "$@"
		for each in $members; do printf '%s\n' "[node $each]" "address = 10.0.0.10${each#cc}"; done
	} | put "$target" "$CONF"
	# A keepalived that needs version 2 gets the line that the check asks for.
	exits 0 "$target" sh -c "! cmonha-ui check --live 2>&1 | grep -q vrrp_version || sed -i '/^vip/a vrrp_version = 2' $CONF"
}
# apply_all [LINE…]: cc2 comes first, so it has the virtual IP while cc1 leads.
apply_all() {
	for node in cc2 cc1; do
		write_file $node "$NODES" "$@"
		exits 0 $node cmonha-ui apply
		eventually "cc2 has the virtual IP" holds cc2
	done
	for node in $NODES; do
		eventually "the former worker of $node ends" has_one_worker "$node"
		eventually "$node leads users to cc1" leads_to cc1 "$node"
	done
}
ask() { host exec client curl -sk -m 120 --compressed --keepalive-time 1 "$@"; }
shows() { [ "$(ask "$2/node.txt")" = "$1" ]; }
# leads_to NODE PROXY: asks from the proxy itself, which its port 81 serves.
leads_to() { [ "$(host exec "$2" curl -sk -m 120 "https://10.0.0.10${2#cc}:81/node.txt")" = "$1" ]; }
# redirects URL [OPTION…]: plain HTTP is sent to the same URL with https.
redirects() { url=$1 && shift && [ "$(ask -o /dev/null -w '%{redirect_url}' "$@" "http://$url")" = "https://$url" ]; }
browse() { ask -H 'Sec-Fetch-Site: same-origin' -H 'Sec-Fetch-Mode: cors' -b "$here/jar" "$@"; }
# A browser sends its request again, with the same cookies, whenever the connection breaks before the response.
clicks() {
	for _ in $(seq 200); do
		code=$(browse -o "$here/reply" -w '%{http_code}' -d "$JOB" "$SITE/single/v2/jobs") && [ "$code" != 421 ] && return
		sleep 0.1
	done
}
has_jobs() { [ "$(host exec cc1 grep -c '"title": "restore"' /run/cmon-sim/events.jsonl)" = "$1" ]; }
says_unknown() { jq -e -n 'input.error_string | contains("outcome of this request is unknown")' reply; }

has_nft=yes
nft list ruleset >out 2>err || has_nft=
LAB_UI=ccmgr HOSTS_ELECTIONS=no host up cc1 cc2
if [ -n "$has_nft" ]; then give_nft cc1 cc2 && ENTRANCE=$VIP; else ENTRANCE=$VIP:81; fi
SITE=https://$ENTRANCE
start_controllers "$NODES"
apply_all

label="plain HTTP"
is "the web UI is sent to HTTPS" redirects "$ENTRANCE/node.txt"
sends_on() { [ "$(ask -o /dev/null -w '%{redirect_url}' -H "Host: $1" "http://$ENTRANCE/a?b=:80")" = "https://$2/a?b=:80" ]; }
for name in $VIP cc.example.com '[fd00::80]'; do is "the redirect drops port 80 of $name" sends_on "$name:80" "$name"; done
for name in cc80 '[fd00::80]' cc:180 cc:8080; do is "the redirect keeps $name" sends_on "$name" "$name"; done
is "the cluster page is sent to HTTPS before it asks for the password" redirects "$VIP:9600/" -H 'Accept: text/html'
password=$(host exec cc2 sed -n 's/^stats  *//p' /etc/cmonha-ui/stats.passwords)
is "the cluster page takes the password by HTTPS" ask -f -u "stats:$password" "https://$VIP:9600/haproxy"

label="a client makes up its address"
: >jar
is "it logs in" browse -f -c "$here/jar" -H 'X-Forwarded-For: 192.0.2.66' -d '{"operation": "authenticateWithPassword", "user_name": "dba", "password": "secret"}' "$SITE/single/v2/auth"
exits 0 cc1 sh -c 'cat /var/log/ccmgr/ccmgr.log /run/systemd/journal* | grep AUDIT'
says out 10.0.0.50
lacks out 192.0.2.66

label="the active node is drained during a job"
clicks &
click=$!
eventually "the job arrives" has_jobs 1
exits 0 cc2 cmonha-ui drain --force
# A second job would wait for its reply as the first does.
is_settled() { ! kill -0 "$click" 2>/dev/null || has_jobs 2; }
eventually "the browser's request ends" is_settled
is "one click has started one job" has_jobs 1
sim cc1 finish-jobs >/dev/null
wait "$click"
is "the page learns that the outcome is unknown" says_unknown
exits 0 cc2 cmonha-ui undrain
eventually "cc2 is a standby" reports cc2 '.vrrp.state == "backup"'
exits 0 cc1 sh -c 'cmonha-ui drain --force && cmonha-ui undrain'

apply_all 'forward = 81:443/tcp'
if [ -n "$has_nft" ]; then
	# HAProxy's reload has queued this one, which the stand-in for systemd leaves to the test.
	for node in $NODES; do exits 0 "$node" systemctl reload cmonha-ui-address; done
	label="with /tcp"
	is "the virtual IP without a port shows the leader's web UI" shows cc1 "https://$VIP"
	is "so does plain HTTP, which the active node's own web UI redirects" test "$(ask -L "http://$VIP/node.txt")" = cc1
	is "the active node's own address shows its own" shows cc2 https://10.0.0.102
	verifies() { host exec cc2 cmonha-ui verify; }
	eventually "verify passes" verifies
	is "port 81 serves users" shows cc1 "https://$VIP:81"
	on cc2 cmonha-ui verify
	says out 'note: port 81 serves users, and needs a firewall rule of its own'
else
	skip "port 443 with /tcp: nft does not work in this namespace"
fi
for node in $NODES; do host power-off "$node"; done

# Without ccmgr, the simulated controller serves a page at port 80 alone.
LAB_UI='' HOSTS_ELECTIONS=no host up cc3
exits 0 cc3 systemctl start cmon
eventually "the web UI of cc3 starts" host exec cc3 curl -fs -m 20 http://10.0.0.103/
write_file cc3 cc3
exits 78 cc3 cmonha-ui apply
says err 'serves only plain HTTP at port 80'
write_file cc3 cc3 "$(sed -n 's/.* write "\(forward = [^"]*\)".*/\1/p' err)" 'show = any'
exits 0 cc3 cmonha-ui apply
has_page() { ask -f "https://$VIP:81/" | grep cc3; }
eventually "users get that web UI by HTTPS" has_page
