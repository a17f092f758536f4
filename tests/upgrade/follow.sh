# shellcheck shell=bash
# Web UIs that follow the leader. A downgrade to a version without that gives them back their own controllers. Sourced
# by run; the nodes have web UI servers as ClusterControl 2.x has them (LAB_UI=ccmgr).

ABOUT[follow]="web UIs that follow the leader; and back"
PAGE=https://$LAB_VIP:81/node.txt

file_follow() { cluster_file | sed 's/^forward = .*/forward = 81:443/'; }
page_follow() { [ "$(node_exec client curl -sk -m 5 "$PAGE")" = cc1 ]; }

upgraded_follow() {
	old_serves follow "$1"
	# Each node has this page, and users may be on any: what counts is an answer.
	LEADER='cc[123]' under_load follow "$1" "$PAGE" follow_and_back "$1"
}

follow_and_back() {
	local node
	step follow "$NEW"
	for node in "${NODES[@]}"; do
		node_exec "$node" sed -i '/^forward = /a follow = yes' /etc/cmonha-ui/cluster.conf
		applied "$node" || wrong "$node: $(tail -n 5 "$LAB_RUN/$node.out")"
	done
	for node in "${NODES[@]}"; do
		wait_until 10 shows "$node" cc1 || wrong "$node: the web UI does not follow the leader, but uses $(ui_controller "$node") and answers: $(data_of "$node")"
	done
	for node in "${NODES[@]}"; do
		mark "$node" "$1"
		get "$node" "$1"
		uses_its_own "$node" "$1"
	done
	FROM=$1
	# Nothing points the web UIs at the leader again.
	for node in "${NODES[@]}"; do uses_its_own "$node" "$1"; done
	# The old version does not know the key. With a file that it knows, everything works as before.
	for node in "${NODES[@]}"; do
		put "$node" /etc/cmonha-ui/cluster.conf <"$LAB_RUN/cluster.conf"
		back_on "$node"
	done
	on_all serves
	step follow "$NEW"
	for node in "${NODES[@]}"; do uses_its_own "$node" "$NEW"; done
}

ABOUT[following]="web UIs that follow already, and a certificate: a user stays logged in; and back"

file_following() { cluster_file | sed 's|^forward = .*|follow = yes\ncertificate = /etc/ssl/cc.pem|'; }
page_following() { page_follow; }
before_following() { node_exec "$1" sh -c 'umask 077; cat >/etc/ssl/cc.pem' <"$LAB_RUN/cc.pem"; }
# This is not done in before_following, which runs for all nodes at once.
make_pem() {
	openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=cc -days 90 -keyout - >"$LAB_RUN/cc.pem" 2>/dev/null
}

as_user() { node_exec client curl -sk -m 10 --compressed -b "$LAB_RUN/cookies" -c "$LAB_RUN/cookies" "https://$LAB_VIP:81$1" -d "$2"; }
user_logs_in() { as_user /proxy/auth/login '{"username": "dba", "password": "secret"}' | grep -q '"Ok"'; }
user_has_data() { as_user /single/v2/clusters '{"operation": "getAllClusterInfo"}' | grep -q answered_by; }
look_following() { wait_until 5 user_has_data || wrong "the user is logged out after $1 has got version $2"; }

upgraded_following() {
	make_pem
	old_serves following "$1"
	wait_until 5 user_logs_in || wrong "version $1 accepts no login"
	LEADER='cc[123]' under_load following "$1" "$PAGE" following_and_back "$1"
}
following_and_back() {
	step following "$NEW"
	step following "$1"
}

ABOUT[following_shared]="shared logins: a browser stays logged in, and the login service comes and goes; and back"

file_following_shared() { file_following | sed '/^follow = /a shared_login = yes'; }
page_following_shared() { page_follow; }
before_following_shared() { before_following "$@"; }

# curl would read its jar again before it saves it, and so bring deleted cookies back.
as_browser() {
	node_exec client curl -skL -m 10 --compressed -H 'Sec-Fetch-Mode: cors' -b <(cat "$LAB_RUN/jar" 2>/dev/null) -c "$LAB_RUN/jar" \
		"https://$LAB_VIP:81$1" -d "$2"
}
browser_logs_in() { as_browser /proxy/auth/login '{"username": "dba", "password": "secret"}' | grep -q '"Ok"'; }
browser_has_data() { as_browser /single/v2/clusters '{"operation": "getAllClusterInfo"}' | grep -q answered_by; }
has_one_cookie() { browser_logs_in && [ "$(grep -o '~cc.:\|sid[.]cc' "$LAB_RUN/jar" | sort | xargs)" = '~cc1: ~cc2: ~cc3:' ]; }
login_units() { node_exec "$1" systemctl list-units --all --plain --no-legend 'cmonha-ui-login.*'; }

