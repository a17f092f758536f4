# shellcheck shell=bash
# Changes on living nodes.
# shellcheck source=common.sh
. "$LAB_DIR/cases/common.sh"

generated() {
	# Nodes like Enterprise Linux have no xinetd.
	node_exec "$1" sh -c 'stat -c "%n %i %Y %Z" /etc/cmonha-ui/*.* $(find /etc/xinetd.d -name cmonhachk 2>/dev/null) /etc/services /var/lib/cmonha-ui/* | grep -v /lock'
	node_exec "$1" systemctl show -p MainPID,ExecMainStartTimestampMonotonic cmonha-ui-haproxy cmonha-ui-keepalived xinetd
}

apply_twice() {
	local before
	before=$(generated cc1)
	node_exec cc1 cmonha-ui apply
	diff <(printf '%s\n' "$before") <(generated cc1) || wrong "a second apply changed something"
	node_exec cc1 cmonha-ui diff || wrong "diff sees a difference"
}

# A template that HAProxy refuses: told, and nothing of what works is touched.
bad_template() {
	local before
	before=$(generated cc1)
	node_exec cc1 sh -c 'mkdir -p /etc/cmonha-ui/templates && { cat /usr/share/cmonha-ui/templates/haproxy.cfg; echo nonsense; } >/etc/cmonha-ui/templates/haproxy.cfg'
	! node_exec cc1 cmonha-ui apply 2>"$LAB_RUN/apply.err" || wrong "apply accepts it"
	grep -q 'nonsense' "$LAB_RUN/apply.err" || wrong "the message does not name the fault: $(cat "$LAB_RUN/apply.err")"
	node_exec cc1 sh -c 'echo "{{nonsense}}" >/etc/cmonha-ui/templates/haproxy.cfg'
	! node_exec cc1 cmonha-ui apply 2>"$LAB_RUN/apply.err" || wrong "apply accepts it"
	grep -q 'haproxy.cfg:1: unknown variable "nonsense"' "$LAB_RUN/apply.err" || wrong "no template:line: $(cat "$LAB_RUN/apply.err")"
	node_exec cc1 rm -r /etc/cmonha-ui/templates/haproxy.cfg
	diff <(printf '%s\n' "$before") <(generated cc1) || wrong "something changed"
	page_of_leader
}

bad_file() {
	node_exec cc1 sh -c 'echo "vipp = 1" >>/etc/cmonha-ui/cluster.conf'
	local status=0
	node_exec cc1 cmonha-ui apply 2>"$LAB_RUN/apply.err" || status=$?
	[ "$status" = 78 ] || wrong "exit status $status"
	grep -qE '^/etc/cmonha-ui/cluster.conf:[0-9]+: \[node cc3\] vipp: unknown setting' "$LAB_RUN/apply.err" || wrong "$(cat "$LAB_RUN/apply.err")"
	node_exec cc1 systemctl restart "$(check_unit cc1)"
	wait_until 5 answers cc1 || wrong "the check does not work from what is in force"
	node_exec cc1 sed -i "\$d" /etc/cmonha-ui/cluster.conf
	back_to_xinetd cc1
	node_exec cc1 cmonha-ui diff
}
answers() { case $(check_answer "$1") in 200|503) reason_is "$1" leader || reason_is "$1" follower ;; *) return 1 ;; esac; }

# A changed interval is taken in by reload: a session goes on in the old process, and nobody meets a follower.
reload_ends_sessions_late() {
	local node stream history
	node=$(holder)
	nsenter --net="/run/netns/${LAB_NS}client" -- curl -sNk -m 60 "https://$LAB_VIP/stream" >"$LAB_RUN/stream" &
	stream=$!
	probe follow --all --seconds 6 >"$LAB_RUN/history" &
	history=$!
	wait_until 5 test -s "$LAB_RUN/stream"
	node_exec "$node" sh -c 'printf "\n[check]\ninterval = 300ms\n" >>/etc/cmonha-ui/cluster.conf && cmonha-ui apply'
	node_exec "$node" cat /etc/cmonha-ui/haproxy.cfg >"$LAB_RUN/haproxy.cfg"
	wait "$history"
	! process_is_gone "$stream" || wrong "the reload has ended the session"
	kill "$stream"
	wait_until 5 no_old_haproxy "$node" || wrong "the old process outlives its last session"
	"$LAB" copy "$LAB_RUN/cluster.conf" "$node:/etc/cmonha-ui/cluster.conf"
	node_exec "$node" cmonha-ui apply
	! grep -q 'role=follower' "$LAB_RUN/history" || wrong "a follower was shown"
	! grep -qv 'status=200' "$LAB_RUN/history" || wrong "not every try was answered: $(grep -v 'status=200' "$LAB_RUN/history" | head -n 3)"
	grep -q 'inter 300ms' "$LAB_RUN/haproxy.cfg" || wrong "the interval is not in the file"
}

