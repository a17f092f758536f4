# shellcheck shell=sh
# The nodes measure each kind of set-up without counting as users, and all commands and the page agree on the cluster.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

NODES='cc1 cc2 cc3'
cluster_is() { host exec cc3 cmonha-ui status --cluster --json | tee cluster.json | jq -e -n "input | $1"; }
metric() { host exec cc3 curl -s -m 20 http://127.0.0.1:9201/metrics | awk -v name="$1" '$1 == name { print int($2) }'; }
downtime_exceeds() { [ "$(metric 'cmonha_outage_seconds{period="hour"}')" -gt "$1" ]; }
has_passed_since() { host exec "$1" jq -e ".served and (.current | (.kind | startswith(\"passed\")) and .time_ms > $2)" /run/cmonha-ui/history/live.json; }
signal_web_uis() { for node in $NODES; do kill "-$1" "$(host exec "$node" systemctl show --property=MainPID cmon-proxy)"; done; }

set_up() {
	for node in $NODES; do
		configure "$node" "$NODES" cluster.advert_interval=250ms ui.forward=81:443 "$@"
		exits 0 "$node" cmonha-ui apply
	done
	label="with $*" since=$(($(date +%s%3N) + 800))
	for node in $NODES; do eventually "the requests of $node pass" has_passed_since "$node" "$since"; done
}

# all_say MODE LEADER WORDS: all commands agree on MODE and LEADER, and the page shows WORDS.
all_say() {
	cluster_is ".mode == \"$1\" and .leadership.name == $2 and .service.served" &&
		host exec cc3 cmonha-ui status --json | jq -e -n --slurpfile cluster cluster.json \
			"def facts: {mode, needs_leader, leadership, served: .service.served}; input | facts == (\$cluster[0] | facts) and .leader == $2 and .urls[0] == \$cluster[0].service.url" &&
		host exec cc3 cmonha-ui status --cluster --monitoring &&
		host exec cc3 curl -s -m 20 http://127.0.0.1:9201/overview >page && grep -q ">Users are served" page && grep -qF "$3" page &&
		[ "$(metric cmonha_users_served)" = 1 ]
}
all_agree() {
	eventually "status, the plugin, the page and the metrics agree" all_say "$@"
	is "no request has counted as a user" cluster_is 'all(.nodes[].status.haproxy.servers[]; .recent == 0)'
}

hang_is_counted() {
	before=$(metric 'cmonha_outage_seconds{period="hour"}')
	signal_web_uis STOP
	eventually "hung web UIs are an outage, which counts while it lasts" downtime_exceeds $((before + 4))
	eventually "users are not served" cluster_is ".service.served == false and .severity == \"critical\" and ${1:-true}"
	is "the metrics say so" test "$(metric cmonha_users_served)" = 0
	signal_web_uis CONT
}

HOSTS_ELECTIONS=no LAB_UI=ccmgr host up cc1 cc2 cc3
start_controllers "$NODES"
eventually "cc2 becomes the leader" host lead cc2
for follow in no yes; do
	for show in leader auto; do
		set_up ui.show=$show ui.follow=$follow
		all_agree ha '"cc2"' "cc2 is the leader"
	done
done
hang_is_counted
set_up check.source=rpc ui.show=any ui.follow=no
all_agree ha '"cc2"' "Users may be sent to cc1, cc2, cc3"

habit ping=no-role pool-id=shared
# With show = any the mode does not matter, and the checks do not find it out.
all_agree unknown null "Users may be sent to cc1, cc2, cc3"
for follow in yes no; do
	set_up check.source=rpc ui.follow=$follow
	all_agree pool null "Users may be sent to cc1, cc2, cc3"
done
hang_is_counted '.service.cause == "requests-fail"'

for node in $NODES; do put "$node" /etc/cmonha-ui/templates/haproxy.cfg <"$repository/build/templates/haproxy.cfg"; done
for node in $NODES; do exits 0 "$node" sed -i '/^.bind .*:{{listen}}/s/$/ accept-proxy/; s/127.92.1.1/127.0.0.9/' /etc/cmonha-ui/templates/haproxy.cfg; done
set_up check.source=rpc ui.follow=no
eventually "a template that demands the PROXY protocol is no outage" cluster_is .service.served

label="without the history service"
for node in $NODES; do exits 0 "$node" systemctl stop cmonha-ui-history; done
eventually "it is unknown whether users are served" cluster_is '.service.served == null and .service.cause == "not-measured"'
is "the metric is absent" test -z "$(metric cmonha_users_served)"
exits 0 cc3 curl --haproxy-protocol -fsk -m 20 "https://$VIP:81/ccmgr.js"
exits 0 cc3 cmonha-ui history --incidents
says out "No node could tell whether users were served for"
