# shellcheck shell=bash
# A cluster file with the virtual IP and the nodes alone; and the virtual IP as people type it, without a port.
# shellcheck source=common.sh
. "$LAB_DIR/cases/common.sh"

# shows_leader URL: the client gets the UI of the leader's node there.
shows_leader() { probe until "node=$(leader)" role=leader --limit 15 --url "$1" >/dev/null || wrong "$1 does not show $(leader)"; }

has_rules() { node_exec "$1" nft list table inet cmonha_ui; }
has_no_rules() { ! has_rules "$1"; }
# A further command adds this rule, after the others.
has_added_rules() { [ "$(has_rules "$1" | grep -c 'fib daddr')" = 1 ]; }

# restart_controller NODE SED-SCRIPT: the script edits the options of the simulated controller, which serves the page.
restart_controller() {
	node_exec "$1" sed -i "/^ExecStart=/$2" /etc/systemd/system/cmon.service
	node_exec "$1" sh -ec 'systemctl daemon-reload; systemctl restart cmon.service'
	wait_until 10 node_sim "$1" status
}

# The default forward needs a web UI with TLS.
two_settings() {
	local url
	on_all restart_controller 's/$/ --ui-tls-port 443/'
	make_leader cc1
	cluster_file | grep -v '^forward\|^\[ui\]' >"$LAB_RUN/minimal.conf"
	! grep -q forward "$LAB_RUN/minimal.conf" || wrong "$(cat "$LAB_RUN/minimal.conf")"
	apply_at_once "$LAB_RUN/minimal.conf"
	wait_until 5 one_holder
	for url in http{,s}"://$LAB_VIP"/; do shows_leader "$url"; done
	for url in http{,s}://{"$LAB_VIP","$(node_address cc2)"}:81/; do
		wait_until 5 prints "^https://$LAB_VIP/\$" client curl -sk -m 3 -o /dev/null -w '%{redirect_url}' "$url" || wrong "$url does not lead to port 443"
	done
	make_leader "$(other "$(leader)")"
	shows_leader "https://$LAB_VIP/"
}

# Flushes the rules, as nftables.service does at its start and reload.
flushed() {
	local from
	from=$(holder)
	node_exec "$from" nft flush ruleset
	wait_until 3 has_added_rules "$from" || wrong "the rules did not all come back: $(has_rules "$from" 2>&1)"
	shows_leader "https://$LAB_VIP/"
}

# With the manual's line the table is part of the reload's own transaction, so it needs no repair.
included() {
	local from
	from=$(holder)
	node_exec "$from" sh -ec 'cp /etc/nftables.conf /run; systemctl start nftables'
	wait_until 3 has_added_rules "$from" || wrong "the rules did not all come back: $(has_rules "$from" 2>&1)"
	include_line | node_exec "$from" sh -c 'cat >>/etc/nftables.conf'
	node_exec "$from" sh -ec 'systemctl stop cmonha-ui-flushed.socket cmonha-ui-flushed.service; systemctl reload nftables'
	has_rules "$from" >/dev/null || wrong "the reload has left the table out"
	shows_leader "https://$LAB_VIP/"
	node_exec "$from" sh -ec 'systemctl start cmonha-ui-flushed.socket; systemctl reload nftables'
	wait_until 5 has_added_rules "$from" || wrong "the added rules did not come back: $(has_rules "$from" 2>&1)"
	node_exec "$from" sh -ec 'cp /run/nftables.conf /etc; systemctl stop nftables'
	wait_until 3 has_added_rules "$from" || wrong "the rules did not all come back: $(has_rules "$from" 2>&1)"
}

# The administrator's own rules stay.
stopped() {
	local from
	from=$(holder)
	node_exec "$from" nft add table inet mine
	node_exec "$from" systemctl stop cmonha-ui.target
	wait_until 3 has_no_rules "$from" || wrong "the rules are still there"
	node_exec "$from" nft list table inet mine >/dev/null || wrong "the administrator's table is gone"
	node_exec "$from" systemctl start cmonha-ui.target
	wait_until 5 has_rules "$from" || wrong "the rules did not come back"
	node_exec "$from" nft delete table inet mine
}

# With a certificate for the virtual IP, the client verifies it, each node serves the same one, and a page is shown while there
# is no leader.
own_certificate() {
	local node pem=/etc/cmonha-ui/ui.pem
	openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 90 -subj /CN=clustercontrol \
		-addext "subjectAltName=IP:$LAB_VIP" -keyout "$LAB_RUN/ui.key" -out "$LAB_RUN/ui.crt" 2>"$LAB_RUN/said" || wrong "$(cat "$LAB_RUN/said")"
	cat "$LAB_RUN/ui.crt" "$LAB_RUN/ui.key" >"$LAB_RUN/ui.pem"
	cluster_file | sed "s|^forward = .*|&\ncertificate = $pem|" >"$LAB_RUN/certificate.conf"
	for node in "${NODES[@]}"; do
		"$LAB" copy "$LAB_RUN/ui.pem" "$node:$pem"
		node_exec "$node" chmod 600 "$pem"
	done
	apply_at_once "$LAB_RUN/certificate.conf"
	wait_until 5 is_secure "https://$LAB_VIP/" || wrong "https://$LAB_VIP/: $(secure "https://$LAB_VIP/")"
	secure "http://$LAB_VIP/" | tr -d '\r' | grep -qix "location: https://$LAB_VIP/" || wrong "http://$LAB_VIP/: $(secure "http://$LAB_VIP/")"
	node_exec cc1 cmonha-ui status >"$LAB_RUN/said" || wrong "$(cat "$LAB_RUN/said")"
	said "^  certificate valid until "
	! grep -v "^  certificate valid until " "$LAB_RUN/said" | grep -q certificate || wrong "$(cat "$LAB_RUN/said")"
}

