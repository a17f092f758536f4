# shellcheck shell=sh
# status --cluster --watch, and status --cluster with nodes that are off, in a network of its own.

expect 64 status --watch
says err "--watch needs --cluster"
expect 64 status --cluster --watch --json
says err "--watch excludes --json and --monitoring"
expect 64 status --cluster --watch
says err "--watch needs a terminal"

# on_terminal TERM WORDS…: runs the tool on one, where ./watch stands in place of watch(1); tests/contract has the real one.
on_terminal() {
	label="cmonha-ui $*, on a terminal"
	# shellcheck disable=SC2016 # for the inner shell
	TERM=$1 unshare --map-root-user --mount sh -c 'mount --bind watch "$0" && exec script -qec "$1" /dev/null' \
		"$(command -v watch)" "$(shift && echo "$tool" "$@")" >out 2>err </dev/null
	status=$?
}
printf '#!/bin/sh\necho "$@"\nexit 3\n' >watch
if ! command -v watch >/dev/null || ! command -v script >/dev/null || ! unshare --map-root-user --mount true 2>err; then
	skip "status --cluster --watch: no watch(1), script(1) or mount namespace"
else
	chmod +x watch
	on_terminal xterm status --cluster --watch --config good.conf --node cc1
	is "the exit status is that of watch(1)" test "$status" -eq 3
	says out "--interval=1 --differences --exec $(realpath "$tool") status --cluster --config=good.conf"
	on_terminal xterm status --cluster --watch --config bad.conf
	is "the exit status is 78" test "$status" -eq 78
	on_terminal dumb status --cluster --watch --config good.conf
	is "the exit status is 64" test "$status" -eq 64
	says out "see TERM"
	chmod -x watch
	on_terminal xterm status --cluster --watch --config good.conf
	is "the exit status is 69" test "$status" -eq 69
	says out "install the package procps"
fi

if ! unshare --map-root-user --net ip link set lo up 2>err; then
	skip "status --cluster: no network namespace ($(head -n 1 err))"
elif ! [ -x /usr/bin/python3 ]; then
	skip "status --cluster: python3 is not installed"
else
	label="status --cluster, nodes that are off"
	unshare --map-root-user --net /usr/bin/python3 "$repository/tests/cli/off.py" "$tool" >verdicts 2>err
	is "the test program runs to its end" test $? -eq 0
	while read -r verdict words; do
		case $verdict in
		ok) ok "$words" ;;
		FAIL) fail "$words" ;;
		esac
	done <verdicts
	lines verdicts 6
fi
