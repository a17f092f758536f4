# shellcheck shell=bash
# The steps that NEWS.md demands before the upgrade from 0.17.0. Sourced by run, for the cases CASE@0.17.0.
# Each is found by its command in NEWS.md, and done with the old version. The cluster is then upgraded.
# shellcheck disable=SC2034,SC2154 # ABOUT is the associative array of nodes.sh

# The beginning of each step, in the order of NEWS.md, and the case that does it.
# shellcheck disable=SC2016 # Markdown
STEPS_OF_NEWS='If you have no `certificate`, and users get|authority
If you have no `certificate`, and the web UIs|prepared
If scripts use http://|plain_http
If a load balancer speaks plain HTTP|balancer
If your firewall has rules|firewall
If a node is an unprivileged container|cli/container-upgrade
If such a container has your own haproxy.cfg|cli/container-upgrade
If API clients use port 10004|api_clients
If you set only one of|prepared
If the nodes have IPv6 addresses|gateway
If a template of yours is a copy|prepared
If a node has not been restarted|prepared
If your copy of cmonha-ui-history.service|prepared'

every_step_has_a_case() {
	local step beginning case
	while IFS='|' read -r step beginning case; do
		[[ -n $beginning && $step = "$beginning"* ]] || wrong "no case does the step \"$step\" of NEWS.md"
		grep -qE "(^| )$case(@0.17.0| )" "$HERE/../parts" || wrong "tests/parts does not run the case $case"
	done < <(paste -d '|' <("$HERE/news") - <<<"$STEPS_OF_NEWS")
}

# as_news_says NODE BEGINNING WORDS: runs that command of the step, and prints its output.
as_news_says() {
	local command
	command=$("$HERE/news" "$2" "$3") || wrong "the step is missing" >&2
	node_exec "$1" env -C /etc/cmonha-ui sh -c "$command" 2>&1
}

# edit_everywhere SED: edits and applies the cluster file of the old version.
edit_everywhere() {
	sed -i "$1" "$LAB_RUN/cluster.conf"
	on_all configure
	on_all serves
}

# status_of CURL-OPTION...
status_of() { node_exec client curl -sk -m 5 -o /dev/null -w '%{http_code}' "$@"; }
answers() { [ "$(status_of "${@:2}")" = "$1" ]; }

# ---------------------------------------------------------------- a site that needs five steps

ABOUT[prepared]="self-signed certificates, one timer, and old copies"
OWN_TEMPLATE=/etc/cmonha-ui/templates/keepalived.conf
OLD_TEMPLATE=/usr/share/cmonha-ui/released/0.10.0/keepalived.conf
HISTORY_UNIT=/etc/systemd/system/cmonha-ui-history.service

file_prepared() { cluster_file | sed '/^forward = /d; /^vip = /a lost_adverts = 12'; }
page_prepared() { page_follow; }
before_prepared() {
	node_exec "$1" sed '/garp_master_refresh/a\	notify_master "/usr/bin/logger active"' $OLD_TEMPLATE | put "$1" $OWN_TEMPLATE
	node_exec "$1" sed 's,^ExecStart=.*,ExecStart=/usr/sbin/cmonha-ui hook history,' /lib/systemd/system/cmonha-ui-history.service |
		put "$1" $HISTORY_UNIT
	node_exec "$1" systemctl daemon-reload
}

renew_template() {
	local finder=('If a template of yours' 'cmonha-ui status') words='was copied from version'
	as_news_says "$1" "${finder[@]}" | grep -q "$words" || wrong "$1 does not name the old copy"
	node_exec "$1" sh -ec "diff3 -m $OWN_TEMPLATE $OLD_TEMPLATE /usr/share/cmonha-ui/templates/keepalived.conf >/run/renewed
		cat /run/renewed >$OWN_TEMPLATE"
	old_applies "$1"
	! as_news_says "$1" "${finder[@]}" | grep "$words" || wrong "$1 still names the copy"
}

renew_history_unit() {
	as_news_says "$1" 'If your copy of cmonha-ui-history' 'systemctl cat' | grep -q ExecStart || wrong "$1 does not show the line"
	node_exec "$1" sed -i 's,/usr/sbin/cmonha-ui hook history,/usr/libexec/cmonha-ui-hist,' $HISTORY_UNIT
	node_exec "$1" systemctl daemon-reload
}

