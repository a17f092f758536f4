# shellcheck shell=bash
# Sites that skip the steps which NEWS.md lists for 0.17.0. Each case shows what NEWS.md predicts for them, and that the steps still
# help afterwards. The clients do not poll, because such an upgrade promises no uninterrupted service. Sourced by run.
# shellcheck disable=SC2034,SC2154 # ABOUT is the associative array of nodes.sh

monitoring_is_well() { node_exec cc1 cmonha-ui status --cluster --monitoring >"$LAB_RUN/said"; }

# upgrade_all: every node has new files as soon as it has the package, and monitoring finds no problem in the end.
upgrade_all() {
	local node
	for node in "${NODES[@]}"; do
		get "$node" "$NEW"
		[ "$(generated_by "$node")" = "$NEW" ] || wrong "$node keeps the files of $(generated_by "$node")"
	done
	on_all serves
	wait_until 30 monitoring_is_well || wrong "monitoring says: $(cat "$LAB_RUN/said")"
}

# set_in_ui NODE LINE...
set_in_ui() { printf '%s\n' "${@:2}" | node_exec "$1" sed -i '/^\[ui\]/r /dev/stdin' /etc/cmonha-ui/cluster.conf; }

# ---------------------------------------------------------------- the smallest cluster file, behind a firewall

ABOUT[direct]="ccmgr's own certificates, and rules for ports 10002 to 10004"
ABOUT[held]="the same site, which version $HOLDING_VERSION has held at its files"
STRANGER=$LAB_NET.66

file_direct() { cluster_file | sed '/^forward = /d'; }
page_direct() { reaches "$LAB_NET.10"; }
before_direct() {
	put "$1" /etc/site.nft <<<"table inet site { chain input { type filter hook input priority 0;
		ip saddr $STRANGER tcp dport { 81, 10002-10004 } reject with tcp reset; }; }"
	unit "$1" other.service '[Service]' Type=oneshot 'ExecStart=/usr/sbin/nft -f /etc/site.nft' '[Install]' 'WantedBy=multi-user.target'
}
block_the_new_ports() { node_exec "$1" nft add rule inet site input ip saddr "$STRANGER" tcp dport '{ 80, 443, 9501 }' reject with tcp reset; }

# reaches SOURCE: the client gets a page from the virtual IP when it connects from that address.
reaches() { node_exec client curl -sfk -m 10 -o /dev/null --interface "$1" "https://$LAB_VIP/node.txt"; }
certificate_at() { node_exec client timeout 20 openssl s_client -connect "$1" </dev/null 2>/dev/null | openssl x509; }

serve_behind_firewall() {
	node_exec client ip address replace "$STRANGER/24" dev eth1
	old_serves direct "$1"
	! reaches "$STRANGER" || wrong "the rules do not block the stranger with version $1"
}

upgrade_behind_firewall() {
	upgrade_all
	wait_until 5 reaches "$LAB_NET.10" || wrong "the user is not served"
	[ "$(certificate_at "$LAB_VIP:443")" = "$(certificate_at "$(node_address "$(holder)"):443")" ] ||
		wrong "the active node does not show the certificate of its own web UI"
	reaches "$STRANGER" || wrong "the rules for the former ports still block the stranger"
	on_all block_the_new_ports
	! reaches "$STRANGER" || wrong "the rules for the new ports do not block the stranger"
	reaches "$LAB_NET.10" || wrong "the rules for the new ports block the user"
	on_all node_exec nft delete table inet site
	node_exec client ip address delete "$STRANGER/24" dev eth1
}

upgraded_direct() {
	serve_behind_firewall "$1"
	upgrade_behind_firewall
}

upgraded_held() {
	serve_behind_firewall "$1"
	on_all get_held
	wait_until 5 reaches "$LAB_NET.10" || wrong "the held nodes do not serve"
	! reaches "$STRANGER" || wrong "the rules do not block the stranger while the nodes are held"
	upgrade_behind_firewall
}

# ---------------------------------------------------------------- a certificate that only the web server has

ABOUT[authority]="an authority's certificate outside ccmgr's directory"
SITE_PEM=/etc/ssl/site

file_authority() { cluster_file | sed 's/^forward = .*/forward = 81:8443/'; }
page_authority() { is_trusted; }
before_authority() {
	cat "$LAB_RUN"/{site,authority}.crt | put "$1" $SITE_PEM.crt
	put "$1" $SITE_PEM.key <"$LAB_RUN/site.key"
	unit "$1" web.service '[Service]' "ExecStart=/usr/bin/python3 /opt/service relay 8443 80 $SITE_PEM" '[Install]' 'WantedBy=multi-user.target'
}
is_trusted() { node_exec client curl -sf -m 10 --cacert "$LAB_RUN/authority.crt" "https://$LAB_VIP/"; }

issue_site_certificate() {
	local new=(openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90)
	quietly env -C "$LAB_RUN" "${new[@]}" -subj /CN=authority -keyout authority.key -out authority.crt
	quietly env -C "$LAB_RUN" "${new[@]}" -subj /CN=site -keyout site.key -out site.crt -CA authority.crt -CAkey authority.key \
		-addext "subjectAltName=IP:$LAB_VIP$(printf ",IP:$LAB_NET.%s" 101 102 103)"
}

upgraded_authority() {
	local node
	issue_site_certificate
	old_serves authority "$1"
	upgrade_all
	node_exec client curl -sfk -m 10 -o /dev/null "https://$LAB_VIP/" || wrong "a client that verifies no certificate is not served"
	! is_trusted || wrong "users still get the site's certificate"
	on_all set_in_ui "certificate = $SITE_PEM.crt" "key = $SITE_PEM.key"
	for node in "${NODES[@]}"; do exits 0 "$node" cmonha-ui apply; done
	wait_until 5 is_trusted || wrong "users do not get the certificate that the cluster file names"
}

# ---------------------------------------------------------------- a web UI without TLS

ABOUT[port_80]="the default forward, and port 80 alone"

# The separate proxy has no web UI of its own to ask.
file_port_80() { cluster_file | sed '/^forward = /d; /^\[node cc3\]/a roles = proxy'; }
before_port_80() { [ "$1" != cc3 ] || node_exec "$1" systemctl disable --now -q cmon.service; }

# serves_port_80 NODE: the request comes from another node, which a proxy serves at its own address.
serves_port_80() {
	wait_until 10 prints "$LEADER" "$(other "$1")" curl -sfk -m 5 "https://$(node_address "$1"):81/" || wrong "$1 does not serve"
}

# An edit ends the kept value, so it is refused until it names the forward. A rollback finds that value again.
upgraded_port_80() {
	old_serves port_80 "$1"
	upgrade_all
	on_all serves_port_80
	node_exec cc2 sed -i '/^\[ui\]/a request_timeout = 7s' /etc/cmonha-ui/cluster.conf
	exits 78 cc2 cmonha-ui apply
	said 'write "forward = 81:80"'
	node_exec cc2 sed -i '/^\[ui\]/a forward = 81:80' /etc/cmonha-ui/cluster.conf
	exits 0 cc2 cmonha-ui apply
	exits 0 cc2 cmonha-ui rollback 1
	put cc2 /etc/cmonha-ui/cluster.conf <"$LAB_RUN/cluster.conf"
	serves_port_80 cc2
}
