# shellcheck shell=bash
# Templates of the administrator that were copied from version 0.1.0, each with a typical edit: they serve as they did.
# shellcheck source=common.sh
. "$LAB_DIR/cases/common.sh"

RELEASED=$LAB_DIR/../../build/released/0.1.0
# These templates end no TLS.
export PROBE_URL=http://$LAB_VIP:81/

# own_template NODE NAME [SED-SCRIPT]
own_template() {
	sed "${3:-}" "$RELEASED/$2" >"$LAB_RUN/template"
	"$LAB" copy "$LAB_RUN/template" "$1:/etc/cmonha-ui/templates/$2"
}

copy_templates() {
	local node
	[ -d "$RELEASED" ] || cannot "there are no templates of version 0.1.0: make build/released"
	for node in "${NODES[@]}"; do
		own_template "$node" haproxy.cfg 's/^	errorfile .*/&\n	option forwardfor/'
		own_template "$node" haproxy.state
		# A busy machine needs more than a second for the script of 0.1.0.
		own_template "$node" keepalived.conf 's/^	timeout 1$/	timeout 10/'
		own_template "$node" xinetd 's/\(server_args .*\)$/\1 --source auto/'
		own_template "$node" no-leader.http 's/No ClusterControl leader right now/Call 555-0100/'
	done
	apply_at_once "$LAB_RUN/cluster.conf"
	for node in "${NODES[@]}"; do serves "$node"; done
	page_of_leader || wrong "the leader is not shown"
}

status_names_them() {
	local name
	node_exec cc1 cmonha-ui status >"$LAB_RUN/status" || wrong "exit status $?: $(cat "$LAB_RUN/status")"
	grep -qx 'status: OK (with warnings)' "$LAB_RUN/status" || wrong "$(cat "$LAB_RUN/status")"
	! grep -F "://$LAB_VIP/" "$LAB_RUN/status" || wrong "status names a URL at which this template does not listen"
	! node_exec cc1 cmonha-ui verify 2>&1 | grep -F "://$LAB_VIP/" || wrong "verify tries a URL at which this template does not listen"
	for name in haproxy.cfg keepalived.conf xinetd; do
		grep -q "^note: /etc/cmonha-ui/templates/$name: lacks settings of the packaged template" "$LAB_RUN/status" ||
			wrong "$name: $(cat "$LAB_RUN/status")"
	done
}

# This keepalived.conf reports no transitions, so the watchers must not act on the states from before it.
new_holder_stays() {
	local from to
	from=$(holder)
	node_exec "$from" systemctl restart cmonha-ui-keepalived
	wait_until 10 holder_is_not "$from" || wrong "the virtual IP has not left $from"
	to=$(holder)
	sleep 6
	! "$LAB" logs "$to" -q -b --since -8s -u cmonha-ui-watch.service | grep 'restart keepalived' || wrong "$to has restarted keepalived"
	[ "$(holder)" = "$to" ] || wrong "$to has lost the virtual IP"
	status_has "$from" '.vrrp.state == "unknown"' || wrong "$from reports a VRRP state that it cannot know"
}

last_try_met_leader() { tail -n 1 "$LAB_RUN/history" | grep -q 'role=leader'; }
# The polling client may need longer to start than HAProxy needs to restart, and would then miss all of it.
between_pages_of_leader() {
	wait_until 5 last_try_met_leader || wrong "the leader is not shown at first"
	"$@"
	wait_until 5 last_try_met_leader || wrong "the leader is not shown afterwards"
}

# no_follower_by NODE COMMAND...: HAProxy of that node never sends a request to a follower, or to a web server that does not
# answer.
no_follower_by() {
	rm -f "$LAB_RUN/history"
	polled "--url http://$(node_address "$1"):81/" between_pages_of_leader "${@:2}"
	! grep -qE 'role=follower|status=502' "$LAB_RUN/history" || wrong "$(grep -E 'role=follower|status=502' "$LAB_RUN/history" | head -n 3)"
}

# The first server of the file must not be the leader, or a HAProxy that takes all for up would be right.
restarted() {
	node_exec "$1" systemctl restart cmonha-ui-haproxy
	probe until --url "http://$(node_address "$1"):81/" role=leader >/dev/null || wrong "the leader is not shown after a start"
}
no_follower_after_a_start() {
	make_leader cc3
	probe during node=cc3 --url "http://$(node_address cc2):81/" -- true >/dev/null || wrong "HAProxy of cc2 does not keep to cc3"
	for _ in 1 2 3 4 5; do no_follower_by cc2 restarted cc2; done
}

reloaded() {
	node_exec "$1" systemctl reload cmonha-ui-haproxy
	probe until --url "http://$(node_address "$1"):81/" role=leader >/dev/null || wrong "the leader is not shown after a reload"
}
no_follower_after_a_reload() {
	for _ in 1 2 3; do no_follower_by cc2 reloaded cc2; done
}

new_leader_is_shown() {
	make_leader cc2
	page cc2 || wrong "cc2 is not shown"
}

