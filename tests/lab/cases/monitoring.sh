# shellcheck shell=bash
# A real Prometheus in the client's network, with what conf/monitoring and `cmonha-ui targets` give it, but quicker: it scrapes
# and evaluates each second (shipped: 5), and the `for` and the windows of the rules are those of shortened(). Each alert fires
# when its fault is made, and clears after it. What the table shows of the shipped rules is `for`; a second is the resolution.
# The probe from the users' side keeps its shipped times. Its real blackbox exporter runs on a host behind the nodes' gateway.
# shellcheck source=common.sh
. "$LAB_DIR/cases/common.sh"
# shellcheck source=manual-steps.sh
. "$LAB_DIR/cases/manual-steps.sh"

SHIPPED=$LAB_DIR/../../conf/monitoring
PROMETHEUS=$LAB_RUN/prometheus
PROMETHEUS_URL=http://127.0.0.1:9090
PROBE_TARGETS=$PROMETHEUS/cmonha-ui/probe-production.yml
FIRES=60 CLEARS=60 # seconds, at most

# The nodes let the client ask, by `allow`.
allow_the_client() {
	local node
	cluster_file >"$LAB_RUN/monitored.conf"
	printf '\n[check]\nallow = 10.0.0.10\n' >>"$LAB_RUN/monitored.conf"
	for node in "${NODES[@]}"; do
		"$LAB" copy "$LAB_RUN/monitored.conf" "$node:/etc/cmonha-ui/cluster.conf"
		node_exec "$node" cmonha-ui apply
	done
	page_of_leader
	[ "$(node_exec client curl -s -m 3 -o /dev/null -w '%{http_code}' http://10.0.0.103:9201/metrics)" = 200 ] || wrong "cc3 refuses the client"
}

shortened() {
	# shellcheck disable=SC2016 # for sed
	sed -e '/name: cmonha-ui-probe/,$b' \
		-e 's/^    interval: 1\?5s/    interval: 1s/' -e 's/) > 60)/) > 3)/' -e 's/\[5m\]/[15s]/' \
		-e 's/for: 10s/for: 2s/; s/for: 15s/for: 3s/; s/for: 1m/for: 4s/; s/for: 10m/for: 5s/; s/for: 30m/for: 5s/; s/for: 1h/for: 6s/' \
		"$SHIPPED/rules.yml"
}

make_targets() { node_exec cc1 cmonha-ui targets >"$PROMETHEUS/cmonha-ui/lab.json"; }

# Of the shell's own background: the lab ends what is in the client's network when it is taken down.
start_prometheus() {
	mkdir -p "$PROMETHEUS/cmonha-ui"
	sed -e 's/scrape_interval: 5s/scrape_interval: 1s/; s/scrape_timeout: 3s/scrape_timeout: 900ms/; s/interval: 15s/interval: 2s/' \
		"$SHIPPED/prometheus.yml" >"$PROMETHEUS/prometheus.yml"
	shortened >"$PROMETHEUS/cmonha-ui/rules.yml"
	make_targets
	promtool check config "$PROMETHEUS/prometheus.yml" || wrong "promtool refuses its configuration"
	nsenter --net="/run/netns/${LAB_NS}client" -- setsid prometheus --config.file="$PROMETHEUS/prometheus.yml" --storage.tsdb.path="$PROMETHEUS/data" \
		--web.listen-address=127.0.0.1:9090 >"$PROMETHEUS/log" 2>&1 </dev/null &
	echo $! >"$PROMETHEUS/pid"
	wait_until 30 scrapes_all || wrong "it does not scrape three nodes: $(tail -n 5 "$PROMETHEUS/log")"
	wait_until 30 nothing_fires || wrong "though all is well: $(alerts)"
}