# An old HAProxy process looks at nobody any more, yet a session that it has is cut like all others when the leader moves.
session_from_before_a_reload() {
	local node stream
	node=$(holder)
	node_exec client curl -sNk -m 60 "https://$LAB_VIP/stream" >"$LAB_RUN/stream" &
	stream=$!
	wait_until 5 test -s "$LAB_RUN/stream"
	node_exec "$node" systemctl reload cmonha-ui-haproxy.service
	wait_until 5 old_haproxy "$node" || wrong "the session did not outlive the reload"
	make_leader "$(other "$(leader)")"
	wait_until 3 process_is_gone "$stream" || wrong "the session to the former leader is still open"
	wait_until 3 no_old_haproxy "$node" || wrong "the old process is still there"
	page_of_leader 5 || wrong "the VIP does not show the leader"
}
old_haproxy() { [ "$(unit_pids "$1" cmonha-ui-haproxy.service | wc -l)" -gt 2 ]; }
no_old_haproxy() { [ "$(unit_pids "$1" cmonha-ui-haproxy.service | wc -l)" = 2 ]; }

# A browser opens connections before it needs them: one that the old HAProxy process has accepted is answered by it.
# On its standard input comes the word to ask.
ASK_LATER='import http.client, ssl, sys
connection = http.client.HTTPSConnection(sys.argv[1], context=ssl._create_unverified_context())
connection.connect()
print("connected", flush=True)
input()
connection.request("GET", "/")
print("status", connection.getresponse().status)'
connection_from_before_a_reload() {
	local node client
	node=$(holder)
	mkfifo "$LAB_RUN/ask"
	nsenter --net="/run/netns/${LAB_NS}client" -- timeout 20 python3 -c "$ASK_LATER" "$LAB_VIP" <"$LAB_RUN/ask" >"$LAB_RUN/answer" &
	client=$!
	exec 9>"$LAB_RUN/ask"
	wait_until 5 grep -q connected "$LAB_RUN/answer" || wrong "the VIP cannot be reached"
	node_exec "$node" systemctl reload cmonha-ui-haproxy.service
	wait_until 5 old_haproxy "$node" || wrong "the connection did not outlive the reload"
	echo ask >&9
	exec 9>&-
	wait "$client" || wrong "no answer"
	grep -q '^status 200' "$LAB_RUN/answer" || wrong "answered with $(sed -n 2p "$LAB_RUN/answer")"
}

# A HAProxy that starts knows nothing, and shows nobody before it does.
restart_shows_no_follower() {
	local node history
	node=$(other "$(holder)")
	probe_proxy "$node" follow --all --seconds 5 >"$LAB_RUN/history" &
	history=$!
	wait_until 4 test -s "$LAB_RUN/history"
	node_exec "$node" systemctl restart cmonha-ui-haproxy.service
	wait "$history"
	! grep -q 'role=follower' "$LAB_RUN/history" || wrong "a follower was shown"
	grep -q 'role=leader' "$LAB_RUN/history" || wrong "the leader was never shown"
}

# A new port for the check: nodes find each other meanwhile, then the old one closes; the line in /etc/services follows.
port_changes() {
	local node
	make_leader cc2
	page cc2
	for node in "${NODES[@]}"; do
		node_exec "$node" sh -c 'printf "\n[check]\nport = 9301\n" >>/etc/cmonha-ui/cluster.conf && cmonha-ui apply' || wrong "$node: apply failed"
		all_proxies_show cc2
	done
	nothing_is_kept
	all_proxies_show cc2
	node_exec cc1 ss -Htln 'sport = :9201' | grep -q . && wrong "9201 is still open"
	node_exec cc1 grep -q '^cmonhachk 9301/tcp' /etc/services || wrong "/etc/services has not followed"
	apply_at_once "$LAB_RUN/cluster.conf"
	nothing_is_kept
	page_of_leader
}
all_proxies_show() {
	local node
	for node in "${NODES[@]}"; do
		probe_proxy "$node" until "node=$1" --limit 30 >/dev/null || wrong "HAProxy of $node does not find $1"
	done
}

# What an apply leaves that loses its power after the switch; here with files that do not work.
# shellcheck disable=SC2016 # for the inner shell
SWITCHED='cd /etc/cmonha-ui/generations; n=$(readlink current); cp -a $n $((n + 1)); ln -s $n previous; ln -sfn $((n + 1)) current'
power_lost_in_apply() {
	node_exec cc2 sh -euc "$SWITCHED"'
		cp -p /etc/cmonha-ui/haproxy.cfg /run/good.cfg
		echo "# Made by cmonha-ui" >/etc/systemd/system/cmonha-ui-check.service
		head -n 9 /run/good.cfg >/etc/cmonha-ui/haproxy.cfg
		systemctl restart cmonha-ui-haproxy.service' || wrong "HAProxy does not start"
	node_exec cc2 sh -euc 'cmp /run/good.cfg /etc/cmonha-ui/haproxy.cfg && rm /run/good.cfg && test ! -e /etc/systemd/system/cmonha-ui-check.service &&
		test ! -e /etc/cmonha-ui/generations/previous' || wrong "it was not undone"
	wait_until 10 node_exec cc2 cmonha-ui status || wrong "not well afterwards"
}