timers_of() { node_exec "$1" grep -E '^\s*(advert_int|down_timer_adverts) ' /etc/cmonha-ui/keepalived.conf; }
keep_timing() {
	[ "$(as_news_says cc1 'If you set only one of' grep | wc -l)" = 1 ] || wrong "the single key is not found"
	timers_of cc1 >"$LAB_RUN/timers"
	edit_everywhere "/^lost_adverts/a $("$HERE/news" 'If you set only one of' 'advert_interval =')"
}

# shellcheck disable=SC2016 # Markdown
share_one_certificate() {
	local node step='If you have no `certificate`, and the web UIs'
	[ "$(for node in "${NODES[@]}"; do as_news_says "$node" "$step" sha256sum; done | sort -u | wc -l)" = 3 ] ||
		wrong "the different certificates are not found"
	ssh_between_nodes
	quietly as_news_says cc1 "$step" 'certificate --enable'
	certificate_at "$LAB_VIP:443" >"$LAB_RUN/accepted"
}

reboot_standby() {
	as_news_says cc3 'If a node has not been restarted' uptime | grep -q '^20[0-9-]* ' || wrong "the time of the start is not shown"
	"$LAB" shutdown cc3
	"$LAB" boot cc3
	serves cc3 60
}

look_prepared() {
	look_following "$@"
	certificate_at "$(node_address "$1"):81" | cmp -s - "$LAB_RUN/accepted" || wrong "$1 shows another certificate"
	timers_of "$1" | diff "$LAB_RUN/timers" - || wrong "$1 has other timers"
	node_exec "$1" grep -q notify_master /etc/cmonha-ui/keepalived.conf || wrong "$1 has lost the site's line"
	node_exec "$1" systemctl restart cmonha-ui-history
	wait_until 10 status_has "$1" .service.measuring || wrong "the history service of $1 does not measure"
}

upgraded_prepared() {
	every_step_has_a_case
	old_serves prepared "$1"
	on_all renew_template
	on_all renew_history_unit
	keep_timing
	share_one_certificate
	reboot_standby
	wait_until 5 user_logs_in || wrong "version $1 accepts no login"
	LEADER='cc[123]' under_load prepared "$1" "$PAGE" step prepared "$NEW"
	on_all node_exec rm $HISTORY_UNIT
}

# ---------------------------------------------------------------- plain HTTP

ABOUT[plain_http]="scripts with http://, and a web UI without TLS at port 8443"

file_plain_http() { cluster_file | sed 's/^forward = .*/forward = 81:8443/'; }
before_plain_http() {
	unit "$1" web.service '[Service]' 'ExecStart=/usr/bin/python3 /opt/service relay 8443 80' '[Install]' 'WantedBy=multi-user.target'
}
serves_plain_http() { as_news_says "$1" 'If scripts use http://' curl | grep -q '^HTTP/[0-9.]* 200'; }

upgraded_plain_http() {
	old_serves plain_http "$1"
	wait_until 5 serves_plain_http cc2 || wrong "plain HTTP is not found"
	as_news_says cc2 'If scripts use http://' grep | grep -q '^forward' || wrong "the forward is not found"
	edit_everywhere 's,81:8443,&/http\, 82:80/tcp,'
	wait_until 10 answers 200 "http://$LAB_VIP:82/" || wrong "the forward with /tcp does not serve"
	under_load plain_http "$1" "http://$LAB_VIP:82/" step plain_http "$NEW"
	answers 302 "http://$LAB_VIP:81/" || wrong "plain HTTP is not redirected, so the step was not needed"
	answers 200 "https://$LAB_VIP:81/" || wrong "a script with https:// is not served"
}

# ---------------------------------------------------------------- API clients

ABOUT[api_clients]="API clients at port 10004 of nodes without nftables"

file_api_clients() { cluster_file | sed '/^forward = /a rpc_address = yes'; }
before_api_clients() { manager "$1" remove nftables; }
controller_answers_at() { answers 200 -d '{"operation": "ping"}' "https://$LAB_VIP:$1/v2/controller"; }
look_api_clients() { wait_until 10 controller_answers_at 9501 || wrong "port 9501 does not serve after $1 has got version $2"; }

install_nftables() {
	[ -z "$(as_news_says "$1" 'If API clients use port 10004' nft)" ] || wrong "$1 seems to have nftables"
	manager "$1" install nftables
	old_applies "$1"
}