upgraded_following_shared() {
	make_pem
	old_serves following_shared "$1"
	wait_until 5 browser_logs_in || wrong "version $1 accepts no login"
	LEADER='cc[123]' under_load following_shared "$1" "$PAGE" shared_and_back "$1"
}
look_following_shared() {
	[[ $2 = 0.[6-9].0 ]] || wait_until 5 browser_has_data || wrong "the user is logged out after $1 has got version $2"
}
shared_and_back() {
	local node
	step following_shared "$NEW"
	wait_until 5 has_one_cookie || wrong "the login service makes no login: $(login_units "$(holder)")"
	step following_shared "$1"
	for node in "${NODES[@]}"; do
		[ "$1" = 0.6.0 ] || break # later versions have the service too
		[ -z "$(login_units "$node")" ] || wrong "$node keeps: $(login_units "$node")"
		node_exec "$node" test ! -e /run/cmonha-ui/chroot/login.sock || wrong "$node keeps the socket"
	done
	if ! browser_logs_in || ! browser_has_data; then wrong "version $1 accepts no login after the downgrade"; fi
}

ABOUT[following_distant]="a user behind a tunnel, whose pages hang with 0.14.0, opens the README's URL"

file_following_distant() { file_following; }
page_following_distant() { page_follow; }
before_following_distant() {
	before_following "$1"
	node_exec "$1" sh -ec "ip route replace 172.17.5.0/24 via $LAB_NET.10
		head -c 300000 /dev/urandom >/var/www/html/clustercontrol-mcc/large.js"
}