api() { node_exec client curl -s -m 3 -G "$PROMETHEUS_URL/api/v1/$1" "${@:2}"; }
scrapes_all() { [ "$(api query --data-urlencode 'query=sum(up{job="cmonha-ui"})' | jq -r '.data.result[0].value[1]')" = 3 ]; }
# The names of those that fire now.
alerts() { api alerts | jq -r '.data.alerts[] | select(.state == "firing") | .labels.alertname' | sort -u; }
fires() { alerts | grep -qx "$1"; }
is_quiet() { api alerts | jq -e --arg name "$1" '[.data.alerts[] | select(.labels.alertname == $name)] == []'; }
# That the virtual IP has moved is remembered for a while, and is no fault.
nothing_fires() { api alerts | jq -e '[.data.alerts[] | select(.labels.alertname != "CmonhaVipMoved")] == []'; }

is_true() { api query --data-urlencode "query=$1" | jq -e '.data.result != []'; }
counts_users() {
	wait_until 30 is_true 'cluster:cmonha_user_requests:rate1m == 0' || wrong "without users: $(api query -d query=cluster:cmonha_user_requests:rate1m)"
	node_exec client curl -sfk -m 20 "https://$LAB_VIP/?[1-50]" >/dev/null
	wait_until 30 is_true 'cluster:cmonha_user_requests:rate1m > 0.5 and cluster:cmonha_user_errors:rate1m == 0 and cluster:cmonha_user_response_seconds:max < 1' ||
		wrong "after 50 requests: $(api query --data-urlencode 'query={__name__=~"cluster:.*"}')"
}

# lasts ALERT RULES: how long its expression must be true.
lasts() { awk -v name="$1" '$2 == "alert:" { found = $3 == name } found && $1 == "for:" { time = $2 } END { print time ? time : "-" }' "$2"; }

seconds() { printf '%d.%d' $(($1 / 1000)) $(($1 / 100 % 10)); }

# alert NAME FAULT: the functions FAULT_begin and FAULT_end make the fault and end it.
alert() {
	local begin fired ended cleared
	wait_until "$CLEARS" nothing_fires || wrong "before the fault: $(alerts | xargs)"
	wait_until "$CLEARS" is_quiet "$1" || wrong "it fires already"
	begin=$(now_ms)
	"$2_begin" >"$LAB_RUN/begin" 2>&1 || wrong "the fault cannot be made: $(cat "$LAB_RUN/begin")"
	wait_until "$FIRES" fires "$1" || { "$2_end"; wrong "it does not fire; others: $(alerts | xargs)"; }
	fired=$(now_ms)
	"$2_end" >"$LAB_RUN/end" 2>&1 || wrong "the fault cannot be ended: $(cat "$LAB_RUN/end")"
	ended=$(now_ms)
	wait_until "$CLEARS" is_quiet "$1" || wrong "it does not clear"
	cleared=$(now_ms)
	printf '%-24s %6s %6s %8s %8s\n' "$1" "$(lasts "$1" "$SHIPPED/rules.yml")" "$(lasts "$1" "$PROMETHEUS/cmonha-ui/rules.yml")" \
		"$(seconds $((fired - begin)))" "$(seconds $((cleared - ended)))" >>"$LAB_RUN/alerts.table"
	is_served || wrong "the VIP does not show the leader afterwards"
}
# The lab's client speaks only plain HTTP, which the cluster redirects while it is probed.
is_served() { if [ -e "$PROBE_TARGETS" ]; then wait_until 30 panel_shows 1; else page_of_leader 30; fi; }

# The leader's controller hangs.
no_leader_begin() { leader >"$LAB_RUN/hanging"; node_sim "$(cat "$LAB_RUN/hanging")" fault hang; }
no_leader_end() { node_sim "$(cat "$LAB_RUN/hanging")" fault none; }

two_leaders_begin() { other "$(leader)" >"$LAB_RUN/second"; node_sim "$(cat "$LAB_RUN/second")" fault claim-leader; }
two_leaders_end() { node_sim "$(cat "$LAB_RUN/second")" fault none; }

