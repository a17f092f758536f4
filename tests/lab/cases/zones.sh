# shellcheck shell=bash
# The manual's example for a cloud: each node has a subnet of its own, and the client is their router and their load balancer.
# It is sourced by cases and is none itself.
# shellcheck source=readme-steps.sh
. "$LAB_DIR/cases/readme-steps.sh"
# shellcheck source=manual-steps.sh
. "$LAB_DIR/cases/manual-steps.sh"

CLOUD='A cloud, behind a load balancer'
SITE=https://$LAB_NET.10

node_address() { echo "10.0.${1#cc}.10${1#cc}"; }

# As at Google Cloud, cc3 has a /32 address. The unit lets the address outlast a reboot.
move_to_zone() {
	local gateway=10.0.${1#cc}.1 length=24
	[ "$1" != cc3 ] || length=32
	node_exec client ip address add "$gateway/24" dev eth1
	node_exec "$1" sh -c 'cat >/etc/systemd/system/zone.service' <<-END
		[Unit]
		DefaultDependencies=no
		Before=sysinit.target
		[Service]
		Type=oneshot
		ExecStart=ip -4 address flush dev eth1
		ExecStart=ip address add $(node_address "$1")/$length dev eth1
		ExecStart=ip route replace default via $gateway dev eth1 onlink
		[Install]
		WantedBy=sysinit.target
	END
	node_exec "$1" sh -ec 'sed -i "s/10[.]0[.]0[.]10\([123]\)/10.0.\1.10\1/g" /etc/hosts /etc/default/cmon /etc/systemd/system/cmon.service
		systemctl -q enable --now zone; systemctl restart cmon'
}

# route [RULES]: the router counts and drops VRRP, and follows these further rules.
route() {
	node_exec client nft "add table ip zones; delete table ip zones
		table ip zones { chain across { type filter hook forward priority 0; ip protocol vrrp counter drop; $* }; }"
}

# check_of NODE [SCHEME [OPTION...]]: prints the status that the load balancer gets.
check_of() { node_exec client curl -sk -m 5 -o /dev/null -w '%{http_code}\n' "${@:3}" "${2:-http}://$(node_address "$1"):81/cmonha-ui/ready" || true; }
checks() { for node in "${NODES[@]}"; do check_of "$node" "$@"; done | xargs; }
checks_are() { [ "$(checks "${@:2}")" = "$1" ]; }
# balancer_uses NODE...: it takes exactly these for healthy.
balancer_uses() {
	[ "$(curl -s -m 5 --unix-socket "$LAB_RUN/balancer.sock" 'http://balancer/;csv' | awk -F, '$2 ~ /^cc/ && $18 ~ /^UP/ { print $2 }' | xargs)" = "$*" ]
}

set_up_cloud() {
	quietly ssh_between_nodes
	quietly readme_install "$PACKAGE"
	node_exec client sh -c 'ip link set lo up; cd /proc/sys/net/ipv4; echo 1 >ip_forward; echo 0 | tee conf/*/send_redirects' >/dev/null
	quietly "$LAB" partition 'cc1|cc2|cc3'
	route
	quietly on_all move_to_zone
	make_leader cc2
	manual_block 7 "$CLOUD" 1 | node_exec cc1 sh -c 'cat >/etc/cmonha-ui/cluster.conf'
	manual_run cc1 "$CLOUD" 2
	said '^verified: .*cc1, cc2, cc3 take users' 'https://cc.example.com/' '^verify: OK'
	manual_block 7 "$CLOUD" 3 >"$LAB_RUN/balancer.cfg"
	printf '%s\n' 'frontend states' 'mode http' 'timeout client 5s' "bind $LAB_RUN/balancer.sock" 'stats uri /' >>"$LAB_RUN/balancer.cfg"
	# The lab ends all processes of the client.
	node_exec client haproxy -D -f "$LAB_RUN/balancer.cfg" >"$LAB_RUN/balancer.log" 2>&1 {LAB_LOCK_FD}<&- || wrong "$(cat "$LAB_RUN/balancer.log")"
	shows cc2
}