# The same on a node that is a controller alone, where no HAProxy starts: at boot, before xinetd reads its file; and with a
# cluster file that cannot be parsed by then.
power_lost_on_a_controller() {
	node_exec cc2 sh -euc 'echo "roles = controller" >/tmp/roles
		sed -i "/^\[node cc2\]/r /tmp/roles" /etc/cmonha-ui/cluster.conf && rm /tmp/roles && cmonha-ui apply
		'"$SWITCHED"'
		sed -i "s/= 9201/= 9301/" /etc/xinetd.d/cmonhachk
		echo nonsense >/etc/cmonha-ui/cluster.conf' || wrong "not set up"
	"$LAB" shutdown cc2 >/dev/null
	"$LAB" boot cc2
	wait_until 20 answers cc2 || wrong "the check does not answer at its port"
	node_exec cc2 test ! -e /etc/cmonha-ui/generations/previous || wrong "it is not undone"
	node_exec cc2 ss -Htln 'sport = :9301' | grep -q . && wrong "xinetd has read the other file"
	"$LAB" copy "$LAB_RUN/cluster.conf" cc2:/etc/cmonha-ui/cluster.conf
	node_exec cc2 cmonha-ui apply
	wait_until 10 node_exec cc2 cmonha-ui status || wrong "not well afterwards"
}

reinstall() {
	node_exec cc2 env DEBIAN_FRONTEND=noninteractive apt-get install -y -q --reinstall cmonha-ui >/dev/null
	node_exec cc2 cmonha-ui status || wrong "not well afterwards"
	[ "$(node_exec cc2 grep -c '^cmonhachk' /etc/services)" = 1 ] || wrong "the line in /etc/services is there twice"
}

# Both want the same port, and xinetd lets go of it late: here a second late.
systemd_instead_of_xinetd() {
	node_exec cc2 sh -euc 'printf "\n[check]\nserver = systemd\n" >>/etc/cmonha-ui/cluster.conf
		systemctl kill --signal=STOP xinetd
		(sleep 1; systemctl kill --signal=CONT xinetd) &
		cmonha-ui apply' || wrong "apply failed"
	node_exec cc2 test ! -e /etc/xinetd.d/cmonhachk || wrong "xinetd's file is still there"
	wait_until 5 answers cc2 || wrong "no answer"
	node_exec cc2 systemctl is-active --quiet cmonha-ui-check.service || wrong "it is not systemd that answers"
	"$LAB" copy "$LAB_RUN/cluster.conf" cc2:/etc/cmonha-ui/cluster.conf
	node_exec cc2 cmonha-ui apply
	wait_until 5 answers cc2 || wrong "no answer after the way back"
	node_exec cc2 systemctl is-active --quiet cmonha-ui-check.socket && wrong "systemd still has the port"
	[ "$("$LAB" logs cc2 -q --since -30s | grep -ci 'address already in use')" = 0 ] || wrong "the port was not free"
}

# An administrator disables xinetd: it would be gone after the next boot, so the socket is used. Where the cluster file says
# xinetd, it is enabled, and disabled again when it is not needed any more.
xinetd_is_not_enabled() {
	local links
	node_exec cc2 systemctl disable xinetd.service >/dev/null 2>&1
	links=$(links_of cc2)
	node_exec cc2 cmonha-ui status | grep -q "changes to systemd's socket" || wrong "status does not say that xinetd is not enabled"
	node_exec cc2 cmonha-ui apply || wrong "apply failed without an enabled xinetd"
	node_exec cc2 test ! -e /etc/xinetd.d/cmonhachk || wrong "xinetd's file is still there"
	wait_until 5 answers cc2 || wrong "the socket does not answer"
	[ "$(links_of cc2)" = "$links" ] || wrong "xinetd was enabled for a check that it does not serve"
	node_exec cc2 sh -c 'printf "\n[check]\nserver = xinetd\n" >>/etc/cmonha-ui/cluster.conf && cmonha-ui apply' || wrong "apply failed with xinetd"
	node_exec cc2 systemctl is-enabled --quiet xinetd.service || wrong "xinetd is not enabled"
	wait_until 5 answers cc2 || wrong "xinetd does not answer"
	"$LAB" copy "$LAB_RUN/cluster.conf" cc2:/etc/cmonha-ui/cluster.conf
	node_exec cc2 sh -c 'echo "[check]" >>/etc/cmonha-ui/cluster.conf && echo "server = systemd" >>/etc/cmonha-ui/cluster.conf && cmonha-ui apply' ||
		wrong "apply failed with systemd"
	[ "$(links_of cc2)" = "$links" ] || wrong "xinetd is not disabled again: $(diff <(printf '%s\n' "$links") <(links_of cc2))"
	node_exec cc2 systemctl enable xinetd.service >/dev/null 2>&1
	"$LAB" copy "$LAB_RUN/cluster.conf" cc2:/etc/cmonha-ui/cluster.conf
	node_exec cc2 cmonha-ui apply
	wait_until 5 answers cc2 || wrong "no answer after the way back"
}
links_of() { node_exec "$1" sh -c 'find /etc/rc?.d /etc/systemd/system -name "*xinetd*" -printf "%p %l\n" | sort; ls /var/lib/cmonha-ui'; }

