# shellcheck shell=sh
# A challenge of Let's Encrypt reaches the web UI that has ordered the certificate, and is passed on only once.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

NODES='cc1 cc2' NAME=cc.example.com SITE=10.0.0.101:81
CACHE=/usr/share/ccmgr/autocert-cache

# gets TOKEN STATUS: a challenge gets that status. Leaves the body in out.
gets() {
	[ "$(host exec client curl -s -m 20 -o "$here/out" -w '%{http_code}' -H "Host: $NAME" "http://$SITE/.well-known/acme-challenge/$1")" = "$2" ]
}
proves() { gets "$1" 200 && [ "$(cat out)" = "proof-$1" ]; }
all_prove() { proves cc1 && proves cc2; }
# restart_web_uis LINE…: they start with these lines in ccmgr.yaml.
restart_web_uis() {
	for node in $NODES; do
		exits 0 "$node" systemctl stop cmon-proxy
		for line; do
			exits 0 "$node" sed -i -e "1i $line" -e "/^${line%%:*}:/d" /usr/share/ccmgr/ccmgr.yaml
		done
		exits 0 "$node" systemctl start cmon-proxy
	done
}
listens() { host exec "$1" ss -Hltn sport ":$2" | grep -q .; }
# apply_with PORT FORWARD: applies that forward when the web UIs listen on the port.
apply_with() {
	for node in $NODES; do
		eventually "the web UI of $node listens" listens "$node" "$1"
		initialize "$node" --vip "$VIP" --node cc1=10.0.0.101,cc2=10.0.0.102 --forward "$2" \
			--set ui.follow=no --set cluster.advert_interval=50ms --set cluster.lost_adverts=10
		exits 0 "$node" cmonha-ui apply
	done
}
# HAProxy marks the last result with "* " while the next check runs, and a check of a node that is down waits most of the time.
server_states() { ask_haproxy cc1 'show stat' | awk -F, '$1 ~ /_servers$/ && $2 ~ /^cc/ { sub(/^\* /, "", $37); print $18, $37 }' | sort -u; }
all_checks_fail() { [ "$(server_states)" = 'DOWN L7STS' ]; }
# A check that does not run has the process ID 0, which would send the signal to this test.
signal_checks() {
	for node in $NODES; do
		pid=$(host exec "$node" systemctl show --property=MainPID --value cmonha-ui-check)
		is "the check of $node runs" test "$pid" -gt 0
		[ "$pid" -eq 0 ] || kill "-$1" "$pid"
	done
}
reload() {
	exits 0 cc1 systemctl reload cmonha-ui-haproxy
	eventually "the former worker ends" has_one_worker cc1
}
# passed_on: prints how often the HAProxys have sent a challenge to a node.
passed_on() {
	for node in $NODES; do ask_haproxy "$node" 'show stat'; done |
		awk -F, '$1 == "cmonha_ui_acme" && $2 ~ /^page:/ { sum += $8 } END { print sum + 0 }'
}

LAB_UI=ccmgr HOSTS_ELECTIONS=no host up cc1 cc2
start_controllers "$NODES"
apply_with 443 81:443
label="without acme_enabled"
eventually "a challenge is sent to HTTPS, where certbot's file is served" gets cc1 302

openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90 -subj /CN=$NAME -addext subjectAltName=DNS:$NAME -keyout - >own.pem 2>err
for node in $NODES; do
	put "$node" $CACHE/$NAME <own.pem
	echo "proof-$node" | put "$node" "$CACHE/$node+http-01"
done
restart_web_uis 'acme_enabled: true' "acme_domains:\\n    - $NAME" 'acme_directory_url: http://127.0.0.1:1/'
apply_with 443 81:443
label="with acme_enabled"
eventually "each node's challenge is answered" all_prove
is "an unknown challenge gets status 404" gets unknown 404

for node in $NODES; do exits 0 "$node" systemctl stop cmon; done
reload
label="after a reload while no node passes its check"
eventually "the new worker has asked the checks" all_checks_fail
is "each node's challenge is answered" all_prove

signal_checks STOP
reload
label="after a reload, before any check has answered"
is "each node's challenge is answered" all_prove
signal_checks CONT

restart_web_uis 'port: 9443' 'http_port: 8080'
apply_with 9443 443:9443,80:9443
SITE=10.0.0.101:80 label="HAProxy listens on port 80"
for node in $NODES; do eventually "the former worker of $node ends" has_one_worker "$node"; done
is "a challenge gets status 404" gets unknown 404
is "the first HAProxy alone passes it on, with its 15 retries" test "$(passed_on)" -ge 1 -a "$(passed_on)" -le 16
