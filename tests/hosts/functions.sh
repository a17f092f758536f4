# shellcheck shell=sh disable=SC2034 # the variables are those of tests/cli/one and of the tests
# What the files in cases/ have in common, besides the functions of tests/cli/one.

VIP=10.0.0.200
CONF=/etc/cmonha-ui/cluster.conf
CERTIFICATE=/etc/cmonha-ui/ui.pem

# on HOST COMMAND…: runs the command on HOST, and leaves $status, out and err. A command that waits far too long fails with 124.
on() {
	label="$*"
	timeout 240 host exec "$@" >out 2>err </dev/null
	status=$?
}

# exits STATUS HOST COMMAND…
exits() {
	wanted=$1
	shift
	on "$@"
	has_exited "$wanted"
}

# put HOST PATH: writes the standard input to that file.
put() {
	# shellcheck disable=SC2016 # for the inner shell
	host exec "$1" sh -c 'mkdir -p "${0%/*}" && cat >"$0"' "$2"
}

# start_controllers "HOST…": starts the controllers and their web UIs, with cc1 as the leader. cc1 begins as the leader, but steps
# down if it is left alone for as long as an election takes.
start_controllers() {
	for each in $1; do exits 0 "$each" systemctl start cmon; done
	eventually "cc1 becomes the leader" host lead cc1
	for each in $1; do exits 0 "$each" systemctl start cmon-proxy; done
	for each in $1; do await_web_ui "$each"; done
}
# await_web_ui HOST: its unit is active before the server has read its file and listens.
await_web_ui() { eventually "the web UI of $1 starts" host exec "$1" curl -sk -m 20 https://127.0.0.1/node.txt; }

# serve_on_three: creates the hosts $NODES with controllers and web UIs, and applies a cluster file in which these follow the leader.
serve_on_three() {
	NODES='cc1 cc2 cc3'
	LAB_UI=ccmgr host up cc1 cc2 cc3
	start_controllers "$NODES"
	for node in $NODES; do
		configure "$node" "$NODES" ui.forward=81:443
		exits 0 "$node" cmonha-ui apply
	done
}

# sim HOST WORD…: runs cmon-simctl on HOST. habit NAME=VALUE…: sets habits of the controllers of all $NODES.
sim() { target=$1 && shift && host exec "$target" /usr/lib/hosts/cmon-simctl "$@"; }
habit() { for node in $NODES; do sim "$node" habit "$@" >/dev/null; done; }

# slow_start HOST [MILLISECONDS]: from its next start on, that controller listens so long after systemctl has returned. By default it
# waits for `end_start HOST`, so that a busy machine cannot hide the delay, and a quick one need not sit it out.
slow_start() { exits 0 "$1" sed -i "/^ExecStart/s/\$/ --habit start-delay=${2:-3600000}/" /etc/systemd/system/cmon.service; }
end_start() {
	is "the controller of $1 ends its start" sim "$1" habit start-delay=0
	exits 0 "$1" sed -i 's/ --habit start-delay=[0-9]*//' /etc/systemd/system/cmon.service
}

# give_s9s HOST: installs s9s, the stand-in or $LAB_S9S, with a login that only root can read.
give_s9s() {
	host exec "$1" sh -c 'cd /usr/lib/hosts && install s9s /usr/bin && install -m 0600 s9s.conf /etc'
}

# give_nft HOST…: installs nft, so that an apply redirects the virtual IP's ports there. Users must then open port 443, and not 81.
give_nft() {
	for each; do
		put "$each" /usr/sbin/nft <"$(command -v nft)"
		exits 0 "$each" chmod 755 /usr/sbin/nft
	done
}

# refuse_in_nft HOST WORD: its nft fails as it does on a kernel without the module for that expression. nft.whole is the real one.
refuse_in_nft() {
	host exec "$1" cp /usr/sbin/nft /usr/sbin/nft.whole
	put "$1" /usr/sbin/nft <<-END
		#!/bin/sh
		if { echo "\$*"; case \$* in *address.nft*) grep -v '^\s*#' /etc/cmonha-ui/address.nft ;; esac; } | grep -qw $2; then
			echo 'Error: Could not process rule: No such file or directory' >&2
			exit 1
		fi
		exec /usr/sbin/nft.whole "\$@"
	END
}