masked_unit() {
	local status=0
	node_exec cc2 systemctl mask cmonha-ui-keepalived.service >/dev/null 2>&1
	node_exec cc2 cmonha-ui apply 2>"$LAB_RUN/apply.err" || status=$?
	node_exec cc2 systemctl unmask cmonha-ui-keepalived.service >/dev/null 2>&1
	[ "$status" = 78 ] || wrong "exit status $status"
	grep -q 'cmonha-ui-keepalived.service is masked.*systemctl unmask cmonha-ui-keepalived.service' "$LAB_RUN/apply.err" || wrong "$(cat "$LAB_RUN/apply.err")"
	node_exec cc2 cmonha-ui apply
}

# A first apply that was interrupted is rolled back by HAProxy's unit, without waiting for xinetd, which here handles its
# reload a second later: the next apply waits for the port.
xinetd_releases_late() {
	node_exec cc2 cmonha-ui remove
	node_exec cc2 sh -euc 'printf "service cmonhachk\n{\n\ttype = UNLISTED\n\tport = 9201\n\tsocket_type = stream\n\tprotocol = tcp\n\twait = no\n\tuser = nobody\n\tserver = /bin/true\n}\n" >/etc/xinetd.d/cmonhachk
		systemctl reload xinetd'
	wait_until 5 node_exec cc2 sh -c 'ss -Htln "sport = :9201" | grep -q .' || wrong "xinetd does not listen"
	node_exec cc2 sh -euc 'rm /etc/xinetd.d/cmonhachk
		systemctl kill --signal=STOP xinetd
		systemctl reload --no-block xinetd
		(sleep 1; systemctl kill --signal=CONT xinetd) &
		cmonha-ui apply' || wrong "apply failed"
	wait_until 10 node_exec cc2 cmonha-ui status || wrong "not well afterwards"
}

# gaps NODE PORT...: prints during how many calls of systemctl in a row every port refused, until a second after the input has
# ended.
gaps() {
	local node=$1 address
	address=$(node_address "$1")
	shift
	node_exec "$node" python3 -c '
import select, socket, subprocess, sys, time
address, ports = sys.argv[1], [int(port) for port in sys.argv[2:]]
refused = longest = 0
end = None
while not end or time.monotonic() < end:
    for port in ports:
        try:
            socket.create_connection((address, port), 5).close()
        # Reset: accepted by a listener that was closed in this very moment.
        except (ConnectionRefusedError, ConnectionResetError):
            continue
        refused = 0
        break
    else:
        refused += 1
        longest = max(longest, refused)
    if refused:
        subprocess.run(["systemctl", "is-active", "--quiet", "cmonha-ui.target"])
    elif end:
        time.sleep(0.005)
    elif select.select([sys.stdin], [], [], 0.005)[0]:
        end = time.monotonic() + 1
print(longest)' "$address" "$@"
}

# without_gap NODE PORT... -- COMMAND...: the command leaves no time without a listener but that of two or three calls of
# systemctl, about 100 ms on an idle machine. So it is counted in such calls, which a busy one delays as well.
without_gap() {
	local node=$1 longest ports=()
	shift
	while [ "$1" != -- ]; do ports+=("$1"); shift; done
	shift
	# The braces hold the pipe until the command ends, and what it starts does not.
	{ node_exec "$node" "$@" >&2 || : >"$LAB_RUN/gap.failed"; } | gaps "$node" "${ports[@]}" >"$LAB_RUN/gap"
	[ ! -e "$LAB_RUN/gap.failed" ] || { rm "$LAB_RUN/gap.failed"; wrong "$*: failed"; }
	longest=$(cat "$LAB_RUN/gap")
	echo "calls of systemctl without a listener: $longest"
	[ "$longest" -le 8 ] || wrong "$*: no listener during $longest calls of systemctl"
}

check_pid() { node_exec "$1" sh -c "curl -s http://$(node_address "$1"):${2:-9201}/status" | sed -n 's/.*"pid": *\([0-9]*\).*/\1/p'; }

