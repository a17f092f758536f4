# shellcheck shell=bash
# A site that is unlike the usual lab. Its network is a /16, users come through an nginx, and the nodes' firewall drops packets of
# unknown connections. One host is banned by a route, another has no route at all, and both keep trying.
# LAB_UI_RELEASE=2.3.4 chooses that release of the web UI.
# Needs: nodes with the dependencies
# shellcheck source=playing.sh
. "$LAB_DIR/cases/playing.sh"
# shellcheck source=readme-steps.sh
. "$LAB_DIR/cases/readme-steps.sh"

export LAB_NET_LENGTH=16
SITE=https://$LAB_NET.10:8443
BANNED=10.9.0.99 UNROUTABLE=10.8.0.99
PLAYBOOK=playbooks/patch.yml
PATCHING='cmonha_ui_patch_packages=haproxy cmonha_ui_patch_reboot=no cmonha_ui_patch_settle=2'

# in_client COMMAND...: it runs in the background until the lab is taken down. A child that outlives it for a moment must not
# hold the lab's lock, which the next test needs at once.
in_client() { node_exec client setsid -f "$@" </dev/null >>"$LAB_RUN/client.log" 2>&1 {LAB_LOCK_FD}<&-; }

# renumber HOST OLD NEW: changes the prefix length of its network.
renumber() {
	local address=$LAB_NET.10
	[ "$1" = client ] || address=$(node_address "$1")
	node_exec "$1" sh -ec "echo 1 >/proc/sys/net/ipv4/conf/eth1/promote_secondaries
		ip address add $address/$3 dev eth1; ip address del $address/$2 dev eth1"
}

# The rule that resets such connections is the manual's, as it stands.
protect() {
	local rule
	rule=$(example_in conf/man/cmonha-ui-network.7.md '' 'iptables -I')
	node_exec "$1" sh -ec "ip route add ${BANNED%.*}.0/24 via $LAB_NET.10
		iptables -A INPUT -m conntrack --ctstate INVALID -j DROP
		iptables -A INPUT -p tcp ! --syn -m conntrack --ctstate NEW -j DROP
		${rule/YOUR_NETWORK/$LAB_NET.0/16}"
}

prepare_site() {
	local host
	have nginx || wrong "nginx is not installed: tests/setup lab"
	for host in "${NODES[@]}" client; do renumber "$host" 24 16; done
	nodes_have_ssh
	"$LAB" fetch iptables
	LAB_PACKAGE=iptables "$LAB" install --parallel "${NODES[@]}"
	on_all protect
	for host in $BANNED $UNROUTABLE; do node_exec client ip address add "$host/32" dev eth1; done
	openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=front -keyout - >"$LAB_RUN/front.pem" 2>/dev/null
	in_client env TMPDIR="$LAB_RUN" "$LAB_DIR/../hosts/front" nginx "$LAB_RUN/front.pem" "${SITE#*//}" "https://$LAB_VIP:443"
}

installation() {
	quietly readme_install "$PACKAGE"
	make_leader cc2
	quietly readme_set_up cc1
	said '^verify: OK'
	! ui_is_old || said '^note: follow has no effect on cc1, cc2, cc3 .*older than 2.4\)'
	shows cc2
	all_well
}

knock_as() { node_exec client curl -sk -m 2 -o /dev/null --interface "$1" "https://$LAB_VIP/"; }
is_disturbed() { holder_is_not "$1" || ! node_exec cc1 cmonha-ui status --cluster --json | jq -e '.service.served and .problems == []'; }

# A handover would come after 10 s.
strangers() {
	local host active
	active=$(holder)
	knock_as $BANNED || wrong "the host gets no page before its ban"
	wait_until 5 not is_disturbed "$active" || wrong "users are not known to be served: $(plugin)"
	node_exec "$active" ip route add unreachable $BANNED
	for host in $BANNED $UNROUTABLE; do
		in_client sh -c "for _ in \$(seq 600); do curl -sk -m 2 -o /dev/null --interface $host https://$LAB_VIP/; sleep 1; done"
	done
	! within 18 is_disturbed "$active" || wrong "the virtual IP is on $(holder), and was on $active: $(plugin)"
	! knock_as $BANNED || wrong "the banned host gets in"
	on_all node_exec ip route replace blackhole $BANNED
}
not() { ! "$@"; }

