# shellcheck shell=bash
# Root's helper units do their jobs within their sandboxes, also with an administrator's paths and templates. See web-ui.sh.
# Node cc3 imitates a systemd that makes /run read-only in those sandboxes.
# shellcheck source=common.sh
. "$LAB_DIR/cases/common.sh"

PEM=/home/admin/ui.pem
GENERATIONS=/etc/cmonha-ui/generations

runs() { node_exec "$1" systemctl start "$2" || wrong "$2 fails: $("$LAB" logs "$1" -q -u "$2" | tail -n 10)"; }
# The first start may only join an inspection that the watcher has begun before the test's change.
inspects() { runs "$1" cmonha-ui-inspect.service && runs "$1" cmonha-ui-inspect.service; }

# A bug in systemd leaves /run writable under ProtectSystem=strict if the unit also has one of the settings below. Versions 259.12,
# 262.3 and 263 have the fix. With those settings off, an older systemd behaves as these versions do.
IMITATION=/etc/systemd/system/cmonha-ui-.service.d/read-only-run.conf
may_write_run() { node_exec cc3 sh -c "nsenter --mount --target \$(systemctl show -p MainPID --value $1) test -w /run"; }
starts_with_read_only_run() {
	local unit
	printf '%s\n' '[Service]' MountAPIVFS=no ProtectControlGroups=no ProtectKernelTunables=no ProtectProc=default ProcSubset=all |
		node_exec cc3 install -D -m 0644 /dev/stdin $IMITATION
	node_exec cc3 bash -ec 'systemctl daemon-reload; systemctl restart cmonha-ui-{leader,haproxy,watch,keepalived,history}'
	wait_until 20 status_has cc3 '.vrrp.state == "backup" and .problems == []' || wrong "cc3 is no standby: $(plugin)"
	for unit in cmonha-ui-{leader,haproxy,watch,keepalived,history}; do
		! may_write_run "$unit" || wrong "$unit can write to /run"
	done
	all_well
}

nothing_needed_a_writable_run() {
	! node_journal cc3 | grep -i 'read-only file system' || wrong "a unit has tried to write outside its directories"
	node_exec cc3 sh -ec "rm -r ${IMITATION%/*}; systemctl daemon-reload"
}

# The state is as after a restore of ccmgr.yaml alone.
follow_edits_the_file() {
	local before
	before=$(node_exec cc3 stat -c '%U:%G %a' "$YAML")
	node_exec cc3 sh -ec "echo $(node_address cc3) controller >>/etc/hosts; rm /var/lib/cmonha-ui/web-ui-controller
		sed -i s/127.0.0.1:10001/controller:9501/ $YAML"
	runs cc3 cmonha-ui-follow.service
	node_exec cc3 grep -q 127.0.0.1:10001 "$YAML" || wrong "the file is not changed"
	node_exec cc3 grep -q controller:9501 /var/lib/cmonha-ui/web-ui-controller || wrong "the former URL is not noted"
	[ "$(node_exec cc3 stat -c '%U:%G %a' "$YAML")" = "$before" ] || wrong "its owner or mode has changed"
	# The files that share this lab expect the usual URL after a removal.
	node_exec cc3 sed -i s/controller:9501/127.0.0.1:9501/ /var/lib/cmonha-ui/web-ui-controller
	all_well
}

has_old_worker() { [ "$(node_exec "$1" pgrep -cf '^/usr/sbin/haproxy .*leader.cfg')" -gt 2 ]; }
watcher_ends_an_old_stream() {
	local before stream
	before=$(leader)
	printf 'POST /v2/subscribe_events HTTP/1.0\r\nContent-Length: 2\r\n\r\n{}' |
		node_exec cc3 timeout 60 openssl s_client -quiet -connect 127.0.0.1:10001 >"$LAB_RUN/events" 2>/dev/null &
	stream=$!
	wait_until 10 grep -qs leader "$LAB_RUN/events" || wrong "there are no events"
	node_exec cc3 systemctl reload cmonha-ui-leader
	wait_until 10 has_old_worker cc3 || wrong "the stream has not outlasted the reload"
	make_leader "$(other "$before")"
	wait "$stream" || [ $? != 124 ] || wrong "the stream stays at the former leader"
	wait_until 5 unit_logged cc3 cmonha-ui-watch.service 'closing connections from before' || wrong "the watcher has not ended it"
	make_leader "$before"
	all_well
}

issue() { node_exec "$1" sh -ec "cmonha-ui certificate --force --output $PEM >/dev/null; chown nobody $PEM"; }
is_served() {
	[ "$(node_exec "$1" sh -c 'openssl s_client -connect 127.0.0.1:81 </dev/null 2>/dev/null | openssl x509')" = \
		"$(node_exec "$1" openssl x509 -in "${2:-$PEM}")" ]
}

# The vendor's package gives every file in that directory to its account, also root's links.
inspect_reads_the_web_ui_certificate() {
	local crt=/usr/share/ccmgr/server.crt key=/usr/share/ccmgr/server.key
	node_exec cc3 sh -ec "mv $crt $key /root; cmonha-ui certificate --output /root/site.pem >/dev/null; ln -s /root/site.pem $crt; ln -s /root/site.pem $key"
	inspects cc3
	wait_until 10 is_served cc3 $crt || wrong "the web UI's new certificate is not served"
	node_exec cc3 chown -h s9s_cc $crt $key
	inspects cc3
	wait_until 10 status_has cc3 'any(.notes[]; .text | test("server.crt.*does not follow"))' || wrong "the link is not named"
	node_exec cc3 sh -ec "rm $crt $key /root/site.pem; mv /root/server.crt /root/server.key ${crt%/*}"
}