# The units of the check and its port change while it is queried all the time, in both modes.
check_units_change() {
	local before
	make_leader cc2
	node_exec cc2 sh -c 'printf "\n[check]\nserver = systemd\n" >>/etc/cmonha-ui/cluster.conf && cmonha-ui apply' || wrong "apply failed"
	before=$(check_pid cc2)
	node_exec cc2 sh -c 'mkdir -p /etc/cmonha-ui/templates && cd /etc/cmonha-ui/templates &&
		sed "s/^UMask=.*/UMask=0027/" /usr/share/cmonha-ui/templates/cmonha-ui-check.service >cmonha-ui-check.service'
	without_gap cc2 9201 -- cmonha-ui apply
	[ "$(check_pid cc2)" != "$before" ] || wrong "cmonhachk was not replaced"
	node_exec cc2 grep -q 'UMask=0027' /etc/systemd/system/cmonha-ui-check.service
	before=$(check_pid cc2)
	node_exec cc2 sh -c 'cd /etc/cmonha-ui/templates &&
		sed "s/^Backlog=.*/Backlog=512/" /usr/share/cmonha-ui/templates/cmonha-ui-check.socket >cmonha-ui-check.socket'
	without_gap cc2 9201 -- cmonha-ui apply
	[ "$(check_pid cc2)" != "$before" ] || wrong "cmonhachk was not replaced"
	# An own unit file that does not require the socket.
	node_exec cc2 sh -c 'cd /etc/cmonha-ui/templates && rm cmonha-ui-check.socket && sed -i "/^Requires=/d; /^After=/d" cmonha-ui-check.service'
	node_exec cc2 cmonha-ui apply || wrong "apply failed"
	node_exec cc2 rm -r /etc/cmonha-ui/templates
	without_gap cc2 9201 -- cmonha-ui apply
	without_gap cc2 9201 9301 -- sh -c 'sed -i "s/^server = systemd/server = systemd\nport = 9301/" /etc/cmonha-ui/cluster.conf && cmonha-ui apply'
	wait_until 10 node_exec cc2 cmonha-ui status || wrong "not well afterwards"
	"$LAB" copy "$LAB_RUN/cluster.conf" cc2:/etc/cmonha-ui/cluster.conf
	node_exec cc2 cmonha-ui apply
	before=$(check_pid cc2)
	node_exec cc2 sh -c 'mkdir -p /etc/cmonha-ui/templates && cd /etc/cmonha-ui/templates &&
		{ cat /usr/share/cmonha-ui/templates/xinetd; echo "# changed"; } >xinetd'
	without_gap cc2 9201 -- cmonha-ui apply
	[ "$(check_pid cc2)" != "$before" ] || wrong "cmonhachk was not replaced"
	node_exec cc2 rm -r /etc/cmonha-ui/templates
	without_gap cc2 9201 9301 -- sh -c 'printf "\n[check]\nport = 9301\n" >>/etc/cmonha-ui/cluster.conf && cmonha-ui apply'
	"$LAB" copy "$LAB_RUN/cluster.conf" cc2:/etc/cmonha-ui/cluster.conf
	without_gap cc2 9201 9301 -- cmonha-ui apply
	page_of_leader
}

port_is_open() { node_exec "$1" ss -Htln "sport = :$2" | grep -q .; }

# A port that HAProxy cannot bind: apply says so and rolls back.
port_in_use() {
	local listener status=0
	node_exec cc2 python3 -c '
import socket, time
listener = socket.create_server(("127.0.0.1", 8099))
time.sleep(60)' &
	listener=$!
	wait_until 5 port_is_open cc2 8099 || wrong "the other program does not listen"
	node_exec cc2 sh -c 'mkdir -p /etc/cmonha-ui/templates &&
		sed "s/^frontend cmonha_ui_stats_port/&\n\tbind 127.0.0.1:8099/" /usr/share/cmonha-ui/templates/haproxy.cfg >/etc/cmonha-ui/templates/haproxy.cfg'
	node_exec cc2 cmonha-ui apply 2>"$LAB_RUN/apply.err" || status=$?
	node_exec cc2 rm -r /etc/cmonha-ui/templates
	kill "$listener" 2>/dev/null || true
	[ "$status" = 69 ] || wrong "exit status $status: $(cat "$LAB_RUN/apply.err")"
	grep -q 'could not be loaded\|does not serve the new configuration' "$LAB_RUN/apply.err" || wrong "$(cat "$LAB_RUN/apply.err")"
	wait_until 10 node_exec cc2 cmonha-ui status || wrong "not well afterwards"
	node_exec cc2 cmonha-ui diff || wrong "not rolled back"
}

# An administrator's own haproxy.cfg without our description: a warning, no rollback.
own_haproxy_template() {
	node_exec cc2 sh -c 'mkdir -p /etc/cmonha-ui/templates &&
		sed "/^.description/d" /usr/share/cmonha-ui/templates/haproxy.cfg >/etc/cmonha-ui/templates/haproxy.cfg'
	node_exec cc2 cmonha-ui apply 2>"$LAB_RUN/apply.err" || wrong "apply failed: $(cat "$LAB_RUN/apply.err")"
	grep -q 'description cmonha-ui' "$LAB_RUN/apply.err" || wrong "no warning: $(cat "$LAB_RUN/apply.err")"
	node_exec cc2 rm -r /etc/cmonha-ui/templates
	node_exec cc2 cmonha-ui apply 2>"$LAB_RUN/apply.err" || wrong "apply failed: $(cat "$LAB_RUN/apply.err")"
	! grep -q 'description cmonha-ui' "$LAB_RUN/apply.err" || wrong "a warning: $(cat "$LAB_RUN/apply.err")"
}

