# shellcheck shell=sh disable=SC2154 # the variables are those of tests/cli/one
# The manual's fragments work in the running HAProxy, and a site's rules do not harm ours.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"
# shellcheck source=../setups.sh
. "$repository/tests/hosts/setups.sh"

MANUAL=conf/man/cmonha-ui-templates.5.md OWN=/etc/cmonha-ui/templates SITE=https://$VIP:81 NODES='cc1 cc2'

# answers STATUS PATH [OPTION…]: leaves the file head.
answers() {
	wanted=$1 path=$2
	shift 2
	[ "$(host exec client curl -sk -m 20 -D "$here/head" -o /dev/null -w '%{http_code}' "$SITE$path" "$@")" = "$wanted" ]
}
browser() { answers "$@" -L -H 'Sec-Fetch-Mode: cors' -H 'Sec-Fetch-Site: same-origin' -b "$here/jar" -c "$here/jar"; }
has_one_worker_each() { has_one_worker cc1 && has_one_worker cc2; }
applies() {
	types 0 cc1 'cmonha-ui apply --cluster'
	eventually "the former workers have ended" has_one_worker_each
}
has_logged() { for node in $NODES; do host exec "$node" sh -c 'cat /run/systemd/journal.*'; done | grep "request failed: client=10.0.0.50 .*$1"; }

LAB_UI=ccmgr HOSTS_ELECTIONS=no host up cc1 cc2
give_ssh cc1 cc2
start_controllers "$NODES"
configure cc1 "$NODES" cluster.advert_interval=50ms cluster.lost_adverts=20 ui.forward=81:443 ui.shared_login=yes ui.fragments=yes
applies
for node in $NODES; do exits 0 "$node" systemctl start cmonha-ui-login.socket; done
logged_changes cc2 '.'

label="the manual's examples"
example $MANUAL 'A response header' 1 && cp example rules
example $MANUAL 'A rate limit' 1 && cat example >>rules
put cc1 $OWN/haproxy-rules.cfg <rules
example $MANUAL 'A global TLS option' 1 && put cc1 $OWN/haproxy-global.cfg <example
applies
lacks err 'HAProxy says'
logged_changes cc2 'tostring | contains("templates/haproxy-rules.cfg") and contains("templates/haproxy-global.cfg")'
exits 0 cc2 cat $OWN/haproxy-rules.cfg
same rules out
eventually "users are served" answers 200 /node.txt --tls13-ciphers TLS_AES_256_GCM_SHA384
is "the response has the header" grep -qi '^x-robots-tag: noindex' head
is "another cipher is refused" answers 000 /node.txt --tlsv1.3 --tls13-ciphers TLS_AES_128_GCM_SHA256

label="the rate limit's counter does not disturb a shared login"
eventually "a browser logs in" browser 200 /proxy/auth/login -d '{"username":"dba","password":"secret"}'
is "its first read passes" browser 200 /proxy/auth/check
is "its next read passes" browser 200 /proxy/auth/check
is_not "that read needs no renewal" grep cmonha-step head

label="the rate limit"
# A busy machine does not serve 300 requests in 10 s.
exits 0 cc1 sed -i 's/ gt 300$/ gt 5/' $OWN/haproxy-rules.cfg
applies
host exec client curl -sk -m 60 -o /dev/null -w '%{http_code}\n' "$SITE/node.txt?[1-30]" >statuses
is "some requests get status 429" grep -qx 429 statuses
eventually "the refusal is logged" has_logged 'status=429 .* cause=site-rule '
exits 0 cc1 cmonha-ui report --output "$here/report.tar"
exits 0 cc1 tar -xOf "$here/report.tar" --wildcards '*/templates/haproxy-rules.cfg'
says out 'acl site_too_fast'

label="rules that allow and deny"
printf '%s\n' 'http-request allow if { path_beg /single/ /proxy/ }' 'http-request deny deny_status 503' | put cc1 $OWN/haproxy-rules.cfg
applies
is "the user is refused" answers 503 /node.txt
eventually "the status does not change the cause" has_logged 'status=503 .* cause=site-rule .*path=/node.txt'
echo "$VIP	FALSE	/	TRUE	0	cmonha.once	unknown.1" >jar
is "an allowed write request of an unknown worker is still refused" browser 500 /single/v2/jobs -d '{"operation":"createJobInstance"}'
eventually "that refusal is ours" has_logged 'status=500 .* cause=refused-foreign '
since=$(reported_at cc1)
eventually "the probes have had their time" has_reported_at cc1 $((since + 10))
is "the probes and the measurement pass" is_well cc1
for node in $NODES; do exits 0 "$node" systemctl stop cmon-proxy; done
eventually "an allowed request fails without a web UI" answers 503 /proxy/auth/check
eventually "that failure is not the site's" has_logged 'cause=\(no-web-ui\|unreachable\) .*path=/proxy/auth/check'
for node in $NODES; do exits 0 "$node" systemctl start cmon-proxy; done
eventually "the cluster is well again" is_well cc1

label="what HAProxy says"
printf '%s\n' '# ours' 'http-request dney' | put cc1 $OWN/haproxy-rules.cfg
on cc1 cmonha-ui apply
is "the apply fails" test "$status" -ne 0
says err "$OWN/haproxy-rules.cfg:2]"
says err 'nothing was changed'
echo 'tcp-request content accept' | put cc1 $OWN/haproxy-rules.cfg
printf '%s\n' '# ours' '' 'maxconn 100' | put cc1 $OWN/haproxy-global.cfg
applies
says err "$OWN/haproxy-rules.cfg:1]"
says err "$OWN/haproxy-global.cfg:3]"
lacks err DOWN
exits 0 cc1 touch $OWN/haproxy-rule.cfg $OWN/.haproxy-rules.cfg.swp
applies
grep 'is ignored, because' err >found
lines found 1
says found "$OWN/haproxy-rule.cfg: warning: "
types 0 cc1 'cmonha-ui rollback --cluster'
exits 0 cc2 grep -q 'deny_status 503$' $OWN/haproxy-rules.cfg

label="a copy with a rule in a frontend for TCP, and the manual's addresses for an allow-list"
exits 0 cc1 sh -c "rm $OWN/haproxy-*.cfg"
ALLOWED="tcp-request connection reject unless { src 10.0.0.101 10.0.0.102 $VIP 127.0.0.0/8 ::1 }"
host exec cc1 sed "/^frontend cmonha_ui_{{listen}}\$/a $ALLOWED\\nhttp-request deny
	/^frontend cmonha_ui_stats_port/a $ALLOWED" /usr/share/cmonha-ui/templates/haproxy.cfg | put cc1 $OWN/haproxy.cfg
exits 0 cc1 grep -c "$ALLOWED" $OWN/haproxy.cfg
says out 2
applies
says err "warning: HAProxy says: config : 'http-request' rules ignored"
exits 1 cc2 test -e $OWN/haproxy-rules.cfg
is "the user is refused" answers 000 /node.txt
since=$(reported_at cc1)
eventually "the probes have had their time" has_reported_at cc1 $((since + 10))
is "the probes pass" is_well cc1