hidden_follower_begin() {
	other "$(leader)" >"$LAB_RUN/hidden"
	node_exec "$(cat "$LAB_RUN/hidden")" nft 'add table inet hidden; add chain inet hidden in { type filter hook input priority 0; }
		add rule inet hidden in iifname eth1 tcp dport 9501 drop'
}
hidden_follower_end() { node_exec "$(cat "$LAB_RUN/hidden")" nft delete table inet hidden; }

nodes_barred_begin() {
	on_all node_exec nft "add table inet barred; add chain inet barred in { type filter hook prerouting priority 0; }
		add rule inet barred in iifname eth1 tcp dport { 81, 10002, 10003 } drop
		add rule inet barred in iifname eth1 ip daddr $LAB_VIP tcp dport { 80, 443 } drop"
}
nodes_barred_end() { on_all node_exec nft delete table inet barred; }

no_keepalived_begin() { on_all node_exec systemctl stop cmonha-ui-keepalived.service; }
no_keepalived_end() { on_all node_exec systemctl start cmonha-ui-keepalived.service; }

no_proxy_begin() {
	sed 's/^vip = .*/vip = none/' "$LAB_RUN/monitored.conf" >"$LAB_RUN/balanced.conf" && apply_at_once "$LAB_RUN/balanced.conf" &&
		on_all node_exec cmonha-ui drain --force
}
no_proxy_end() { on_all node_exec cmonha-ui undrain && apply_at_once "$LAB_RUN/monitored.conf"; }

# The nodes do not hear each other, but the client hears all.
partition_begin() { "$LAB" partition "$(holder)|$(printf '%s\n' "${NODES[@]}" | grep -vx "$(holder)" | xargs)"; }
partition_end() { "$LAB" heal; }

move_begin() { holder >"$LAB_RUN/before-move"; node_exec "$(holder)" systemctl stop cmonha-ui-keepalived.service; }
move_end() { node_exec "$(cat "$LAB_RUN/before-move")" systemctl start cmonha-ui-keepalived.service; }

silent_begin() { "$LAB" cut cc3 silent; }
silent_end() { "$LAB" heal; }

# haproxy_do NODE COMMAND: over the socket of an operator.
haproxy_do() {
	node_exec "$1" python3 -c 'import socket, sys
s = socket.socket(socket.AF_UNIX)
s.settimeout(3)
s.connect("/run/cmonha-ui/haproxy.sock")
s.sendall(sys.argv[1].encode() + b"\n")
sys.stdout.write(s.makefile().read())' "$2"
}
BACKEND=cmonha_ui_81_servers

# HAProxy of cc3 believes that a follower is the leader: it checks the leader in its place.
elsewhere_begin() {
	other "$(leader)" >"$LAB_RUN/elsewhere"
	check_of_cc3 "$(leader)"
}
elsewhere_end() { check_of_cc3 "$(cat "$LAB_RUN/elsewhere")"; }
check_of_cc3() { haproxy_do cc3 "set server $BACKEND/$(cat "$LAB_RUN/elsewhere") check-addr $(node_address "$1")"; }

# It ends with a reload, as cmonha-ui-monitoring(7) says.
drained_begin() { haproxy_do cc3 "set server $BACKEND/$(other "$(leader)") state maint"; }
drained_end() { node_exec cc3 systemctl reload cmonha-ui-haproxy.service; }

files_differ_begin() { edited_begin && node_exec cc3 cmonha-ui apply; }
files_differ_end() { edited_end && node_exec cc3 cmonha-ui apply; }
# A setting, because a comment is no difference.
edited_begin() { node_exec cc3 sh -c 'echo "interval = 300ms" >>/etc/cmonha-ui/cluster.conf'; }
edited_end() { node_exec cc3 sed -i '$d' /etc/cmonha-ui/cluster.conf; }

