# shellcheck shell=bash
#
# What the lab's command, the tests and the demo share. Source it after `set -eu`:
#
#   . "$(dirname "$0")/../lab/lib.sh"
#
#   lab_guard                    hold the lab alone; take it down however this script ends (KEEP=1 leaves it)
#   "$LAB" up --deb FILE         the lab's command (see the header of tests/lab/lab)
#   node_exec cc1 CMD...         run CMD in a node or in the client's network; status passed on
#   wait_until SECONDS CMD...    poll CMD until it succeeds; SECONDS are those of an idle machine, see there
#   within SECONDS CMD...        the same, and no moment longer: for what must not happen in that time
#   now_ms                       CLOCK_MONOTONIC in ms; the same in all nodes, in cmon-sim's events and in probe
#   t_case NAME; pass|fail|skip  one test, said by hand
#   t_run NAME FUNCTION...       one test, a function: status 0 = pass, else fail; `cannot REASON` in it skips
#   t_end                        status 1 when something failed

# shellcheck disable=SC2034 # some are for those who source this
LAB_DIR=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
LAB=$LAB_DIR/lab
LAB_CACHE=${LAB_CACHE:-/var/cache/cmonha-lab}
LAB_NAME=${LAB_NAME:-lab} # letters and digits; labs of different names can be up at the same time
LAB_RUN=/run/cmonha-$LAB_NAME
LAB_NS=cmonha-$LAB_NAME-
LAB_NET=10.0.0
LAB_NET_LENGTH=${LAB_NET_LENGTH:-24}
LAB_NET6=fd00:c: # the host's number is appended: fd00:c::101
LAB_VIP=${LAB_VIP:-$LAB_NET.200}
# Of the package, as Debian names them.
DEPENDENCIES='haproxy keepalived xinetd nftables adduser libcurl4 libjansson4 libyaml-0-2'

# shellcheck source-path=SCRIPTDIR source=../run/tap.sh
. "$LAB_DIR/../run/tap.sh"

# ---------------------------------------------------------------- messages

say()  { printf '%s\n' "$*" >&2; }
die()  { say "${0##*/}: $*"; exit 1; }
have() { command -v "$1" >/dev/null 2>&1; }

# The lab makes its roots from the mirrors of the machine's own distribution, and its tests know only Debian's packages.
need_debian() {
	local name
	# shellcheck disable=SC1091
	name=$(. /etc/os-release && [ "$ID" = debian ] || echo "${PRETTY_NAME:-$ID}")
	[ -z "$name" ] || die "the lab needs a Debian 12 or 13 machine, and this is $name. Run it in a virtual" \
		"machine with Debian. Building the package and \"make check-fast\" do not need one."
}

# example_in DOCUMENT HEADING NUMBER|WORDS
example_in() { "$LAB_DIR/../run/example" "$@"; }

# build_depends CONTROL: without versions and build profiles, and so with every test that the package's build runs.
build_depends() {
	sed -n '/^Build-Depends:/,/^[^ B]/{ s/^Build-Depends://; /^[^ ]/d; p; }' "$1" | tr ',' '\n' |
		sed 's/[(<].*//; s/[[:space:]]//g; /^$/d'
}

case $LAB_NAME in *[!a-z0-9]*) die "LAB_NAME: small letters and digits only" ;; esac

# ---------------------------------------------------------------- time

# Bash has no monotonic clock of its own, and a process per look would cost more than what is measured. So the distance
# between the wall clock (a variable in bash) and the monotonic one is asked once, and again whenever /proc/uptime
# shows that the wall clock was set.
lab_clock_sync() {
	local pair up
	pair=$(/usr/bin/python3 -I -S -c \
		'import time; print((time.time_ns() - time.monotonic_ns()) // 1000)')
	LAB_CLOCK_SKEW=$pair
	read -r up _ </proc/uptime
	LAB_CLOCK_UP=$((${EPOCHREALTIME/[.,]/} - ${up/./}0000))
}