# A hang-up while apply waits for the VIP: what was verified stays, also at the next start of HAProxy.
hang_up_after_verification() {
	node_exec cc2 sh -c 'printf "\n[check]\ninterval = 300ms\n" >>/etc/cmonha-ui/cluster.conf
		setsid cmonha-ui apply &
		apply=$!
		# Before that link exists nothing is changed, and a signal ends the run.
		while kill -0 $apply && [ ! -e /etc/cmonha-ui/generations/previous ]; do sleep 0.01; done
		# To this process alone: the hooks of the units that it reloads have the same name.
		kill -HUP $apply || exit 1
		while kill -HUP $apply 2>/dev/null; do sleep 0.05; done
		wait' || wrong "no signal was sent"
	node_exec cc2 test ! -e /etc/cmonha-ui/generations/previous || wrong "the change is not final"
	node_exec cc2 systemctl restart cmonha-ui-haproxy.service
	node_exec cc2 cmonha-ui diff || wrong "the change was undone"
	wait_until 10 node_exec cc2 cmonha-ui status || wrong "not well afterwards"
	"$LAB" copy "$LAB_RUN/cluster.conf" cc2:/etc/cmonha-ui/cluster.conf
	node_exec cc2 cmonha-ui apply
}

# /etc/services that cannot be replaced: a warning, and the package can still be removed.
services_file_is_locked() {
	make_leader cc2
	node_exec cc2 mount --bind /etc/services /etc/services
	node_exec cc2 sh -c 'printf "\n[check]\nport = 9301\n" >>/etc/cmonha-ui/cluster.conf && cmonha-ui apply' 2>"$LAB_RUN/apply.err" ||
		wrong "apply failed: $(cat "$LAB_RUN/apply.err")"
	grep -q 'services_line = no' "$LAB_RUN/apply.err" || wrong "no warning: $(cat "$LAB_RUN/apply.err")"
	wait_until 10 node_exec cc2 cmonha-ui status || wrong "not well afterwards"
	node_exec cc2 cmonha-ui remove || wrong "remove failed"
	node_exec cc2 test ! -e /etc/cmonha-ui/haproxy.cfg || wrong "not removed"
	node_exec cc2 umount /etc/services
	"$LAB" copy "$LAB_RUN/cluster.conf" cc2:/etc/cmonha-ui/cluster.conf
	node_exec cc2 cmonha-ui apply
	[ "$(node_exec cc2 grep -c '^cmonhachk' /etc/services)" = 1 ] || wrong "not exactly one line"
}

# ClusterControl 2.x sends browsers from port 80 to a node's own 443: told before anything is changed.
ui_that_redirects() {
	local before status=0
	node_sim cc1 ui redirect >/dev/null
	before=$(generated cc1)
	node_exec cc1 cmonha-ui check --live 2>"$LAB_RUN/apply.err" || status=$?
	node_exec cc1 cmonha-ui apply 2>>"$LAB_RUN/apply.err" && status=0
	node_sim cc1 ui up >/dev/null
	[ "$status" = 78 ] || wrong "exit status $status"
	[ "$(grep -c 'forward = 81:443' "$LAB_RUN/apply.err")" = 2 ] || wrong "$(cat "$LAB_RUN/apply.err")"
	diff <(printf '%s\n' "$before") <(generated cc1) || wrong "something changed"
}

# IPv4 carries the VRRP, the IPv6 address rides along.
second_vip_of_ipv6() {
	local node
	for node in "${NODES[@]}"; do
		node_exec "$node" sed -i "s#^vip = .*#vip = $LAB_VIP/24, fd00:c::200/64#" /etc/cmonha-ui/cluster.conf
		node_exec "$node" cmonha-ui apply || wrong "$node: apply failed"
	done
	probe until role=leader --limit 10 --url 'https://[fd00:c::200]/' >/dev/null || wrong "nobody at the IPv6 address"
	page_of_leader
	node=$(other "$(holder)")
	bindv6only "$node" 1
	both_families_answer "$node" || wrong "net.ipv6.bindv6only = 1: a family is not served: $(node_exec "$node" ss -Htln)"
	wait_until 10 node_exec "$node" cmonha-ui status || wrong "net.ipv6.bindv6only = 1: $(node_exec "$node" cmonha-ui status)"
	bindv6only "$node" 0
	apply_at_once "$LAB_RUN/cluster.conf"
	! probe until role=leader --limit 1 --url 'https://[fd00:c::200]/' >/dev/null 2>&1 || wrong "the address taken out of the file still answers"
	page_of_leader
}