# After the web UI's Strict-Transport-Security a browser asks by HTTPS; API clients keep using HTTP.
page_with_certificate() {
	local password url
	password=$(node_exec "$(holder)" sed -n 's/^stats[[:space:]]*//p' /etc/cmonha-ui/stats.passwords)
	for url in http{s,}"://stats:$password@$LAB_VIP:9600/"{,haproxy,\;csv}; do
		wait_until 5 is_secure "$url" || wrong "$url: $(secure "$url")"
	done
	secure "https://$LAB_VIP:9600/" | grep -q '^HTTP/.* 401' || wrong "no password is asked for"
}
is_secure() { secure "$1" | grep -q "^HTTP/.* 200"; }
secure() { node_exec client curl -sS -m 3 --cacert "$LAB_RUN/ui.crt" -D - -o /dev/null "$1" 2>&1; }

is_secure_as_other() {
	node_exec client curl -s -m 3 -o /dev/null --cacert "$LAB_RUN/ui.crt" --resolve "other:81:$(node_address cc1)" https://other:81/
}

another_certificate() {
	quietly env -C "$LAB_RUN" "$LAB_DIR/issue-certificate" ui '9 days' other
	cat "$LAB_RUN/ui.crt" "$LAB_RUN/ui.key" >"$LAB_RUN/ui.pem"
	"$LAB" copy "$LAB_RUN/ui.pem" cc1:/etc/cmonha-ui/ui.pem
	node_exec cc1 cmonha-ui apply >"$LAB_RUN/said" 2>&1 || wrong "$(cat "$LAB_RUN/said")"
	wait_until 5 is_secure_as_other || wrong "the certificate is not loaded"
	! node_exec cc1 cmonha-ui status >"$LAB_RUN/said" || wrong "the end is no problem: $(cat "$LAB_RUN/said")"
	grep -q 'the served certificate expires on' "$LAB_RUN/said" || wrong "$(cat "$LAB_RUN/said")"
	node_exec cc1 cmonha-ui status --cluster >"$LAB_RUN/said" || true
	grep -q '^note: cc2 shows users another certificate than cc1' "$LAB_RUN/said" || wrong "$(cat "$LAB_RUN/said")"
}

no_inspection_is_due() {
	node_exec cc1 sh -c 'systemctl start cmonha-ui-inspect.service; cd /run/cmonha-ui && test -e inspection.json -a ! -e inspection-due'
}

# The sandboxes of HAProxy and of the watcher hide that directory, and an ordinary user cannot read it. So the watcher asks for
# an inspection when it starts, and then at the interval that unit/check_inspection_timer.c holds.
certificate_in_home() {
	sed 's|^certificate = .*|certificate = /root/ui.pem|' "$LAB_RUN/certificate.conf" >"$LAB_RUN/home.conf"
	"$LAB" copy "$LAB_RUN/home.conf" cc1:/etc/cmonha-ui/cluster.conf
	node_exec cc1 sh -ec 'cmonha-ui certificate other && cmonha-ui apply' >"$LAB_RUN/said" 2>&1 || wrong "$(cat "$LAB_RUN/said")"
	for loader in 'restart cmonha-ui-watch' 'reload cmonha-ui-haproxy'; do
		wait_until 30 no_inspection_is_due || wrong "no inspection"
		node_exec cc1 sh -ec "cmonha-ui certificate --force other >/dev/null; systemctl $loader; cat /root/ui.pem" >"$LAB_RUN/ui.crt"
		wait_until "$([[ $loader = restart* ]] && echo 15 || echo 3)" is_secure_as_other || wrong "the renewal is not loaded ($loader)"
	done
	node_exec cc1 runuser -u nobody -- /usr/sbin/cmonha-ui status >"$LAB_RUN/said" || wrong "$(cat "$LAB_RUN/said")"
	! grep -q /root/ui.pem "$LAB_RUN/said" || wrong "$(cat "$LAB_RUN/said")"
}

as_before() {
	apply_at_once "$LAB_RUN/cluster.conf"
	on_all restart_controller 's/ --ui-tls-port 443$//'
	make_leader cc1
	page cc1
}

t_run "a file with the virtual IP and the nodes alone: the leader's UI, also without a port" two_settings
t_run "the firewall's rules are flushed: the address without a port works again" flushed
t_run "with the manual's line a reload of nftables keeps the table" included
t_run "a stop takes the rules for the address away, and no others" stopped
t_run "a certificate for the virtual IP: https everywhere, and plain HTTP is sent on to it" own_certificate
t_run "a certificate for the virtual IP: the cluster page has it too" page_with_certificate
t_run "a certificate that ends soon, and is another one on one node: status warns" another_certificate
t_run "a certificate in /root: a renewal is loaded by an inspection, or at once by a reload" certificate_in_home
t_run "the file as before" as_before