now_us() {
	local wall=${EPOCHREALTIME/[.,]/} up drift
	read -r up _ </proc/uptime
	drift=$((wall - ${up/./}0000 - ${LAB_CLOCK_UP:--1000000000}))
	if ((drift > 50000 || drift < -50000)); then
		lab_clock_sync
		wall=${EPOCHREALTIME/[.,]/}
	fi
	NOW_US=$((wall - LAB_CLOCK_SKEW))
}

now_ms() { now_us; printf '%s\n' $((NOW_US / 1000)); }

# Status of the wait: 0 came true, 1 did not in time.
within() { poll 50 "$@"; }

# poll LONGEST SECONDS CMD...: the pause between two tries grows from 50 ms to LONGEST ms.
poll() {
	local poll_longest=$1 poll_pause=50 end
	now_us
	end=$((NOW_US + $2 * 1000000))
	shift 2
	until "$@" >/dev/null 2>&1; do
		now_us
		((NOW_US < end)) || return 1
		sleep "${poll_pause}e-3"
		((poll_pause >= poll_longest)) || poll_pause=$((poll_pause + 25))
	done
}

# What takes SECONDS at most on an idle machine gets so many times as long, for a machine that has other things to do. How
# long it takes is what `make bench` measures. Each try starts several programs, which take the processors from what it waits for.
LAB_PATIENCE=${LAB_PATIENCE:-8}
wait_until() { poll 250 $(($1 * LAB_PATIENCE)) "${@:2}"; }

process_is_gone() { ! kill -0 "$1" 2>/dev/null; }

# ---------------------------------------------------------------- nodes

node_dir()     { printf '%s\n' "$LAB_RUN/nodes/$1"; }
node_names()   { [ -e "$LAB_RUN/names" ] && cat "$LAB_RUN/names"; }
node_number()  { printf '%s\n' "${1#cc}"; }
node_address() { printf '%s\n' "$LAB_NET.$((100 + ${1#cc}))"; }
node_exists()  { [ -d "$LAB_RUN/nodes/$1" ]; }

# The pid (in our view) of the node's PID 1: the child of its systemd-nspawn that is number 1 in there. Queried again each
# time, as a node that reboots itself gets another one.
node_init() {
	local nspawn child children='' status
	read -r nspawn 2>/dev/null <"$LAB_RUN/nodes/$1/pid" || return 1
	read -r children 2>/dev/null <"/proc/$nspawn/task/$nspawn/children" || true # the line has no end
	for child in $children; do
		status=''
		read -rd '' status 2>/dev/null <"/proc/$child/status" || true # without a process, since every node_exec comes here
		if [ "/proc/$child/ns/net" -ef "/run/netns/$LAB_NS$1" ] && [[ $status = *$'\t1\nNSpgid:'* ]]; then
			printf '%s\n' "$child"
			return 0
		fi
	done
	return 1
}

node_on() { node_init "$1" >/dev/null; }

# The client is a network namespace alone: the machine's own tools and this work tree are what asks there.
node_exec() {
	local node=$1 init
	shift
	if [ "$node" = client ]; then
		[ -e "/run/netns/${LAB_NS}client" ] || { say "client: the lab is not up"; return 125; }
		nsenter --net="/run/netns/${LAB_NS}client" -- "$@"
		return
	fi
	node_exists "$node" || { say "$node: no such node"; return 125; }
	init=$(node_init "$node") || { say "$node: is off"; return 125; }
	nsenter --target "$init" --all -- /usr/bin/env -i HOME=/root LANG=C.UTF-8 TERM="${TERM:-dumb}" \
		PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin "$@"
}

# on_all FUNCTION [ARGUMENT...]: calls it for all nodes at once, with the node as its first argument. Fails if one call does.
on_all() {
	local node pid pids=() status=0
	for node in $(node_names); do "$1" "$node" "${@:2}" & pids+=($!); done
	for pid in "${pids[@]}"; do wait "$pid" || status=$?; done
	return "$status"
}

