# shellcheck shell=sh
# The test points of a shell script, in the Test Anything Protocol. `tap`, beside this file, adds their numbers and the plan.

tap_status=0

tap_ok() { printf 'ok - %s\n' "$1"; }
tap_skip() { printf 'ok - %s # SKIP %s\n' "$1" "$2"; }
tap_fail() {
	printf 'not ok - %s\n' "$1"
	tap_status=1
}

# A script calls this as its last command.
tap_end() { return "$tap_status"; }

# try NAME COMMAND…: one test point, in a script with `set -e`. The command runs in a subshell and not as a condition, in
# which the shell would ignore an error within a function.
try() {
	set +e
	(
		set -e
		shift
		"$@"
	)
	# shellcheck disable=SC2181 # see above
	if [ $? -eq 0 ]; then tap_ok "$1"; else tap_fail "$1"; fi
	set -e
}

# try_with PROGRAM NAME COMMAND…: the same, but skipped where that program is not installed.
try_with() {
	if command -v "$1" >/dev/null; then
		shift
		try "$@"
	else
		tap_skip "$2" "$1 is not installed"
	fi
}