# uses_nat: the hosts are in a user namespace, as unprivileged containers are.
uses_nat() { ! grep -q ' 4294967295$' /proc/self/uid_map; }

# give_certificate HOST…: installs one self-signed certificate for the virtual IP, with its key, as $CERTIFICATE.
give_certificate() {
	openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90 -subj /CN=test \
		-addext "subjectAltName=IP:$VIP" -keyout - >ui.pem 2>err
	for each; do
		put "$each" "$CERTIFICATE" <ui.pem
		exits 0 "$each" chmod 600 "$CERTIFICATE"
	done
}

# give_ssh HOST…: writes own/ssh, which stands for ssh in an operator's PATH. "ssh NAME" enters the host of the file pid.NAME.
# shellcheck disable=SC2154 # here is a variable of tests/cli/one
give_ssh() {
	mkdir own
	cat >own/ssh <<-END
		#!/bin/sh
		[ "\$1" != -G ] || exec echo "hostname management-\$3"
		while [ "\$1" != -- ]; do shift; done
		pid=\$(cat "$here/pid.\$2" 2>/dev/null) || { echo "ssh: connect to host \$2 port 22: Connection refused" >&2; exit 255; }
		shift 2
		exec nsenter -t "\$pid" --net --mount --uts "\$@"
	END
	chmod +x own/ssh
	for each; do cp "$HOSTS/$each/pid" "pid.$each"; done
}

# give_sudo: after give_ssh, adds a sudo for the manuals' commands. What it runs cannot log in to any host, like root at many sites.
give_sudo() {
	cat >own/sudo <<-'END'
		#!/bin/sh
		PATH=/usr/sbin:/usr/bin:/sbin:/bin exec "$@"
	END
	chmod +x own/sudo
}

# initialize HOST WORD…: runs init with these words. Tests set short advertisement intervals to save time, which cannot be had with a
# keepalived that needs VRRP version 2.
initialize() {
	target=$1
	shift
	on "$target" cmonha-ui init --force "$@"
	! grep -q 'this host needs vrrp_version = 2' err ||
		on "$target" cmonha-ui init --force "$@" --set cluster.advert_interval=1s --set cluster.lost_adverts=2
	has_exited 0
}

