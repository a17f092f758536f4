# shellcheck shell=bash
# What else the host does goes on beside the package, and does not undo its care.
# shellcheck source=common.sh
. "$LAB_DIR/cases/common.sh"

has_ipv6_vips() { [ "$(node_exec "$1" ip -6 -o address show -tentative | grep -c 'fd00:c::20[01]/')" = 2 ]; }

own_source_address() {
	local node to
	sed 's#^vip = .*#&, fd00:c::200/64, fd00:c::201#' "$LAB_RUN/cluster.conf" >"$LAB_RUN/ipv6.conf"
	apply_everywhere "$LAB_RUN/ipv6.conf"
	probe until role=leader --limit 30 --url 'https://[fd00:c::200]/' >/dev/null || wrong "nobody at the IPv6 address"
	node=$(holder)
	wait_until 20 has_ipv6_vips "$node" || wrong "$node lacks an IPv6 address"
	for to in fd00:c::10 fd00:c::202; do node_exec "$node" ip -6 route get "$to"; done >"$LAB_RUN/sources"
	apply_everywhere "$LAB_RUN/cluster.conf"
	[ "$(grep -c "src fd00:c::10${node#cc} " "$LAB_RUN/sources")" = 2 ] || wrong "$node connects so: $(cat "$LAB_RUN/sources")"
}

check_by_name() {
	node_exec cc1 sh -c 'printf "vrrp_script c {\nscript \"killall -0 haproxy\"\n}\n" >/etc/keepalived/keepalived.conf'
	node_exec cc1 cmonha-ui apply >"$LAB_RUN/said" 2>&1
	node_exec cc1 rm /etc/keepalived/keepalived.conf
	grep -q '^/etc/keepalived/keepalived.conf:2: warning: .*systemctl is-active' "$LAB_RUN/said" || wrong "$(cat "$LAB_RUN/said")"
}

short_default_timeout() {
	local limit file=/run/systemd/system.conf.d/short.conf
	node_exec cc1 sh -c "mkdir -p ${file%/*} && printf '[Manager]\nDefaultTimeoutStartSec=45s\n' >$file && systemctl daemon-reload"
	limit=$(node_exec cc1 systemctl show -p TimeoutStartUSec --value cmonha-ui-keepalived.service)
	node_exec cc1 sh -c "rm $file && systemctl daemon-reload"
	[ "$limit" = '1min 30s' ] || wrong "the wait of 60 s for the address is ended after $limit"
}

main_pids() { node_exec "$1" systemctl show -p MainPID cmonha-ui-haproxy.service cmonha-ui-keepalived.service; }

needrestart_spares() {
	local node before
	node=$(holder)
	"$LAB" fetch needrestart
	LAB_PACKAGE=needrestart "$LAB" install "$node"
	before=$(main_pids "$node")
	# shellcheck disable=SC2016 # for the inner shell
	node_exec "$node" sh -ec 'for file in /usr/sbin/haproxy /usr/sbin/keepalived; do cp -p $file $file.new; mv $file.new $file; done'
	node_exec "$node" needrestart -l -r a >"$LAB_RUN/said" 2>&1
	grep -q cmonha-ui-keepalived "$LAB_RUN/said" || wrong "needrestart has not noticed it: $(cat "$LAB_RUN/said")"
	[ "$(main_pids "$node")" = "$before" ] || wrong "they were restarted: $(cat "$LAB_RUN/said")"
	node_exec "$node" apt-get purge -y -q --autoremove needrestart >/dev/null
	node_exec "$node" systemctl restart cmonha-ui.target
	serves "$node"
}

# /var is new, as after an update of an image, which keeps /etc alone.
var_is_new() {
	node_exec cc3 rm -r /var/lib/cmonha-ui
	"$LAB" shutdown cc3
	"$LAB" boot cc3
	make_leader cc3
	probe_proxy cc3 until node=cc3 role=leader --limit 30 >/dev/null || wrong "cc3 does not serve"
	serves cc3
}

t_run "IPv6 virtual IPs are not the source of the host's own connections" own_source_address
t_run "apply warns of a check by process name in the host's own keepalived" check_by_name
t_run "keepalived can wait for its address where systemd's default is 45 s" short_default_timeout
t_run "needrestart leaves HAProxy and keepalived of the active node alone" needrestart_spares
t_run "a node serves after a boot without /var/lib/cmonha-ui" var_is_new
