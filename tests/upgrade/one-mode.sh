# shellcheck shell=bash
# Sites without the key certificate, whose TLS version 0.17.0 passed through. Sourced by run, for the cases CASE@0.17.0.
# certificates.sh has all other kinds of sites.
# shellcheck disable=SC2034,SC2154 # ABOUT is the associative array of nodes.sh

ABOUT[authority]="an authority's certificate outside ccmgr's directory"
SITE_PEM=/etc/ssl/site

file_authority() { cluster_file | sed 's/^forward = .*/forward = 81:8443/'; }
before_authority() {
	cat "$LAB_RUN"/{site,authority}.crt | put "$1" $SITE_PEM.crt
	put "$1" $SITE_PEM.key <"$LAB_RUN/site.key"
	unit "$1" web.service '[Service]' "ExecStart=/usr/bin/python3 /opt/service relay 8443 80 $SITE_PEM" '[Install]' 'WantedBy=multi-user.target'
}
is_trusted() { node_exec client curl -sf -m 10 --cacert "$LAB_RUN/authority.crt" "https://$(node_address "$1"):81/"; }
look_authority() { wait_until 5 is_trusted "$1" || wrong "$1 does not show the site's certificate with version $2"; }

issue_site_certificate() {
	local new=(openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90)
	quietly env -C "$LAB_RUN" "${new[@]}" -subj /CN=authority -keyout authority.key -out authority.crt
	quietly env -C "$LAB_RUN" "${new[@]}" -subj /CN=site -keyout site.key -out site.crt -CA authority.crt -CAkey authority.key \
		-addext "subjectAltName=IP:$LAB_VIP$(printf ",IP:$LAB_NET.%s" 101 102 103)"
}

# name_certificate NODE: follows the refusal, with the installed version.
name_certificate() {
	sed -n "s,/PATH/TO/CERTIFICATE,$SITE_PEM.crt,p; s,/PATH/TO/KEY,$SITE_PEM.key,p" "$LAB_RUN/refusal" |
		node_exec "$1" sed -i '/^\[ui\]/r /dev/stdin' /etc/cmonha-ui/cluster.conf
	obey "$1" 'cmonha-ui apply'
}

upgraded_authority() {
	local node
	local -x PROBE_URL=https://$LAB_VIP:81/
	issue_site_certificate
	old_serves authority "$1"
	node_exec cc1 touch /etc/cmonha-ui/ready-for-0.18
	refused cc1 install "$([ "$MANAGER" = apt ] && echo "cmonha-ui=$NEW" || echo "cmonha-ui-$NEW")"
	for node in "${NODES[@]}"; do
		name_certificate "$node"
		look_authority "$node" "$1"
		get "$node" "$NEW"
		look_authority "$node" "$NEW"
	done
	on_all serves
}

ABOUT[port_80]="the default forward, and port 80 alone"

# The separate proxy has no web UI of its own to ask.
file_port_80() { cluster_file | sed '/^forward = /d; /^\[node cc3\]/a roles = proxy'; }
before_port_80() { [ "$1" != cc3 ] || node_exec "$1" systemctl disable --now -q cmon.service; }
look_port_80() {
	probe until "node=$LEADER" --url "http://$(node_address "$1"):81/" >/dev/null || wrong "$1 does not serve with version $2"
	wait_until 10 only_versions_differ "$1" || wrong "$(cat "$LAB_RUN/said")"
}
only_versions_differ() {
	node_exec "$1" cmonha-ui status --cluster >"$LAB_RUN/said" || true
	grep -q '^users: served' "$LAB_RUN/said" && ! grep -E '^(warning|critical): ' "$LAB_RUN/said" | grep -v 'the versions differ'
}

# An edit ends the kept value, so it is refused until it names the forward. A rollback finds that value again.
after_port_80() {
	node_exec cc2 sed -i '/^\[ui\]/a request_timeout = 7s' /etc/cmonha-ui/cluster.conf
	exits 78 cc2 cmonha-ui apply
	said 'write "forward = 81:80"'
	node_exec cc2 sed -i '/^\[ui\]/a forward = 81:80' /etc/cmonha-ui/cluster.conf
	exits 0 cc2 cmonha-ui apply
	exits 0 cc2 cmonha-ui rollback 1
	put cc2 /etc/cmonha-ui/cluster.conf <"$LAB_RUN/cluster.conf"
	look_port_80 cc2 "$NEW"
}
upgraded_port_80() { upgraded port_80 "$1"; }

ABOUT[smallest]="the smallest cluster file, and ccmgr's own certificates; and back"

file_smallest() { cluster_file | sed '/^forward = /d'; }
page_smallest() { page_follow; }
look_smallest() {
	look_following "$@"
	[ "$(certificate_at "$(node_address "$1"):81")" = "$(certificate_at "$(node_address "$1"):443")" ] || [ "$2" != "$NEW" ] ||
		wrong "$1 does not show the certificate of its web UI"
}
certificate_at() { node_exec client timeout 20 openssl s_client -connect "$1" </dev/null 2>/dev/null | openssl x509; }

smallest_and_back() {
	step smallest "$NEW"
	step smallest "$1"
}
upgraded_smallest() {
	old_serves smallest "$1"
	wait_until 5 user_logs_in || wrong "version $1 accepts no login"
	under_load smallest "$1" "$PAGE" smallest_and_back "$1"
}