# configure HOST "NODE…" [SECTION.KEY=VALUE…]: writes its cluster file. Logins are shared only on request, because
# the stand-in for systemd does not start their socket with HAProxy.
configure() {
	target=$1 nodes=
	for each in $2; do nodes=${nodes:+$nodes,}$each=10.0.0.10${each#cc}; done
	shift 2
	for setting; do
		set -- "$@" --set "$setting"
		shift
	done
	initialize "$target" --vip "$VIP/24" --node "$nodes" --forward 81:80 --set ui.shared_login=no "$@"
}

# alone HOST [SECTION.KEY=VALUE…]: the same for a host that starts before the others, and need not wait long for the virtual IP.
alone() {
	target=$1
	shift
	configure "$target" "cc1 cc2 cc3" cluster.advert_interval=50ms cluster.lost_adverts=10 "$@"
}

not() { ! "$@"; }

# holds HOST [INTERFACE]: HOST has the virtual IP on eth1, or on that interface.
holds() { host exec "$1" ip -o address show dev "${2:-eth1}" | grep -qF " $VIP/"; }
# record_addresses HOST [FILE]: from now on that file, or `addresses`, gets a line for each address that comes or goes there.
record_addresses() {
	host exec "$1" ip -o monitor address >"${2:-addresses}" &
	eventually "the addresses of $1 are recorded" records_addresses "$1" "${2:-addresses}"
}
records_addresses() { host exec "$1" sh -c 'ip address add 127.0.0.9/32 dev lo && ip address del 127.0.0.9/32 dev lo' && test -s "$2"; }
# reported HOST FILTER: prints what this filter of jq makes of its /status, and fails if that is false.
# The file HOST.reported keeps the response in one line, which a failure then shows.
reported() { host exec "$1" curl -s -m 20 http://127.0.0.1:9201/status | sed "s/^ *//" | tr -d "\n" | tee "$1.reported" | jq -e -n "input | $2"; }
# reports HOST FILTER: its /status satisfies this condition.
reports() { reported "$@" >/dev/null; }
# reported_at HOST: prints the time of its watcher's latest report. has_reported_at HOST TIME: that report is no older.
reported_at() { host exec "$1" cat /run/cmonha-ui/watch.json | jq .updated; }
has_reported_at() { [ "$(reported_at "$1")" -ge "$2" ]; }
# has_one_worker HOST: HAProxy's previous worker, which accepts connections for a moment after a reload, has ended.
# shellcheck disable=SC2016 # for the inner shell
has_one_worker() { [ "$(host exec "$1" sh -c 'pgrep -c -P "$(cat /run/cmonha-ui/haproxy.pid)"')" = 1 ]; }
# ask_haproxy HOST COMMAND [SOCKET]: prints the answer of its HAProxy's socket.
ask_haproxy() {
	host exec "$1" /usr/bin/python3 -IS -c '
import socket, sys
with socket.socket(socket.AF_UNIX) as connection:
    connection.connect(sys.argv[2])
    connection.sendall(sys.argv[1].encode() + b"\n")
    print(connection.makefile().read())' "$2" "${3:-/run/cmonha-ui/haproxy.sock}"
}

# reload_leader_port HOST: returns when the new worker answers.
reload_leader_port() {
	replaced=$(leader_worker "$1")
	exits 0 "$1" systemctl reload cmonha-ui-leader
	eventually "the leader port of $1 has a new worker" has_other_leader_worker "$1" "$replaced"
}
leader_worker() { ask_haproxy "$1" 'show info' /run/cmonha-ui/chroot/leader/stats.sock | grep '^Pid: '; }
has_other_leader_worker() { worker=$(leader_worker "$1") && [ "$worker" != "$2" ]; }

# did HOST [VERB "UNIT…"]…: that is all that has happened to its units since the last call, in any order. The units are named
# without "cmonha-ui-" and ".service". The targets, cmonhachk and the helpers that watch a node come and go in their own time,
# and do not count.
did() {
	events "$1" | sed -E '/(\.target|-(check|history|inspect)\.service|-follow\.path|-(login|pinned)\.socket)$/d; s/cmonha-ui-//; s/\.service$//' | sort >happened
	shift
	while [ $# -gt 0 ]; do
		for unit in $2; do echo "$1 $unit"; done
		shift 2
	done | sort >expected
	is "exactly this happens to the units: $(xargs <expected | grep . || echo nothing)" \
		diff -U0 expected happened
}
# events HOST: prints the events of its units, and forgets them.
events() { host exec "$1" sh -c 'cat /run/systemd/events 2>/dev/null; : >/run/systemd/events'; }

# logged_changes HOST [FILTER…]: since the last call, its syslog has got one line of JSON for each of these conditions of jq, and no other.
logged_changes() {
	target=$1 conditions="length == $(($# - 1))" position=0
	shift
	for each; do conditions="$conditions and (.[$position] | $each)" position=$((position + 1)); done
	# The daemon keeps the order of the messages, so it has written all earlier ones once this mark is there.
	mark=mark-$(date +%s%N)
	is "$target has a syslog" host exec "$target" logger --socket-errors=on "$mark"
	eventually "the syslog of $target is written" grep -q "$mark" "$HOSTS/$target/syslog"
	sed -n 's/^<[0-9]*>cmonha-ui\[[0-9]*\]: {/{/p' "$HOSTS/$target/syslog" >all-changes
	touch "$target.changes"
	tail -n "+$(($(wc -l <"$target.changes") + 1))" all-changes >new-changes
	mv all-changes "$target.changes"
	is "$target has logged $# changes: $(echo "$*" | tr -d '\n\t')" jq -e -s "$conditions" new-changes
}

# hurried STATUS HOST COMMAND…: like `exits`, but the program's pauses take no time; see hurry.c.
hurried() {
	wanted=$1 target=$2
	shift 2
	exits "$wanted" "$target" env LD_PRELOAD=/usr/lib/hosts/hurry.so HURRY_REPORT=/run/hurry "$@"
}

# waited SECONDS: the last hurried command gave up after that time. A busy machine cannot upset this, because it only makes
# the pauses fewer and the time on the clock longer.
waited() {
	read -r paused counted <<-END
		$(host exec "$target" sh -c 'cat /run/hurry && rm /run/hurry' || echo none none)
	END
	is "it waits for $1 s before it gives up" test "$counted" -ge $(($1 * 1000 - 10))
	is "it pauses for no more than $1 s" test "$paused" -le $(($1 * 1000 + 600))
}
