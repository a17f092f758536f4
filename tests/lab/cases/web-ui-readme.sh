# shellcheck shell=bash
# The README's installation commands and the manual's table of ports, as they stand. They begin on nodes without the package.
# With LAB_S9S_LOGIN the ping names no role, and s9s reports it.
# Needs: new nodes
# shellcheck source=common.sh
. "$LAB_DIR/cases/common.sh"
# shellcheck source=readme-steps.sh
. "$LAB_DIR/cases/readme-steps.sh"

# opened SOURCE: prints nftables rules that accept what the table's rows for this source list.
opened() {
	local cell match=''
	cell=$(awk -F ' *[|] *' -v row="$1" '$2 == row { print $4 }' "$LAB_DIR/../../conf/man/cmonha-ui-network.7.md")
	[ -n "$cell" ] || wrong "cmonha-ui-network(7) has no ports for $1"
	[ "$1" != nodes ] || match="ip saddr $(node_address cc1)-$(node_address cc3)"
	[ "$1" != users ] || match="ip daddr $LAB_VIP"
	sed -E "s/TCP ([0-9, ]+)/$match tcp dport { \\1 } accept/; s/IP protocol ([0-9]+)/$match meta l4proto \\1 accept/" <<<"$cell"
}

# firewall HOST HOOK RULES: all else is dropped on the lab's network.
firewall() {
	node_exec "$1" nft "table inet readme { chain wall { type filter hook $2 priority 0; policy drop;
		meta ${2:0:1}ifname lo accept; ct state established,related accept; $3; }; }"
}

# The client is user and administrator, behind the firewall in the network. The simulated controllers vote on a port of their own.
firewalls() {
	local node rules
	rules="$(opened users); $(opened nodes); $(opened administrators); udp dport 9502 accept"
	LAB_PACKAGE=nftables "$LAB" install --parallel "${NODES[@]}" 2>/dev/null
	for node in "${NODES[@]}"; do firewall "$node" input "$rules"; done
	firewall client output "$(opened users); $(opened administrators)"
}

open_port_81() { node_exec "$1" nft add rule inet readme wall tcp dport 81 accept; }

role_is_from_s9s() { [ -n "${LAB_S9S_LOGIN:-}" ]; }

is_verified() {
	said '^verify: OK'
	! role_is_from_s9s || said 'controller of cc2: CMON HA, .* by s9s'
	! ui_is_old || said '^note: follow has no effect on cc1, cc2, cc3 .*older than 2.4\)'
}

installation() {
	quietly ssh_between_nodes
	firewalls
	quietly readme_install "$PACKAGE"
	make_leader cc2
	quietly readme_set_up cc1
	is_verified
	shows cc2
	open_port_81 client
	! node_exec client curl -sk -m 2 -o /dev/null "$SITE:81/" || wrong "port 81 is open without a rule"
	on_all open_port_81
	# Port 81 redirects the write requests of a browser, and refuses those of curl.
	shows cc2 "$SITE:81" --location --user-agent Mozilla/5.0
	all_well
}

certificate() {
	local password
	for node in cc2 cc3; do node_exits 0 "$node" cmonha-ui verify; done
	node_exec cc3 openssl x509 -in /etc/cmonha-ui/certificate.pem >"$LAB_RUN/authority.pem"
	password=$(node_exec cc1 sed -n 's/^stats //p' /etc/cmonha-ui/stats.passwords)
	move_address
	node_exec client curl -sfL -m 60 -o /dev/null --cacert "$LAB_RUN/authority.pem" "http://$LAB_VIP/" || wrong "the address without a port fails"
	node_exec client curl -sf -m 60 -o /dev/null --cacert "$LAB_RUN/authority.pem" -u "stats:$password" "$SITE:9600/" || wrong "the cluster page fails"
	shows cc2
}

# Scripts have these steps: init without a certificate, and the command "certificate" later.
certificate_afterwards() {
	local node
	quietly node_exec cc1 cmonha-ui init --force --vip "$LAB_VIP/24" \
		--node "cc1=$(node_address cc1),cc2=$(node_address cc2),cc3=$(node_address cc3)"
	quietly node_exec cc1 cmonha-ui apply --cluster
	shows cc2
	all_well
	for node in "${NODES[@]}"; do node_exec "$node" rm /etc/cmonha-ui/certificate.pem; done
	quietly node_exec cc1 cmonha-ui certificate
	node_exec cc1 sed -i '/^\[ui\]/a certificate = /etc/cmonha-ui/certificate.pem\nshared_login = yes' /etc/cmonha-ui/cluster.conf
	quietly node_exec cc1 cmonha-ui apply --cluster
	quietly node_exec cc1 cmonha-ui verify
	is_verified
	certificate
	for node in "${NODES[@]}" client; do node_exec "$node" nft delete table inet readme; done
}

t_run "the README's commands, behind the manual's firewalls: a user gets the leader's data" installation
t_run "the UI and the cluster page have its certificate, also on the next node" certificate
t_run "the same in two steps: init without a certificate, and the command certificate" certificate_afterwards
! ui_is_old || t_run "with release 2.3.4 a change of leader costs one login" first_login_after_a_move
t_run "the file without a certificate, which the other cases begin with" with_keys