# pause_keepalived NODE: stops keepalived for 0.3 s, or a little more on a busy machine; prints how long, in ms. One of the
# scripts that it starts may have ended meanwhile.
pause_keepalived() {
	# shellcheck disable=SC2016 # for the inner shell
	node_exec "$1" chrt --rr 20 bash -c 'pids=$(cat "/sys/fs/cgroup$1/cgroup.procs")
		kill -STOP $pids 2>/dev/null
		begin=${EPOCHREALTIME/[.,]/}
		sleep 0.3
		kill -CONT $pids 2>/dev/null
		echo $(((${EPOCHREALTIME/[.,]/} - begin) / 1000))' bash "$(node_exec "$1" systemctl show -p ControlGroup --value cmonha-ui-keepalived.service)"
}

elections() {
	local node
	for node in "${NODES[@]}"; do "$LAB" logs "$node" -q -b -u cmonha-ui-keepalived.service | grep -c 'Entering MASTER' || true; done | xargs
}

# The pauses are the test's, not the machine's.
without_delay() {
	# shellcheck disable=SC2016 # for the inner shell
	node_exec "$1" sh -c 'for pid in $(cat "/sys/fs/cgroup$0/cgroup.procs"); do chrt --rr --pid 10 "$pid" 2>/dev/null || true; done' \
		"$(node_exec "$1" systemctl show -p ControlGroup --value cmonha-ui-keepalived.service)"
}

# A pause that became longer all the same proves nothing, so the test goes on until ten have counted.
pause_moves_nothing() {
	local before count=0 node took tries=0
	for node in "${NODES[@]}"; do without_delay "$node"; done
	wait_until 5 one_holder
	while [ "$count" -lt 10 ]; do
		tries=$((tries + 1))
		[ "$tries" -le 200 ] || wrong "this machine is too busy for pauses of 0.3 s"
		before=$(elections)
		took=$(pause_keepalived "$(holder)")
		sleep 0.5
		[ "$took" -le 380 ] || { wait_until 10 one_holder; continue; }
		[ "$(elections)" = "$before" ] || wrong "a pause of $took ms moves the virtual IP"
		count=$((count + 1))
	done
}

# Browsers are shown the administrator's page, while no controller says that it is the leader.
own_page_is_shown() {
	local leads
	leads=$(leader)
	sim "$leads" fault http500 >/dev/null
	wait_until 15 user_reads 'Call 555-0100' || wrong "users read: $(node_exec client curl -skL -m 3 "http://$LAB_VIP:81/" | head -n 20)"
	sim "$leads" fault none >/dev/null
	page_of_leader || wrong "the leader is not shown again"
}
user_reads() { node_exec client curl -skL -m 3 "http://$LAB_VIP:81/" | grep -q "$1"; }

# With the packaged template: a service that speaks first, of a user whom nobody named, greets through the virtual IP at once.
GREETER='import socket
server = socket.create_server(("", 13306))
while True:
    client, _ = server.accept()
    client.sendall(b"5.5.5-GREETING\n")
    client.recv(1)
    client.close()'
any_service_is_passed_through() {
	local node
	for node in "${NODES[@]}"; do
		node_exec "$node" sh -c 'rm /etc/cmonha-ui/templates/*'
		node_exec "$node" systemd-run --quiet --unit=greeter --uid=nobody python3 -c "$GREETER"
	done
	sed 's|^forward = .*|forward = 81:80, 3306:13306/tcp|' "$LAB_RUN/cluster.conf" >"$LAB_RUN/greeter.conf"
	apply_at_once "$LAB_RUN/greeter.conf"
	for node in "${NODES[@]}"; do serves "$node"; done
	wait_until 10 greets || wrong "no greeting at the virtual IP"
	# The leader's node goes on to be believed: the check says nothing to the service, and waits for nothing from it.
	! node_exec "$(leader)" journalctl -q -b -u greeter.service | grep -q Traceback || wrong "the service was disturbed"
	page_of_leader || wrong "the leader is not shown"
	for node in "${NODES[@]}"; do node_exec "$node" systemctl stop greeter.service; done
	apply_at_once "$LAB_RUN/cluster.conf"
}
greets() { [ "$(node_exec client timeout 1 bash -c "read -r line <>/dev/tcp/$LAB_VIP/3306 && echo \"\$line\"")" = 5.5.5-GREETING ]; }

t_run "templates copied from 0.1.0: applied, and the leader is shown" copy_templates
t_run "status is OK, and warns that they are old" status_names_them
t_run "a node that takes the virtual IP over keeps it" new_holder_stays
t_run "no follower is shown after five starts of HAProxy" no_follower_after_a_start
t_run "nor after three reloads" no_follower_after_a_reload
t_run "a new leader is shown" new_leader_is_shown
t_run "ten pauses of keepalived, 0.3 s each, move nothing" pause_moves_nothing
t_run "browsers are shown the administrator's page without a leader" own_page_is_shown
t_run "/tcp passes a service through that speaks first" any_service_is_passed_through