# changed_program FROM TO FILE: as an upgrade does, a new file in place of the old one; the same with another version in it.
changed_program() {
	# shellcheck disable=SC2016 # for the inner shell
	node_exec cc3 sh -c 'sed "s/$1/$2/g" "$3" >"$3.new" && ! cmp -s "$3" "$3.new" && chmod 755 "$3.new" && mv "$3.new" "$3"' change "$@"
}
VERSION=$(sed -n 's/^## \([0-9.]*\) .*/\1/p' "$LAB_DIR/../../NEWS.md" | head -n 1)
versions_begin() { changed_program "${VERSION//./\\.}" "${VERSION%?}9" /usr/sbin/cmonhachk; }
versions_end() { changed_program "${VERSION%?}9" "$VERSION" /usr/sbin/cmonhachk; }

# Another HAProxy is installed, and runs after a reload. /status has both versions.
haproxy_version() { node_exec cc3 haproxy -v | sed -n '1s/.*version \([^ ]*\).*/\1/p'; }
versions_are() {
	[ "$(node_exec cc3 curl -s -m 3 http://127.0.0.1:9201/status |
		jq -r '.units["cmonha-ui-haproxy.service"] | [.version, .installed] | join(" ")')" = "$1 $2" ]
}
outdated_begin() {
	local version
	version=$(haproxy_version)
	wait_until 5 versions_are "$version" "$version" && changed_program "$version" "${version%?}~" /usr/sbin/haproxy &&
		wait_until 5 versions_are "$version" "${version%?}~"
}
outdated_end() {
	node_exec cc3 systemctl reload cmonha-ui-haproxy.service && wait_until 5 versions_are "$(haproxy_version)" "$(haproxy_version)"
}

unit_begin() { node_exec cc3 systemctl stop cmonha-ui-watch.service; }
unit_end() { node_exec cc3 systemctl start cmonha-ui-watch.service; }

# serves_until TIME: cc3 gets a certificate that expires then, in the words of date(1).
serves_until() {
	local ca=$LAB_RUN/ca
	mkdir -p "$ca" && env -C "$ca" "$LAB_DIR/issue-certificate" cc3 "$1" &&
		cat "$ca/cc3.crt" "$ca/cc3.key" | node_exec cc3 sh -c 'umask 077; cat >/etc/cmonha-ui/certificate.pem' &&
		sed "/^forward/a $CERTIFICATE" "$LAB_RUN/monitored.conf" >"$ca/cluster.conf" &&
		apply_on cc3 "$ca/cluster.conf"
}
expiring_begin() { serves_until '1 day'; }
expiring_end() { apply_on cc3 "$LAB_RUN/monitored.conf"; }
# apply refuses one that has expired already.
expired_begin() { serves_until '20 seconds'; }
expired_end() { expiring_end; }

no_targets_begin() { rm "$PROMETHEUS/cmonha-ui/lab.json"; }
no_targets_end() { make_targets; }

# is_true_for SECONDS QUERY: it was true at each of the last so many seconds.
is_true_for() { is_true "count_over_time(($2)[$1s:1s]) >= $1"; }

# only_alerts NAMES QUERY: once the query has been true for longer than any of the rules waits, just these alerts fire.
only_alerts() { is_true_for 10 "$2" && [ "$(alerts | grep -vx CmonhaVipMoved | xargs)" = "$1" ]; }

unscraped_leader() {
	local node
	node=$(holder)
	make_leader "$node"
	wait_until "$CLEARS" nothing_fires || wrong "before the fault: $(alerts | xargs)"
	node_exec "$node" nft 'add table inet hidden; add chain inet hidden in { type filter hook input priority 0; }
		add rule inet hidden in ip saddr 10.0.0.10 tcp dport 9201 drop'
	wait_until "$FIRES" only_alerts CmonhaNodeSilent 'up{job="cmonha-ui"} == 0' || wrong "while users are served: $(alerts | xargs)"
	no_leader_begin
	wait_until "$FIRES" fires CmonhaNoLeader || wrong "while its controller hangs: $(alerts | xargs)"
	no_leader_end
	node_exec "$node" nft delete table inet hidden
	page_of_leader 30 || wrong "the VIP does not show the leader afterwards"
}

