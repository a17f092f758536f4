# shellcheck shell=bash
# What NEWS.md says to sites that come from a version before the previous one. The clients do not poll, because such an upgrade
# promises no uninterrupted service. Sourced by run.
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

# ---------------------------------------------------------------- held@0.17.0: the site skips the steps, which still help afterwards

ABOUT[held]="held by version $HOLDING_VERSION, with ccmgr's own certificates and rules for ports 10002 to 10004"
STRANGER=$LAB_NET.66

file_held() { cluster_file | sed '/^forward = /d'; }
page_held() { reaches "$LAB_NET.10"; }
before_held() {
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
	old_serves held "$1"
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

upgraded_held() {
	serve_behind_firewall "$1"
	on_all get_held
	wait_until 5 reaches "$LAB_NET.10" || wrong "the held nodes do not serve"
	! reaches "$STRANGER" || wrong "the rules do not block the stranger while the nodes are held"
	upgrade_behind_firewall
}

# ---------------------------------------------------------------- port_81@0.19.0

ABOUT[port_81]="users who reach only port 81, with the commands of NEWS.md"
file_port_81() { cluster_file; }
answers_at_81() { [ "$(node_exec client curl -sk -m 5 -o /dev/null -w '%{http_code}' "$(proxy_of "$1")/")" = "$2" ]; }
upgraded_port_81() {
	local node active since
	old_serves port_81 "$1"
	active=$(holder)
	for node in $(printf '%s\n' "${NODES[@]}" | grep -vx "$active") "$active"; do
		answers_at_81 "$node" 200 || wrong "$node does not serve port 81 before its upgrade"
		get "$node" "$NEW"
		wait_until 5 answers_at_81 "$node" 307 || wrong "the upgrade has left port 81 of $node open"
		since=$(now_ms)
		node_exits 0 "$node" sh -c "$(example_in NEWS.md '' 'redirect_81 = no')"
		wait_until 5 answers_at_81 "$node" 200 || wrong "port 81 of $node does not serve with the setting"
		printf '      %s: the setting has taken %d ms\n' "$node" $(($(now_ms) - since))
		probe until role=leader --url "https://$LAB_VIP:81/" >/dev/null || wrong "port 81 of the virtual IP does not serve"
	done
	on_all serves
}