# vip_holders [ADDRESS]: the running nodes that have it on an interface at this moment, one a line. On lo it is being handed over.
# shellcheck disable=SC2120 # the argument is optional
vip_holders() {
	local node
	for node in $(node_names); do
		if node_on "$node" && [ -n "$(ip -n "$LAB_NS$node" -o address show to "${1:-$LAB_VIP}" 2>/dev/null | grep -v '^1: lo ')" ]; then
			printf '%s\n' "$node"
		fi
	done
}

# The node's whole journal, also when it is off.
node_journal() {
	local options=(--no-pager -q -o short-precise)
	if node_on "$1"; then
		timeout 20 "$LAB" exec "$1" journalctl "${options[@]}"
	else
		journalctl "${options[@]}" --directory "$(node_dir "$1")/disk/upper/var/log/journal"
	fi
}

# keep_journals NAME: in build/journals/, so that a failure can be examined after its lab is gone.
keep_journals() {
	local node directory
	[ -e "$LAB_RUN/names" ] || return 0
	directory=$(realpath -m "$LAB_DIR/../../build/journals/$1.$LAB_NAME.$(date +%Y%m%dT%H%M%S)")
	mkdir -p "$directory" || return 0
	for node in $(node_names); do
		node_journal "$node" >"$directory/$node.journal" 2>&1 || true
		! node_on "$node" || node_events "$node" >"$directory/$node.events.jsonl" || true
	done
	say "The journals are in $directory"
}

# What the node's simulated controller wrote down; read from outside, so that it costs the node nothing.
node_events() { cat "/proc/$(node_init "$1")/root/run/cmon-sim/events.jsonl" 2>/dev/null; }

# When the node's controller became leader last (CLOCK_MONOTONIC, ms with fraction), by its own word.
elected_at() {
	node_events "$1" | sed -n 's/^{"monotonic_ms": \([0-9.]*\),.*"event": "role", "role": "leader".*/\1/p' |
		tail -n 1 | grep .
}

node_sim() { node_exec "$1" /opt/cmon-sim/cmon-simctl "${@:2}"; }
probe() { node_exec client "$LAB_DIR/probe" "$@"; }

# from_network NODE COMMAND...: runs this machine's command in the network of a node, or of the client. Port 81 serves only the
# nodes, so a test that asks one node's HAProxy, and not the virtual IP, runs there.
from_network() { nsenter --net="/run/netns/$LAB_NS$1" -- "${@:2}"; }
proxy_of() { echo "https://$(node_address "$1"):81"; }
probe_proxy() { from_network "$1" "$LAB_DIR/probe" "${@:2}" --url "$(proxy_of "$1")/"; }

# ---------------------------------------------------------------- one lab of a name at a time

# The lock is on a directory of the cache, so that it leaves no file behind; the kernel drops it when the holder dies.
lab_lock() {
	[ -z "${LAB_SESSION:-}" ] || return 0
	mkdir -p "$LAB_CACHE/session/$LAB_NAME"
	exec {LAB_LOCK_FD}<"$LAB_CACHE/session/$LAB_NAME"
	flock --nonblock "$LAB_LOCK_FD" ||
		die "the lab is in use by process $(cat "$LAB_CACHE/session/$LAB_NAME/holder" 2>/dev/null || echo '?')"
	printf '%s (%s)\n' $$ "${0##*/}" >"$LAB_CACHE/session/$LAB_NAME/holder"
	LAB_SESSION=$$
	export LAB_SESSION
}

lab_end() {
	local status=$?
	trap - EXIT
	trap '' INT TERM HUP
	((status == 0 || status > 128 || ${LAB_JOURNALS_KEPT:-0})) || keep_journals "${0##*/}"
	if [ "${KEEP:-0}" = 1 ] && [ -d "$LAB_RUN" ]; then
		: >"$LAB_RUN/kept"
		say "The lab stays up. Look around:  $LAB status | shell cc1 | exec cc2 CMD | exec client curl -k https://$LAB_VIP/"
		say "Take it down:  make lab-down   (or $LAB down)"
	else
		"$LAB" down || status=1
	fi
	exit "$status"
}