work_on_drained_node() {
	local node
	node=$(other "$(leader)")
	wait_until "$CLEARS" nothing_fires || wrong "before the drain: $(alerts | xargs)"
	node_exec "$node" cmonha-ui drain
	node_exec "$node" systemctl stop cmon.service
	wait_until "$FIRES" only_alerts '' 'cmonha_problems{kind="controller"} > 0' || wrong "during the drain: $(alerts | xargs)"
	node_exec "$node" cmonha-ui undrain
	wait_until "$FIRES" fires CmonhaProblem || wrong "after the drain: $(alerts | xargs)"
	node_exec "$node" systemctl start cmon.service
}

# The users' host has the address that the manuals give it, and the client is the gateway between it and the nodes.
USERS=${LAB_NS}users USERS_ADDRESS=172.17.5.9 EXPORTER=$LAB_RUN/exporter
add_users_host() {
	ip netns add "$USERS"
	node_exec client ip link add users type veth peer name eth1 netns "$USERS"
	node_exec client sh -ec 'ip address add 172.17.5.1/24 dev users; ip link set users up
		echo 1 >/proc/sys/net/ipv4/ip_forward'
	printf '%s\n' 'link set lo up' "address add $USERS_ADDRESS/24 dev eth1" 'link set eth1 up' \
		'route add default via 172.17.5.1' | ip -n "$USERS" -batch -
	on_all node_exec ip route add default via 10.0.0.10
}
remove_users_host() {
	stop_exporter
	on_all node_exec ip route del default
	node_exec client sh -ec 'ip link del users; echo 0 >/proc/sys/net/ipv4/ip_forward'
	ip netns del "$USERS"
}