inspect_loads_a_renewal() {
	node_exec cc3 install -d -m 0700 -o nobody "${PEM%/*}"
	issue cc3
	node_exec cc3 sh -ec "sed -i '/^follow/a certificate = $PEM' /etc/cmonha-ui/cluster.conf; cmonha-ui apply" >/dev/null 2>&1
	issue cc3
	inspects cc3
	wait_until 10 is_served cc3 || wrong "the renewed certificate is not served"
}

inspect_kills_a_hung_check() {
	local pid
	pid=$(node_exec cc3 pgrep -ox cmonhachk)
	node_exec cc3 kill -STOP "$pid"
	inspects cc3
	wait_until 10 node_exec cc3 test ! -e "/proc/$pid" || wrong "the check still hangs"
	wait_until 10 check_says cc3 503 || wrong "the check does not answer again"
}

# keepalived switches to a script's user to test the script, and only tests a file that changes.
spoil_files() { node_exec cc3 sh -ec 'cd /etc/cmonha-ui; echo "# old" | tee -a haproxy.cfg >>keepalived.conf'; }
files_are_new() { ! node_exec cc3 grep -q '^# old' /etc/cmonha-ui/{haproxy.cfg,keepalived.conf} || wrong "the files were not generated again"; }

refresh_follows_links_and_templates() {
	node_exec cc3 sh -ec 'cd /etc/cmonha-ui; mkdir -p templates
		sed "/state BACKUP/a notify_master /usr/bin/true nobody" /usr/share/cmonha-ui/templates/keepalived.conf >templates/keepalived.conf
		cmonha-ui apply; grep -v cmonhachk /etc/services >/root/services; ln -sf /root/services /etc/services' >/dev/null 2>&1
	spoil_files
	runs cc3 cmonha-ui-refresh.service
	files_are_new
	node_exec cc3 grep -q cmonhachk /root/services || wrong "the file behind the link is not written"
	node_exec cc3 sh -ec 'rm /etc/services; mv /root/services /etc/services'
}

xinetd_hands_over() {
	spoil_files
	node_exec cc3 systemctl restart xinetd.service
	socket_serves cc3 || wrong "the socket has not taken over: $("$LAB" logs cc3 -q -u cmonha-ui-xinetd.service | tail -n 10)"
	files_are_new
	back_to_xinetd cc3 2>/dev/null
}

# The link is what an apply leaves that is interrupted after its switch. It takes a boot: on a running node the unit yields to
# the inspection that follows an apply.
recovery_switches_back() {
	local number
	number=$(node_exec cc3 readlink $GENERATIONS/current)
	node_exec cc3 sh -ec "printf '[check]\nserver = systemd\n' >>/etc/cmonha-ui/cluster.conf; cmonha-ui apply
		ln -s $number $GENERATIONS/previous" >/dev/null 2>&1
	"$LAB" shutdown cc3
	"$LAB" boot cc3
	wait_until 10 unit_logged cc3 cmonha-ui-recovery.service 'rolled back an interrupted run' || wrong "it does not say that it has rolled back"
	[ "$(node_exec cc3 readlink $GENERATIONS/current)" = "$number" ] || wrong "the former generation is not in force"
	node_exec cc3 test -e /etc/xinetd.d/cmonhachk -a ! -e /etc/systemd/system/cmonha-ui-check.socket || wrong "its files are not back"
	wait_until 20 prints "shows the leader's data" cc3 cmonha-ui status || wrong "its check does not answer, or it does not serve"
	! socket_serves cc3 || wrong "the socket of the abandoned generation has the check's port"
}

setup_makes_the_first_apply() {
	node_exec cc3 sh -ec 'cmonha-ui remove; rm -r /etc/cmonha-ui/templates /home/admin; touch /var/lib/cmonha-ui/setup-pending' >/dev/null 2>&1
	sed "s|^vip = .*|vip = $LAB_NET.10/24|" "$LAB_RUN/cluster.conf" | node_exec cc3 sh -c 'cat >/etc/cmonha-ui/cluster.conf'
	runs cc3 cmonha-ui-setup.service
	wait_until 10 unit_logged cc3 cmonha-ui-setup.service 'is used by another machine' || wrong "it does not see who has the virtual IP"
	node_exec cc3 systemctl stop cmonha-ui-setup.service
	"$LAB" copy "$LAB_RUN/cluster.conf" cc3:/etc/cmonha-ui/cluster.conf
	runs cc3 cmonha-ui-setup.service
	wait_until 20 unit_logged cc3 cmonha-ui-setup.service 'applied for node cc3' || wrong "$("$LAB" logs cc3 -q -u cmonha-ui-setup.service | tail -n 10)"
	node_exec cc3 grep -q 127.0.0.1:10001 "$YAML" || wrong "the web UI does not follow the leader"
	serves cc3
	all_well
}

t_run "the services start while /run is read-only in their sandboxes" starts_with_read_only_run
t_run "follow points another account's file at the leader port, after looking up a name" follow_edits_the_file
t_run "the watcher ends a stream that a reload of the leader port has left at a former leader" watcher_ends_an_old_stream
t_run "inspect loads the web UI's certificate, and names a link that it does not follow" inspect_reads_the_web_ui_certificate
t_run "inspect loads a certificate that was renewed in another account's home" inspect_loads_a_renewal
t_run "inspect kills a check that hangs" inspect_kills_a_hung_check
t_run "refresh tests an own template's script, and writes behind a link into /root" refresh_follows_links_and_templates
t_run "the guard of xinetd does the same apply" xinetd_hands_over
t_run "recovery undoes an apply, with its files outside /etc/cmonha-ui" recovery_switches_back
t_run "setup refuses a virtual IP that is taken, and applies the corrected file" setup_makes_the_first_apply
t_run "no unit has needed a writable /run" nothing_needed_a_writable_run