# bindv6only NODE VALUE: what a socket of IPv6 is at first, for all that are made from now on.
bindv6only() {
	ip netns exec "$LAB_NS$1" sysctl -q "net.ipv6.bindv6only=$2"
	node_exec "$1" systemctl stop cmonha-ui-xinetd.service # or systemd's socket would take over
	node_exec "$1" systemctl restart "$(check_unit "$1")" cmonha-ui-haproxy.service
}
both_families_answer() {
	local port host
	for port in 81 9201; do
		for host in 127.0.0.1 '[::1]'; do
			wait_until 5 node_exec "$1" curl -s -m 2 -o /dev/null "http://$host:$port/" || return 1
		done
	done
}

# The second one comes while the first is going on, or has just ended.
reload_twice() {
	local i
	for i in 1 2; do node_exec "$1" systemctl reload cmonha-ui-haproxy.service; done
}
two_reloads() {
	local node
	page_of_leader
	for node in "${NODES[@]}"; do
		every_try reload_twice "$node"
		wait_until 10 node_exec "$node" cmonha-ui status || wrong "$(node_exec "$node" cmonha-ui status)"
	done
}

# The recipe's own check file was there first: kept, and given back.
migrated_file() {
	node_exec cc2 cmonha-ui remove
	node_exec cc2 sh -c 'printf "service cmonhachk\n{\n\tdisable = yes\n}\n" >/etc/xinetd.d/cmonhachk && chmod 0600 /etc/xinetd.d/cmonhachk'
	node_exec cc2 cmonha-ui apply
	node_exec cc2 grep -q 'Made by cmonha-ui' /etc/xinetd.d/cmonhachk || wrong "our file is not in place"
	node_exec cc2 cmonha-ui remove
	[ "$(node_exec cc2 stat -c %a /etc/xinetd.d/cmonhachk)" = 600 ] || wrong "the mode is not as before"
	node_exec cc2 grep -q 'disable = yes' /etc/xinetd.d/cmonhachk || wrong "the file is not as before"
	node_exec cc2 rm /etc/xinetd.d/cmonhachk
	node_exec cc2 cmonha-ui apply
}

rollback_serves() {
	local status=0
	node_exec cc2 sh -c 'sed -i "s/^forward = .*/&, 82:80/" /etc/cmonha-ui/cluster.conf && cmonha-ui apply'
	port_is_open cc2 82 || wrong "the edit is not in force"
	every_try node_exec cc2 cmonha-ui rollback
	wait_until 10 node_exec cc2 sh -c '! ss -Htln "sport = :82" | grep -q .' || wrong "the edit is still in force"
	node_exec cc2 cmonha-ui status >"$LAB_RUN/status" || status=$?
	[ "$status" = 1 ] && grep -q 'was rolled back' "$LAB_RUN/status" || wrong "exit status $status: $(cat "$LAB_RUN/status")"
	"$LAB" copy "$LAB_RUN/cluster.conf" cc2:/etc/cmonha-ui/cluster.conf
	node_exec cc2 cmonha-ui diff
}

# shellcheck disable=SC2016 # for the inner shell
logs_in() { node_exec cc2 sh -c 'sed -n "s/^stats \(.*\)/user stats:\1/p" /etc/cmonha-ui/stats.passwords | curl -K - -sf -m 3 -o /dev/null http://127.0.0.1:9600/haproxy'; }
hashes_are_in() {
	node_exec cc2 cmonha-ui apply
	[ "$(node_exec cc2 sh -c 'cd /etc/cmonha-ui && grep -l "[$]6[$]" *.cfg')" = "$1" ] || wrong "the hashes are not in $1 alone"
	wait_until 10 logs_in || wrong "the password is refused"
}
# A drop-in with a command line that lacks users.cfg; and then a HAProxy that still runs with it.
passwords_apart() {
	local drop_in=/etc/systemd/system/cmonha-ui-haproxy.service.d
	node_exec cc2 sed -i 's/^stats .*/&x/' /etc/cmonha-ui/stats.passwords
	hashes_are_in users.cfg
	node_exec cc2 sh -c "line=\$(systemctl cat cmonha-ui-haproxy | sed -n '/^ExecStart=/s, -f /run/[^ ]*,,p') && mkdir $drop_in &&
		printf '[Service]\nExecStart=\n%s\n' \"\$line\" >$drop_in/own.conf && systemctl daemon-reload"
	hashes_are_in haproxy.cfg
	node_exec cc2 sh -c "systemctl restart cmonha-ui-haproxy && rm -r $drop_in && systemctl daemon-reload"
	hashes_are_in haproxy.cfg
	node_exec cc2 systemctl restart cmonha-ui-haproxy
	serves cc2
	hashes_are_in users.cfg
	page_of_leader
}

