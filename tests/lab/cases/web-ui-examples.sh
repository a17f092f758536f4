# shellcheck shell=bash
# The three examples of cmonha-ui(7) and its restriction of TLS, as they stand. LAB_UI_RELEASE=2.3.4 runs the first alone.
# Needs: nodes with the dependencies
# shellcheck source=common.sh
. "$LAB_DIR/cases/common.sh"
# shellcheck source=readme-steps.sh
. "$LAB_DIR/cases/readme-steps.sh"
# shellcheck source=manual-steps.sh
. "$LAB_DIR/cases/manual-steps.sh"

# example HEADING: writes its cluster file on cc1, and runs its commands there.
example() {
	manual_block 7 "$1" 1 | node_exec cc1 sh -c 'cat >/etc/cmonha-ui/cluster.conf'
	manual_run cc1 "$1" 2
}

# Each example begins on nodes that have only the package.
start_again() {
	local node
	for node in "${NODES[@]}"; do
		quietly node_exec "$node" cmonha-ui remove
		node_exec "$node" rm -rf /etc/cmonha-ui/{cluster.conf,certificate.pem,stats.passwords}
	done
}

with_2_3_4() {
	quietly ssh_between_nodes
	quietly readme_install "$PACKAGE"
	make_leader cc2
	example 'CMON HA with ClusterControl 2.3.4'
	said '^verify: OK'
	! node_exec cc2 grep -q :10001 /usr/share/ccmgr/ccmgr.yaml || wrong "ccmgr.yaml was edited"
	shows cc2
	make_leader cc3
	shows cc3
}

offered() {
	local version
	for version in 1 1_1 1_2 1_3; do
		! node_exec client env OPENSSL_CONF=/dev/null openssl s_client -connect "$LAB_VIP:443" "-tls$version" -cipher ALL:@SECLEVEL=0 \
			</dev/null >/dev/null 2>&1 || echo $version
	done | xargs
}
offers() { [ "$(offered)" = "$1" ]; }

tls_versions() {
	offers '1_2 1_3' || wrong "the versions of TLS are: $(offered)"
	node_exec cc1 sed -i "/^\[ui\]/a $(manual_block 7 'Restrict the TLS versions' 1)" /etc/cmonha-ui/cluster.conf
	exits 0 cc1 cmonha-ui apply --cluster
	wait_until 5 offers 1_3 || wrong "the versions of TLS are: $(offered)"
	shows cc3
}

with_certificate_of_site() {
	local new_key=(openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90)
	start_again
	node_exec cc1 sh -ec "umask 077; mkdir /etc/ssl/cc; cd /etc/ssl/cc
		${new_key[*]} -subj /CN=authority -keyout /run/authority.key -out authority.pem
		${new_key[*]} -subj /CN=cc.example.com -addext subjectAltName=DNS:cc.example.com -addext basicConstraints=CA:FALSE \
			-CA authority.pem -CAkey /run/authority.key -keyout privkey.pem | cat - authority.pem >fullchain.pem" 2>/dev/null
	example "ClusterControl 2.4 with the site's certificate"
	said '^verify: OK'
	node_exec cc1 cat /etc/ssl/cc/authority.pem >"$LAB_RUN/authority.pem"
	move_address
	shows cc3 https://cc.example.com --resolve "cc.example.com:443:$LAB_VIP" --no-insecure --cacert "$LAB_RUN/authority.pem"
}

# The network drops all packets for the virtual IP, and a HAProxy on the client is the load balancer.
in_a_cloud() {
	local node balancer
	start_again
	printf '%s\n' 'listen balancer' 'timeout connect 1s' 'timeout client 1m' 'timeout server 1m' "bind $LAB_NET.10:443" \
		'balance source' >"$LAB_RUN/balancer.cfg"
	for node in "${NODES[@]}"; do
		node_exec "$node" nft "table netdev cloud { chain wall { type filter hook ingress device eth1 priority 0; ip daddr $LAB_VIP drop; }; }"
		echo "server $node $(node_address "$node"):81 check inter 200ms" >>"$LAB_RUN/balancer.cfg"
	done
	example 'A cloud, behind a load balancer'
	said 'gets no page through the virtual IP'
	node_exec client haproxy -D -p "$LAB_RUN/balancer.pid" -f "$LAB_RUN/balancer.cfg" >/dev/null 2>&1 {LAB_LOCK_FD}<&-
	balancer=https://$LAB_NET.10
	shows cc3 "$balancer"
	for node in "${NODES[@]}"; do
		node_exec "$node" systemctl stop cmonha-ui-haproxy
		wait_until 10 is_logged_in "$balancer" || wrong "the user has lost the login with the HAProxy of $node"
		node_exec "$node" systemctl start cmonha-ui-haproxy
	done
	kill "$(cat "$LAB_RUN/balancer.pid")"
}
is_logged_in() { [ "$(data_from "$1")" = cc3 ]; }

t_run "the example for 2.3.4 serves the leader's web UI" with_2_3_4
t_run "TLS 1.2 and 1.3 are offered, and after the manual's command only 1.3" tls_versions
ui_is_old || t_run "the example with the site's certificate is trusted, also on the next node" with_certificate_of_site
ui_is_old || t_run "the example for a cloud serves through the load balancer" in_a_cloud