# What a crashed run left is taken down; a lab that somebody keeps is not, except in CI.
lab_guard() {
	need_debian
	[ "$(id -u)" = 0 ] || die "the lab needs root"
	lab_lock
	if [ -e "$LAB_RUN/kept" ] && [ "${CI:-}" != true ]; then
		die "a lab is up and was kept on purpose; take it down first: $LAB down"
	fi
	export LAB_GUARDED=1
	trap lab_end EXIT
	trap 'exit 130' INT
	trap 'exit 143' TERM
	trap 'exit 129' HUP
	"$LAB" down
}

# ---------------------------------------------------------------- tests

T_NAME='' T_SINCE=''

t_case() {
	[ -z "$T_NAME" ] || t_fail "ended without a verdict"
	T_NAME=$*
	T_SINCE=${EPOCHREALTIME/[.,]*/}
	now_us
	T_START=$NOW_US
}

# t_verdict tap_ok|tap_fail [REMARK]
t_verdict() {
	now_us
	"$1" "$T_NAME  ($(((NOW_US - T_START) / 1000)) ms)${2:+: $2}"
	T_NAME=''
}

# shellcheck disable=SC2120 # what they take is optional
t_pass() { t_verdict tap_ok "$*"; }
t_skip() { tap_skip "$T_NAME" "$*"; T_NAME=''; }
t_fail() {
	t_verdict tap_fail "$*"
	[ -z "${T_SEQUENCE:-}" ] || : >"$LAB_RUN/failed"
	t_logs
}

# A case that is over before it began: skip_case NAME WHY.
skip_case() { t_case "$1"; t_skip "$2"; }

# What the nodes logged since the case began: ours, what we drive, the simulator.
t_logs() {
	local node
	for node in $(node_names); do
		printf '      --- %s' "$node"
		if ! node_on "$node"; then
			printf ' is off\n'
			continue
		fi
		printf ' (VIP: %s)\n' "$(vip_holders | grep -qx "$node" && echo here || echo no)"
		# Its own -n would count from the beginning.
		timeout 20 "$LAB" exec "$node" journalctl --no-pager -q -o short-precise --since "@$T_SINCE" \
			-u 'cmonha-ui*' -u xinetd.service -u haproxy.service -u keepalived.service -u cmon.service 2>&1 |
			grep -v 'xinetd.*Reading included' | tail -n "${T_LOG_LINES:-40}" | sed 's/^/      /' || true
	done
}

# The function runs in a subshell of its own with `set -e` in force: the first command that fails, fails the test. (In
# an `if` or after `||` bash would ignore errors, hence the detour.) With T_SEQUENCE the tests build on each other, so those
# after a failure are skipped.
t_run() {
	local name=$1 status T_REASON
	shift
	t_case "$name"
	if [ -n "${T_SEQUENCE:-}" ] && [ -e "$LAB_RUN/failed" ]; then
		t_skip "an earlier test of this file has failed"
		return
	fi
	T_REASON=$(mktemp)
	set +e
	(
		trap - EXIT
		set -e
		"$@"
	)
	status=$?
	set -e
	if [ "$status" != 0 ]; then
		t_fail "$1 ended with status $status"
	elif [ -s "$T_REASON" ]; then
		t_skip "$(<"$T_REASON")"
	else
		t_pass
	fi
	rm -f "$T_REASON"
}

# For use inside a function under t_run: say what is wrong and end the test.
wrong() { printf '      wrong: %s\n' "$*"; exit 1; }
# Likewise: say why the test cannot run here, and skip it. No exit status means that, since 77 is one of the product's too.
cannot() { printf '%s\n' "$*" >"$T_REASON"; exit 0; }

t_end() {
	[ -z "$T_NAME" ] || t_fail "ended without a verdict"
	tap_end
}
