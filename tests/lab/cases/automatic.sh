# shellcheck shell=bash
# What a node does by itself: it applies no draft, starts nothing that was stopped, and never runs the files of a peer.
# shellcheck source=common.sh
. "$LAB_DIR/cases/common.sh"

draft_and_xinetd_restart() {
	node_exec cc2 sh -ec 'cd /etc/cmonha-ui; mkdir -p templates; { cat /usr/share/cmonha-ui/templates/haproxy.cfg; echo "{{typo}}"; } >templates/haproxy.cfg'
	node_exec cc2 systemctl restart xinetd.service
	socket_serves cc2 || wrong "the draft has kept systemd's socket from taking over"
	wait_until 5 unit_logged cc2 cmonha-ui-xinetd.service 'generating the files again, because xinetd is stopping' || wrong "the reason is not logged"
	node_exec cc2 rm /etc/cmonha-ui/templates/haproxy.cfg
	back_to_xinetd cc2
	serves cc2
}

# The stop comes at each stage of a run that has all services to reload.
stop_during_a_refresh() {
	local node delay
	node=$(other "$(holder)")
	for delay in 0.05 0.15 0.25 0.4 0.6 0.9; do
		# shellcheck disable=SC2016 # for the node's shell
		node_exec "$node" sh -ec 'for file in haproxy.cfg keepalived.conf watch.conf; do echo "# old" >>"/etc/cmonha-ui/$file"; done
			systemctl reset-failed cmonha-ui-refresh.service 2>/dev/null || true
			systemctl start cmonha-ui-refresh.service &
			sleep "$1"
			systemctl stop cmonha-ui.target cmonha-ui-haproxy cmonha-ui-keepalived cmonha-ui-watch
			wait $!' stop "$delay" || wrong "after $delay s the stop was cancelled, or the refresh failed"
		! node_exec "$node" systemctl is-active -q cmonha-ui-{haproxy,keepalived,watch} || wrong "a stop after $delay s was undone"
		! node_exec "$node" grep -q '^# old' /etc/cmonha-ui/haproxy.cfg || wrong "a stop after $delay s has caused a rollback"
		node_exec "$node" systemctl start cmonha-ui.target
		serves "$node"
	done
}

has_own_files() { node_exec "$1" grep -q "unicast_src_ip $(node_address "$1")" /run/keepalived-cmonha-ui/loaded.conf; }

copied_directory() {
	node_exec cc1 tar -C /etc -c cmonha-ui | node_exec cc2 tar -C /etc -x
	wait_until 2 prints 'were made for node cc1' cc2 cmonha-ui status --cluster || wrong "status does not report it"
	"$LAB" shutdown cc2
	"$LAB" boot cc2
	serves cc2
	has_own_files cc2 || wrong "keepalived has the file of cc1"
	wait_until 5 unit_logged cc2 cmonha-ui-refresh.service 'because the files were made for another node' || wrong "the reason is not logged"
}

copied_file() {
	node_exec cc1 cat /etc/cmonha-ui/keepalived.conf | node_exec cc3 sh -c 'cat >/etc/cmonha-ui/keepalived.conf'
	! node_exec cc3 systemctl reload cmonha-ui-keepalived.service 2>/dev/null || wrong "the reload was not refused"
	has_own_files cc3 || wrong "keepalived has loaded the file of cc1"
	# The refused reload has queued a refresh. This waits for it, because the next test overwrites the node's files.
	node_exec cc3 systemctl start cmonha-ui-refresh.service
	serves cc3
}

# cc3 looks as if it had been made from a snapshot of cc1.
cloned_disk() {
	node_exec cc3 systemctl stop cmonha-ui.target cmonha-ui-{haproxy,keepalived,watch}
	node_exec cc1 tar -C / -c etc/cmonha-ui var/lib/cmonha-ui | node_exec cc3 tar -C / -x
	! node_exec cc3 systemctl start cmonha-ui-haproxy.service 2>/dev/null || wrong "HAProxy was started"
	# The message comes from the hook and not from the journal, whose rate limit the cases before have used up.
	node_exits 75 cc3 cmonha-ui hook haproxy-starting
	said 'made for node cc1, but this host has the address of node cc3'
	node_exits 1 cc3 cmonha-ui status
	said 'cmonha-ui apply'
	# An apply that fails goes back to the peer's files, and must not start them either.
	node_exec cc3 systemctl mask -q --runtime cmonha-ui-keepalived.service
	! node_exec cc3 cmonha-ui apply >/dev/null 2>&1 || wrong "the apply has succeeded without keepalived"
	! prints 'cmonha-ui cc1' cc3 python3 -c 'import socket; s = socket.socket(socket.AF_UNIX)
s.connect("/run/cmonha-ui/haproxy.sock"); s.send(b"show info\n"); print(s.makefile().read())' || wrong "HAProxy runs as cc1"
	node_exec cc3 systemctl unmask -q --runtime cmonha-ui-keepalived.service
	node_exec cc3 cmonha-ui apply >/dev/null
	node_exec cc3 systemctl start cmonha-ui.target
	serves cc3
}

leader_haproxy_is_upgraded() {
	local pid
	node_exec cc2 sh -ec 'sed -i "/^forward/a follow = yes" /etc/cmonha-ui/cluster.conf; cmonha-ui apply' >/dev/null 2>&1
	pid=$(node_exec cc2 systemctl show -p MainPID --value cmonha-ui-leader.service)
	node_exec cc2 apt-get install -y -q --reinstall haproxy >/dev/null 2>&1
	node_exec cc2 test "/proc/$pid/exe" -ef /usr/sbin/haproxy || wrong "it runs the deleted program"
}

leader_port_is_taken() {
	node_exec cc2 systemd-run -q --unit squatter --uid nobody python3 -m http.server --bind 127.0.0.1 10005
	wait_until 3 prints 10005 cc2 ss -Hltn || wrong "nothing listens"
	node_exec cc2 sed -i '/^follow/a leader_port = 10005' /etc/cmonha-ui/cluster.conf
	node_exits 78 cc2 cmonha-ui apply
	said 'leader_port: port 10005 is in use by python3'
	node_exits 69 cc2 cmonha-ui apply --force
	node_exec cc2 systemctl stop squatter
	"$LAB" copy "$LAB_RUN/cluster.conf" cc2:/etc/cmonha-ui/cluster.conf
	node_exec cc2 cmonha-ui apply >/dev/null
	serves cc2
}

t_run "xinetd restarts beside a broken draft of a template: the socket takes over" draft_and_xinetd_restart
t_run "a stop during an automatic apply is neither cancelled nor undone" stop_during_a_refresh
t_run "/etc/cmonha-ui of a peer, and a reboot: the node makes its own files again" copied_directory
t_run "keepalived.conf of a peer, and a reload: it is not loaded" copied_file
t_run "the disk of a peer: its files are not started" cloned_disk
t_run "an upgrade of HAProxy reaches the leader port too" leader_haproxy_is_upgraded
t_run "another program has the new leader port: apply refuses, or rolls back" leader_port_is_taken