# That host has no systemd, so this stands for "systemctl restart UNIT", with the command line of the machine's unit.
start_unit() {
	local unit=/lib/systemd/system/$2.service
	# shellcheck source=/dev/null
	. "$(sed -n 's/^EnvironmentFile=//p' "$unit")"
	eval "exec setsid $(sed -n 's/^ExecStart=//p' "$unit")" >log 2>&1 </dev/null &
	echo $! >pid
}
start_exporter() {
	local commands
	commands=$(manual_block 7 "Probe from the users' network" blackbox.yml)
	mkdir -p "$EXPORTER/etc"
	"$LAB" copy cc1:/usr/share/cmonha-ui/monitoring/blackbox.yml "$EXPORTER/blackbox.yml"
	ip netns exec "$USERS" env -C "$EXPORTER" bash -ec "mount --bind etc /etc/prometheus
		$(declare -f start_unit); systemctl() { start_unit \"\$@\"; }
		$commands"
}
stop_exporter() { kill "$(cat "$EXPORTER/pid")" && wait_until 10 has_no_exporter; }
has_no_exporter() { [ -z "$(ip netns pids "$USERS")" ]; }

# panel_shows VALUE: what the dashboard's panel of the probe gets from Prometheus; null if it gets nothing.
panel_shows() {
	local query
	query=$(jq -r '.panels[].targets[].expr | select(test("probe_success"))' "$SHIPPED/grafana.json")
	[ "$(api query --data-urlencode "query=${query//\$cluster/$LAB_VIP}" | jq -r '.data.result[0].value[1]')" = "$1" ]
}

# The manual's commands for the host of Prometheus run on cc1, which has the package.
probe_by_the_manual() {
	make_certificate
	sed "/^forward/a $CERTIFICATE" "$LAB_RUN/monitored.conf" >"$LAB_RUN/probed.conf"
	apply_everywhere "$LAB_RUN/probed.conf"
	add_users_host
	panel_shows null || wrong "the dashboard shows a result without a probe"
	start_exporter
	manual_run cc1 'Monitor with Prometheus' rules.yml
	manual_run cc1 "Probe from the users' network" probe-production.yml
	node_exec cc1 cat /etc/prometheus/cmonha-ui/production.json | cmp - "$PROMETHEUS/cmonha-ui/lab.json"
	"$LAB" copy cc1:/etc/prometheus/cmonha-ui/probe-production.yml "$PROBE_TARGETS"
	wait_until 30 panel_shows 1 || wrong "no probe succeeds: $(api targets) $(cat "$EXPORTER/log")"
}

probe_has_not_fired() {
	local since=$((EPOCHSECONDS - $1 + 1))
	! is_true "max_over_time(ALERTS{alertname=\"CmonhaProbeFailed\", alertstate=\"firing\"}[${since}s])" ||
		wrong "CmonhaProbeFailed has fired"
}
has_probed_since() { is_true "timestamp(probe_success) > $1 and probe_success == 1"; }

# The lost node stays away for longer than the alert waits.
failovers_do_not_page() {
	local begin=$EPOCHSECONDS node
	node=$(holder)
	node_exec "$node" cmonha-ui drain
	node_exec "$node" cmonha-ui undrain
	node=$(holder)
	make_leader "$node"
	"$LAB" cut "$node" silent
	wait_until "$FIRES" has_probed_since $((EPOCHSECONDS + 70)) || wrong "no probe succeeds without $node"
	"$LAB" heal
	probe_has_not_fired "$begin"
}

# plugin_ends_with STATUS: Nagios asks on the holder.
plugin_ends_with() {
	local status=0
	node_exec "$(holder)" cmonha-ui status --cluster --monitoring >"$LAB_RUN/plugin" || status=$?
	[ "$status" = "$1" ]
}
# only_the_probe_pages FAULT STATUS-OF-THE-PLUGIN: the functions FAULT_begin and FAULT_end are those of `alert`.
only_the_probe_pages() {
	FAULT=$1 PLUGIN_STATUS=$2
	alert CmonhaProbeFailed unseen
	tail -n 1 "$LAB_RUN/alerts.table" | awk '{ exit $4 < 60 }' || wrong "it has fired within a minute"
}
unseen_begin() { "${FAULT}_begin"; }
unseen_end() {
	api alerts | jq -c '[.data.alerts[] | select(.state == "firing" and .labels.severity == "critical") | .labels.alertname]' |
		diff - <(echo '["CmonhaProbeFailed"]') || return
	panel_shows 0 || return
	wait_until 5 plugin_ends_with "$PLUGIN_STATUS" || { cat "$LAB_RUN/plugin" && return 1; }
	"${FAULT}_end"
}

docker_begin() {
	holder >"$LAB_RUN/docker"
	node_exec "$(holder)" sh -ec 'ip link add docker0 up type bridge; ip address add 172.17.0.1/16 dev docker0'
}
docker_end() { node_exec "$(cat "$LAB_RUN/docker")" ip link del docker0; }

exporter_begin() { stop_exporter; }
exporter_end() { is_quiet CmonhaProbeFailed && panel_shows -1 && start_exporter; }

end_probing() {
	rm "$PROBE_TARGETS"
	remove_users_host
	apply_at_once "$LAB_RUN/monitored.conf"
	page_of_leader 30 || wrong "the VIP does not show the leader afterwards"
}

every_alert_was_made() {
	sed -n 's/ *- alert: //p' "$SHIPPED/rules.yml" | sort >"$LAB_RUN/shipped"
	awk '{ print $1 }' "$LAB_RUN/alerts.table" | sort -u | diff "$LAB_RUN/shipped" - || wrong "these alerts were not tested"
}

stop_prometheus() {
	local pid
	pid=$(cat "$PROMETHEUS/pid")
	kill "$pid"
	wait_until 30 process_is_gone "$pid" || wrong "it does not exit"
}

: >"$LAB_RUN/alerts.table"
t_run "the nodes allow the client to ask" allow_the_client
t_run "Prometheus scrapes the three nodes of the cluster file, and no alert fires" start_prometheus
t_run "it counts the requests of users, and no probes" counts_users
t_run "CmonhaUsersNotServed: keepalived is stopped on every node" alert CmonhaUsersNotServed no_keepalived
t_run "CmonhaServiceDisputed: firewalls keep the nodes from the users' ports" alert CmonhaServiceDisputed nodes_barred
t_run "CmonhaDowntime: the outage counts while it lasts" alert CmonhaDowntime no_keepalived
t_run "CmonhaNoLeader: the leader's controller hangs" alert CmonhaNoLeader no_leader
t_run "CmonhaTwoLeaders: a second controller says that it is the leader" alert CmonhaTwoLeaders two_leaders
t_run "CmonhaFollowerUnreachable: a follower's firewall drops its RPC port" alert CmonhaFollowerUnreachable hidden_follower
t_run "CmonhaVipMissing: keepalived is stopped on every node" alert CmonhaVipMissing no_keepalived
t_run "CmonhaVipTwice: the active node and the others do not hear each other" alert CmonhaVipTwice partition
t_run "CmonhaVipMoved: keepalived of the active node is stopped" alert CmonhaVipMoved move
# A drain silences CmonhaVipMoved for some minutes, so the tests with one must come after it.
t_run "the manual's steps set up a probe from a host behind the gateway" probe_by_the_manual
t_run "CmonhaProbeFailed: Docker's subnet on the holder covers the users, and the plugin says OK" only_the_probe_pages docker 0
t_run "CmonhaProbeFailed: all nodes close the users' ports, and the plugin only warns" only_the_probe_pages nodes_barred 1
t_run "it does not fire for a drain, an election and a lost node" failovers_do_not_page
t_run "CmonhaProbeMissing: the exporter is stopped, which is no failed probe" alert CmonhaProbeMissing exporter
t_run "the probe and its certificate are removed" end_probing
t_run "CmonhaNoProxy: without a virtual IP, all proxies are drained" alert CmonhaNoProxy no_proxy
t_run "CmonhaUsersElsewhere: HAProxy of cc3 checks the leader in place of a follower" alert CmonhaUsersElsewhere elsewhere
t_run "CmonhaNodeSilent: frames to and from cc3 are lost" alert CmonhaNodeSilent silent
t_run "a leader and holder that Prometheus cannot reach is only a warning, until users are not served" unscraped_leader
t_run "a stopped controller raises no alert until its node's drain ends" work_on_drained_node
t_run "CmonhaNotScraped: the file of targets is gone" alert CmonhaNotScraped no_targets
t_run "CmonhaClusterFilesDiffer: another cluster file is applied on cc3" alert CmonhaClusterFilesDiffer files_differ
t_run "CmonhaNotApplied: an edit on cc3" alert CmonhaNotApplied edited
t_run "CmonhaVersionsDiffer: another version of the check on cc3" alert CmonhaVersionsDiffer versions
t_run "CmonhaServerDrained: a server is disabled in HAProxy of cc3, until a reload" alert CmonhaServerDrained drained
t_run "CmonhaReloadNeeded: another version of HAProxy is installed on cc3, until a reload" alert CmonhaReloadNeeded outdated
t_run "CmonhaProblem: the watcher of cc3 is stopped" alert CmonhaProblem unit
t_run "CmonhaCertificateExpiring: cc3 serves a certificate that expires tomorrow" alert CmonhaCertificateExpiring expiring
t_run "CmonhaCertificateExpired: it expires while cc3 serves it" alert CmonhaCertificateExpired expired
t_run "every alert of rules.yml was made to fire" every_alert_was_made
t_run "Prometheus exits" stop_prometheus
printf '%-24s %6s %6s %8s %8s\n' ALERT FOR "in lab" "fired, s" "cleared"
cat "$LAB_RUN/alerts.table"
