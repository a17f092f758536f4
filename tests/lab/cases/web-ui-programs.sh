# shellcheck shell=bash
# Programs reach the leader: by the leader port, by rpc_address and by a /tcp forward. See web-ui.sh.
# LAB_S9S and LAB_EXPORTER name your own builds of s9s and cmon_exporter, which then meet ten changes of the leader.
# shellcheck source=common.sh
. "$LAB_DIR/cases/common.sh"

RPC=$LAB_VIP:9501

ping_at() { node_exec client curl -sk -m "${2:-5}" "https://$1/v2/controller" -d '{"operation":"ping"}'; }
answers_as_leader() { [ "$(ping_at "$RPC" | jq -r .controller_status)" = CmonControllerLeader ]; }
reaches_leader() { wait_until 5 answers_as_leader || wrong "$RPC answers: $(ping_at "$RPC")"; }

off_by_default() {
	serves_s9s cc1 127.0.0.1:10001
	! prints ':10004 ' "$(holder)" ss -Hltn || wrong "HAProxy listens for programs"
}

address_leads_to_the_leader() {
	local node
	with_keys 'rpc_address = yes'
	for node in cc3 cc1 cc2; do
		make_leader "$node"
		reaches_leader
	done
	serves_s9s client "$RPC"
	move_address
	reaches_leader
	[ -z "$(ping_at "$(node_address "$(holder)"):10004")" ] || wrong "a node's own address answers too"
	all_well
}

verified_with_only_tcp_forwards() {
	with_keys 'rpc_address = yes' 'forward = 81:443/tcp'
	reaches_leader
	node_exec "$(other "$(holder)")" cmonha-ui verify >"$LAB_RUN/verify" 2>&1 || true
	grep -qF "API clients reach a controller at $RPC" "$LAB_RUN/verify" || wrong "$(cat "$LAB_RUN/verify")"
}

serves_the_certificate() {
	make_certificate
	with_keys 'rpc_address = yes' "$CERTIFICATE"
	node_exec cc1 openssl x509 -in /etc/cmonha-ui/certificate.pem >"$LAB_RUN/authority.pem"
	wait_until 5 node_exec client curl -sf -m 5 --cacert "$LAB_RUN/authority.pem" "https://$RPC/v2/controller" -d '{"operation":"ping"}' ||
		wrong "$RPC has another certificate"
	serves_s9s client "$RPC"
}

loopback_is_not_published() {
	local active addresses
	active=$(holder)
	addresses=$(node_exec "$active" sed -n 's/^RPC_BIND_ADDRESSES=//p' /etc/default/cmon)
	binds "$active" 127.0.0.1 none
	make_leader "$active"
	shows "$active" "$(site_of "$active")"
	[[ $(ping_at "$RPC" 3) != *controller_status* ]] || wrong "the controller of $active is published"
	binds "$active" "$addresses" none
	make_leader cc2
	reaches_leader
}

# cc1 has no controller as far as the file says, and the web UIs do not follow.
without_follow() {
	local node
	cluster_file | sed -e 's/^forward = .*/rpc_address = yes/' -e '/^\[node cc1\]/a roles = proxy' >"$LAB_RUN/cluster.conf"
	apply_at_once "$LAB_RUN/cluster.conf" >/dev/null 2>&1
	for node in cc2 cc3; do node_exec "$node" systemctl stop cmonha-ui-keepalived; done
	wait_until 5 prints "$LAB_VIP/" cc1 ip address
	node_exec cc2 systemctl stop cmon-proxy
	make_leader cc3 && make_leader cc2
	reaches_leader
	node_exec cc2 systemctl start cmon-proxy
	for node in cc2 cc3; do node_exec "$node" systemctl start cmonha-ui-keepalived; done
}

service_is_at() { [ "$(node_exec client curl -s -m 3 "http://$LAB_VIP:8082/node.txt")" = "$1" ]; }
tcp_forward() {
	local node
	for node in "${NODES[@]}"; do
		node_exec "$node" systemd-run -q --unit service python3 -m http.server -d /var/www/html/clustercontrol-mcc 8081
	done
	with_keys 'forward = 81:443, 8082:8081/tcp'
	for node in cc3 cc2; do
		make_leader "$node"
		wait_until 5 service_is_at "$node" || wrong "the forward does not lead to $node"
	done
	with_keys
	for node in "${NODES[@]}"; do node_exec "$node" systemctl stop service; done
	all_well
}

s9s() { node_exec client env HOME="$LAB_RUN" timeout "${S9S_SECONDS:-20}" "$LAB_S9S" "$@" --controller="https://$RPC" --cmon-user=dba --password=secret; }
s9s_is_served() { s9s cluster --list --print-json | grep -q "\"answered_by\": \"$1\""; }
exporter_is_up() { node_exec client curl -s -m 20 http://127.0.0.1:9954/metrics | grep -q '^cmon_up.* 1$'; }

real_clients() {
	local change node
	[ -n "${LAB_S9S:-}" ] && [ -n "${LAB_EXPORTER:-}" ] || cannot "LAB_S9S and LAB_EXPORTER name no programs of the vendor"
	with_keys 'rpc_address = yes'
	node_exec client ip link set lo up
	CMON_ENDPOINT=https://$RPC CMON_USERNAME=dba CMON_PASSWORD=secret \
		nsenter --net="/run/netns/${LAB_NS}client" "$LAB_EXPORTER" -web.listen-address 127.0.0.1:9954 2>/dev/null &
	# shellcheck disable=SC2064 # of now
	trap "kill $!" EXIT
	wait_until 5 exporter_is_up || wrong "cmon_exporter does not reach the leader"
	for change in $(seq 10); do
		node=${NODES[change % 3]}
		[ "$node" != "$(leader)" ] || node=$(other "$node")
		make_leader "$node"
		reaches_leader
		s9s_is_served "$node" || wrong "change $change: s9s does not reach $node"
		exporter_is_up || wrong "change $change: cmon_exporter does not reach $node"
	done
	S9S_SECONDS=3 s9s event --list --batch --output-file="$LAB_RUN/events" >/dev/null </dev/null || true
	grep -q leader "$LAB_RUN/events" || wrong "s9s gets no events"
	make_leader cc2
	with_keys
}

t_run "s9s and its event stream pass the leader port; rpc_address is off by default" off_by_default
t_run "rpc_address leads to the leader, on the virtual IP alone" address_leads_to_the_leader
t_run "verify tries it at port 9501 even if every forward has /tcp" verified_with_only_tcp_forwards
t_run "it serves the certificate" serves_the_certificate
t_run "a controller on loopback is not published" loopback_is_not_published
t_run "it works without follow, on a proxy without a controller, and without the leader's web UI" without_follow
t_run "a /tcp forward leads to the leader although all web UIs serve" tcp_forward
t_run "the vendor's s9s and cmon_exporter across ten changes of the leader" real_clients