jobs_named() { on_all node_events | grep -c "\"$1\"" || true; }

# The read of a browser leaves nginx a kept connection.
job() {
	local title=job$RANDOM$RANDOM
	data_from "$SITE" -A Mozilla/5.0 >/dev/null
	browser -f -m 60 --retry 2 -d "{\"operation\":\"createJobInstance\",\"title\":\"$title\"}" "$SITE/single/v2/jobs" >/dev/null ||
		wrong "curl gets no answer"
	[ "$(jobs_named "$title")" = 1 ] || wrong "the controller has $(jobs_named "$title") jobs"
}

# Without the manual's rule nginx would wait on its kept connection for a minute, and never try a new one.
drain() {
	data_from "$SITE" -A Mozilla/5.0 >/dev/null
	move_address
	browser -f -m 20 -o /dev/null "$SITE/node.txt" || wrong "a connection from before the drain hangs"
	shows cc2
	job
}

has_no_subnet() { prints " $LAB_VIP/32 " "$(holder)" ip -o address show dev eth1; }
uses_own_address() {
	wait_until 5 has_no_subnet || wrong "the virtual IP does not get /32: $(node_exec "$(holder)" ip -o address show dev eth1)"
	! node_exec "$(holder)" ip route | grep "src $LAB_VIP" || wrong "the virtual IP is the source of the holder's connections"
}

wrong_length() {
	node_exec cc1 sed -i 's,^vip = .*,&/24,' /etc/cmonha-ui/cluster.conf
	node_exits 0 cc1 cmonha-ui apply --cluster
	said 'that length is ignored'
	uses_own_address
	on_all renumber 16 15
	uses_own_address
	shows cc2
}

failover() {
	local lost
	lost=$(holder)
	make_leader "$lost"
	"$LAB" power-off "$lost" >/dev/null
	shows "$(settled_leader)" "$SITE" -m 5
	job
	"$LAB" boot "$lost"
	protect "$lost"
	all_well
}

stopped_web_uis() { on_all node_exec sh -c 'systemctl -q is-active cmon-proxy || hostname' | xargs; }

bad_update() {
	make_leader cc1
	on_all node_exec sh -c 'echo "APT::Update::Post-Invoke { \"systemctl stop cmon-proxy\"; };" >/etc/apt/apt.conf.d/fault'
	not_played 'has not recovered.*cc3: users cannot be forwarded' "$PATCHING cmonha_ui_patch_timeout=8"
	[ "$(stopped_web_uis)" = cc3 ] || wrong "the update has stopped the web UIs of $(stopped_web_uis)"
	shows cc1
	node_exits 1 cc2 cmonha-ui verify
	said '^warning: cc3: users cannot be forwarded to this node'
	node_exits 0 cc1 cmonha-ui apply --cluster
	on_all node_exec rm /etc/apt/apt.conf.d/fault
	node_exec cc3 systemctl start cmon-proxy
}

good_update() {
	played --extra-vars "$PATCHING"
	all_well
	shows cc1
}

t_run "the site has its network, its proxy and its firewalls" prepare_site
t_run "the README's commands: a user gets the leader's data through the proxy" installation
t_run "a banned host and one without a route move nothing, and users are known to be served" strangers
t_run "a job from curl is answered, and carried out once" job
t_run "after a drain the proxy's kept connection is reset, and the user goes on" drain
t_run "a wrong prefix length is not used, also when the network changes" wrong_length
! ui_is_old || t_run "with release 2.3.4 a change of leader costs one login" first_login_after_a_move
t_run "the node that leads and has the virtual IP loses power, and the user goes on" failover
t_run "the playbook stops at the first node whose update stops the web UI" bad_update
t_run "it patches all nodes once that is repaired" good_update