# The client becomes the gateway, and reports by ICMP that it passes no packet above 1420 bytes to the user.
make_distant_user() {
	ip netns add "${LAB_NS}user"
	ip -n "${LAB_NS}client" link add user type veth peer name eth1 netns "${LAB_NS}user"
	node_exec client sh -ec 'ip address add 172.17.5.1/24 dev user; ip link set user up
		ip route add 172.17.5.9 dev user mtu lock 1420; echo 1 >/proc/sys/net/ipv4/ip_forward'
	as_distant_user sh -ec 'ip address add 172.17.5.9/24 dev eth1; ip link set eth1 up; ip route add default via 172.17.5.1'
}
as_distant_user() { ip netns exec "${LAB_NS}user" "$@"; }
# gets_large_file HOST: an earlier connection would have taught the nodes the path's MTU.
gets_large_file() {
	on_all node_exec ip route flush cache
	[ "$(as_distant_user curl -sk -m 5 "https://$1/large.js" | wc -c)" = 300000 ]
}

look_following_distant() {
	prints 'fib daddr type != local accept' "$1" nft list table inet cmonha_ui || wrong "$1 still changes forwarded packets"
}
upgraded_following_distant() {
	# Enterprise Linux comes with nftables. Without it nothing is redirected, and the node's own web server answers the user.
	[ "$MANAGER" != dnf ] || unpack_on_nodes nftables
	make_pem
	old_serves following_distant "$1"
	make_distant_user
	gets_large_file "$(node_address cc1)" || wrong "the user does not reach a node's own port"
	! gets_large_file "$LAB_VIP" || wrong "version $1 serves this user already"
	LEADER='cc[123]' under_load following_distant "$1" "https://$LAB_VIP/node.txt" step following_distant "$NEW"
	! grep -v node= "$LAB_RUN/polls.0" || wrong "these requests have failed"
	gets_large_file "$LAB_VIP" || wrong "the user's page still hangs"
}

ABOUT[following_new_keys]="the manual's upgrade, the keys that are new since, and the downgrade of NEWS.md"

file_following_new_keys() { file_following | sed '/^follow = /a forward = 81:443'; }
page_following_new_keys() { page_follow; }
before_following_new_keys() { before_following "$1" && give_agent "$1"; }

# by_the_manual VERSION: the standbys get it first. The administrator answers with yes.
by_the_manual() {
	local node line
	line=$(example_in conf/man/cmonha-ui-tasks.7.md 'Upgrade or downgrade this package' 1 |
		sed -n "s/VERSION/$1/; s/^$MANAGER /&-y /p")
	for node in $(node_names | grep -vx "$(holder)") "$(holder)"; do
		exits 0 "$node" env DEBIAN_FRONTEND=noninteractive sh -c "$line"
		version_is "$node" "$1" || wrong "$node does not have version $1"
		look_following "$node" "$1"
		[ "$1" != "$NEW" ] || version_is "$(holder)" "$NEW" || old_nodes_refuse_new_values "$node"
	done
}
old_nodes_refuse_new_values() {
	old_nodes_refuse "$1" '/^vip/a vrrp_version = 2' vrrp_version
	! version_is "$(holder)" 0.11.0 || old_nodes_refuse "$1" 's/^vip.*/vip = none/' '"none"'
}
# old_nodes_refuse NODE EDIT MESSAGE
old_nodes_refuse() {
	node_exec "$1" sed -i "$2" /etc/cmonha-ui/cluster.conf
	exits 78 "$1" cmonha-ui apply --cluster
	said "$3"
	put "$1" /etc/cmonha-ui/cluster.conf <"$LAB_RUN/cluster.conf"
	on_all node_exec systemctl -q is-active cmonha-ui-keepalived
}
upgraded_following_new_keys() {
	make_pem
	old_serves following_new_keys "$1"
	wait_until 5 user_logs_in || wrong "version $1 accepts no login"
	by_the_manual "$NEW"
	on_all node_exec systemd-run -q -u other -p Type=exec -p WorkingDirectory=/etc/ssl openssl s_server -quiet -www -accept 4443 -cert cc.pem
	node_exec cc1 sed -i -e '/^vip/a balancer_delay = 9s\nvrrp_version = 2' \
		-e 's|^forward.*|&/https, 82:4443/https\ntls_ciphers = system\ntls_min_version = 1.3|' /etc/cmonha-ui/cluster.conf
	exits 0 cc1 cmonha-ui apply --cluster
	exits 0 cc1 sh -c "$(example_in NEWS.md Downgrades vrrp_version)"
	[ "$1" != 0.11.0 ] || exits 0 cc1 sh -c "$(example_in NEWS.md Downgrades balancer_delay)"
	by_the_manual "$1"
	exits 0 cc1 cmonha-ui apply --cluster
	wait_until 5 node_exec client curl -fsk -m 5 "https://$LAB_VIP:82/" || wrong "the second forward does not serve"
	[ "$MANAGER@$1" = apt@0.11.0 ] || return 0
	get cc3 "$NEW"
	exits 0 cc3 sh -c 'sed -i "s/^vip.*/vip = none/" /etc/cmonha-ui/cluster.conf && cmonha-ui apply'
	get cc3 "$1"
	grep -q "warning: version $1 needs a virtual IP" "$LAB_RUN/cc3.out" || wrong "the downgrade does not warn: $(cat "$LAB_RUN/cc3.out")"
	get cc3 "$NEW"
	serves cc3
}

# Checks both the controller that the file names and the one that answers a user who logs in.
uses_its_own() {
	local who=followers
	[ "$1" != cc1 ] || who=cc1
	[ "$(ui_controller "$1")" = 127.0.0.1:9501 ] || wrong "$1, version $2: the web UI has the controller $(ui_controller "$1")"
	wait_until 10 shows "$1" "$who" || wrong "$1, version $2: not the own controller answers, but: $(data_of "$1")"
}
ui_controller() { node_exec "$1" sed -n 's/^ *url: *//p' /usr/share/ccmgr/ccmgr.yaml; }

# shows NODE WHO: the web UI of NODE has the data of WHO. A controller that does not lead shows none.
shows() {
	case $2 in
	followers) data_of "$1" | grep -q '"request_status": *"Redirect"' ;;
	*)         data_of "$1" | grep -q "\"answered_by\": *\"$2\"" ;;
	esac
}
data_of() {
	local ui cookie
	ui=https://$(node_address "$1")
	cookie=$(node_exec client curl -sk -m 10 -o /dev/null -D - "$ui/proxy/auth/login" -d '{"username": "dba", "password": "secret"}' |
		sed -n 's/^Set-Cookie: \([^;]*\).*/\1/pI')
	node_exec client curl -sk -m 10 --compressed -b "$cookie" "$ui/single/v2/clusters" -d '{"operation": "getAllClusterInfo"}'
}