apply_says() {
	node_exec "$1" cmonha-ui apply >"$LAB_RUN/apply.err" 2>&1 || true
	grep -q "$2" "$LAB_RUN/apply.err" || wrong "$1 does not say \"$2\": $(cat "$LAB_RUN/apply.err")"
}
# The active node is taken out of the file, on one other node so far.
others_need() {
	local gone node
	wait_until 15 one_holder
	gone=$(holder)
	node=$(other "$gone")
	sed "/^\[node $gone\]/,+1d" "$LAB_RUN/cluster.conf" >"$LAB_RUN/two.conf"
	"$LAB" copy "$LAB_RUN/two.conf" "$node:/etc/cmonha-ui/cluster.conf"
	serves "$gone"
	apply_says "$node" "$gone at .* still has the virtual IP: run \"cmonha-ui remove\" there"
	grep -q "has another cluster file" "$LAB_RUN/apply.err" || wrong "the third node is not named: $(cat "$LAB_RUN/apply.err")"
	apply_says "$gone" "$node has another cluster file" # and still answers it
	node_exec "$gone" cmonha-ui remove
	nothing_is_kept
	apply_says "$gone" "$node does not know this node yet"
	"$LAB" copy "$LAB_RUN/two.conf" "$gone:/etc/cmonha-ui/cluster.conf"
	apply_says "$gone" 'out of the cluster, run "cmonha-ui remove"'
	apply_everywhere "$LAB_RUN/cluster.conf"
	wait_until 15 one_holder
	page_of_leader
}

name_of_another_node() {
	local before status=0
	before=$(generated cc1)
	node_exec cc1 cmonha-ui apply --force --node cc2 2>"$LAB_RUN/apply.err" || status=$?
	[ "$status" = 78 ] && grep -q 'does not have the address of node cc2' "$LAB_RUN/apply.err" || wrong "$status: $(cat "$LAB_RUN/apply.err")"
	diff <(printf '%s\n' "$before") <(generated cc1) || wrong "something changed"
}

etc_is_read_only() {
	local status=0 earlier
	earlier=$(node_exec cc2 sh -c 'grep -l 82:80 /etc/cmonha-ui/generations/[0-9]*/cluster.conf' | cut -d / -f 5 | tail -n 1)
	node_exec cc2 unshare --mount sh -ec "mount --bind -o ro /etc /etc; cmonha-ui apply; echo unchanged; cmonha-ui rollback $earlier" >"$LAB_RUN/apply.err" 2>&1 || status=$?
	[ "$status" = 69 ] && [ "$(grep -cE '^unchanged|Read-only file system|no file was changed' "$LAB_RUN/apply.err")" = 3 ] ||
		wrong "$status: $(cat "$LAB_RUN/apply.err")"
}

t_run "a second apply changes nothing" apply_twice
t_run "a template that is refused: told with its line, nothing touched" bad_template
t_run "a cluster file with a mistake: exit 78, what works goes on" bad_file
t_run "rollback: the file before serves again, and the edited one is reported" rollback_serves
t_run "a read-only /etc: no obstacle without a change, and named with one" etc_is_read_only
t_run "apply with the name of another node: refused, nothing touched" name_of_another_node
t_run "a reload lets sessions go on, and shows no follower" reload_ends_sessions_late
t_run "a connection of before a reload, used after it, meets the leader" connection_from_before_a_reload
t_run "a session of before a reload is cut when the leader moves" session_from_before_a_reload
t_run "two reloads of HAProxy in a row on each node: every try of a client meets the leader" two_reloads
t_run "a restarted HAProxy shows no follower" restart_shows_no_follower
t_run "the check's port changes" port_changes
if [ "$(check_unit cc2)" = xinetd.service ]; then
	t_run "an apply that lost its power half-way is undone when HAProxy starts" power_lost_in_apply
	t_run "the same at the boot of a node without HAProxy" power_lost_on_a_controller
	t_run "the package is installed again" reinstall
	t_run "systemd's socket instead of xinetd, and back" systemd_instead_of_xinetd
	t_run "xinetd is not enabled: systemd's socket, or it is enabled and disabled again" xinetd_is_not_enabled
	t_run "a unit is masked: refused with the remedy" masked_unit
	t_run "xinetd closes the port of a removed file late: apply waits" xinetd_releases_late
	t_run "units and port of the check change without a gap, in both modes" check_units_change
	t_run "a file of the manual recipe is kept and given back" migrated_file
fi
t_run "haproxy.cfg has no hashes, unless HAProxy reads no other file" passwords_apart
t_run "a node leaves the file: apply says what each node needs" others_need
t_run "a port that HAProxy cannot bind at a reload: found, and rolled back" port_in_use
t_run "an own haproxy.cfg without our description: a warning" own_haproxy_template
t_run "a hang-up after the verification undoes nothing" hang_up_after_verification
t_run "/etc/services cannot be replaced: a warning, and the node can still be removed" services_file_is_locked
t_run "a UI that only redirects: refused with what to write instead" ui_that_redirects
t_run "an IPv6 VIP beside the IPv4 one, and gone again" second_vip_of_ipv6