upgraded_api_clients() {
	old_serves api_clients "$1"
	wait_until 10 controller_answers_at 10004 || wrong "version $1 does not serve port 10004"
	on_all install_nftables
	look_api_clients cc1 "$1"
	under_load api_clients "$1" "$URL" step api_clients "$NEW"
	! controller_answers_at 10004 || wrong "port 10004 is still open, so the step was not needed"
}

# ---------------------------------------------------------------- a load balancer

ABOUT[balancer]="a load balancer that has spoken plain HTTP with the nodes"

file_balancer() { cluster_file | sed 's/^vip = .*/vip = none/'; }
page_balancer() { answers 200 "http://$(node_address cc2):81/"; }

# through_balancer STATUS NODE [OPTION...]: a HAProxy whose only server is that node, with these options, gives this status.
through_balancer() {
	local pid result=0
	printf '%s\n' 'listen balancer' "bind $LAB_NET.10:8080" 'mode http' 'timeout '{connect,client,server}' 5s' \
		"server $2 $(node_address "$2"):81 ${*:3}" >"$LAB_RUN/balancer.cfg"
	nsenter --net="/run/netns/${LAB_NS}client" -- haproxy -q -db -f "$LAB_RUN/balancer.cfg" &
	pid=$!
	wait_until 5 answers "$1" "http://$LAB_NET.10:8080/" || result=$?
	kill -TERM "$pid"
	wait "$pid" || true
	return $result
}

upgraded_balancer() {
	local node
	old_serves balancer "$1"
	node_exec client ip link set lo up
	for node in "${NODES[@]}"; do
		wait_until 5 serves_plain_http "$node" || wrong "plain HTTP is not found on $node"
		through_balancer 200 "$node" || wrong "$node does not serve the load balancer with version $1"
		get "$node" "$NEW"
		through_balancer 302 "$node" || wrong "$node does not redirect, so the step is not needed"
		through_balancer 200 "$node" ssl verify none || wrong "$node does not serve the load balancer by HTTPS"
	done
	on_all serves
}

# ---------------------------------------------------------------- IPv6 by a gateway

ABOUT[gateway]="IPv6 proxies whose routing rule leads to each other by a gateway"

# A simulated controller listens on its IPv4 address alone, so only the proxies get other ones.
file_gateway() {
	cluster_file | sed "s,^vip = .*,vip = $LAB_NET6:200/64,; s/$LAB_NET.\(10[23]\)/$LAB_NET6:\1\nroles = proxy/
		/^\[node cc1\]/a roles = controller"
	printf '\n[check]\nallow = %s.0/24\n' "$LAB_NET"
}
page_gateway() { answers 200 -L "http://[$LAB_NET6:200]:81/"; }

# route_between NODE OWN-NUMBER PEER-NUMBER
route_between() {
	local command
	command=$("$HERE/news" 'If the nodes have IPv6' 'ip route get')
	command=${command/PEER/$LAB_NET6:$3}
	node_exec "$1" sh -c "${command/OWN-ADDRESS/$LAB_NET6:$2}"
}
route_directly() {
	local own=10${1#cc} peer=$2
	node_exec "$1" ip -6 route add default via "$LAB_NET6:10" table 100
	node_exec "$1" ip -6 rule add from "$LAB_NET6:$own" table 100
	route_between "$1" "$own" "$peer" | grep -q ' via ' || wrong "the gateway of $1 is not shown"
	node_exec "$1" ip -6 route add "$LAB_NET6:/64" dev eth1 table 100
	! route_between "$1" "$own" "$peer" | grep ' via ' || wrong "$1 still uses the gateway"
}
hears_vrrp() { node_exec "$1" cmonha-ui verify 2>&1 | grep -q "^ok: VRRP to $2 and back"; }

upgraded_gateway() {
	local node
	node_exec client sysctl -qw net.ipv6.conf.all.forwarding=1
	old_serves gateway "$1"
	route_directly cc2 103
	route_directly cc3 102
	under_load gateway "$1" "http://[$LAB_NET6:200]:81/" step gateway "$NEW"
	wait_until 10 hears_vrrp cc2 cc3 || wrong "the advertisements do not count: $(node_exec cc2 cmonha-ui verify 2>&1)"
	for node in cc2 cc3; do node_exec "$node" sh -c 'ip -6 rule delete table 100 && ip -6 route flush table 100'; done
}
