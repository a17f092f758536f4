# shellcheck shell=sh disable=SC2154 # tests/cli/one sets repository and scratch
# The assertions of the tests in tests/cli and tests/hosts/cases. Each takes a CLAIM, a sentence that is true when the test passes. It
# becomes the name of the point, followed by $label: the command or the situation that the claim is about.
#
# They write to a file by its name, because a test may assert something while it collects its own standard output.

# shellcheck source-path=SCRIPTDIR source=tap.sh
. "$repository/tests/run/tap.sh"

# Only a hang takes this long.
EVENTUALLY_SECONDS=120

# Sets point_name. TAP has one line for it, in which "#" would begin a directive.
name_point() {
	point_name=$1${label:+ ($label)}
	case $point_name in
	*[[:cntrl:]]* | *'#'*) point_name=$(printf %s "$point_name" | tr '[:cntrl:]' ' ' | sed 's/#/\\#/g') ;;
	esac
}

# show_text TITLE FILE: prints a text file that is not empty, or both ends of a long one.
show_text() {
	[ -f "$2" ] && grep -qsI . "$2" || return 0
	echo "      $1:"
	awk '{ line[NR] = substr($0, 1, 8000) }
		END { for (i = 1; i <= NR; i++) if (i <= 15 || i > NR - 15) print "        " line[i]; else if (i == 16) print "        [...]" }' <"$2"
}

# show_files WORD…: prints the files among these words, the output of the last command, and the files that were written last, since
# a command in the background has its output in one of those.
show_files() {
	{
		printf '%s\n' "$@" out err
		find . -maxdepth 1 -type f -size +0 -mmin -60 -printf '%T@ %f\n' | sort -rn | head -n 5 | cut -d ' ' -f 2-
	} | awk '!seen[$0]++' | while read -r shown; do show_text "$shown" "$shown"; done
}

# ok CLAIM
ok() {
	name_point "$1"
	tap_ok "$point_name"
} >>"$scratch/output"

# fail CLAIM [CONDITION…]
fail() {
	name_point "$1"
	tap_fail "$point_name"
	shift
	if [ $# -gt 0 ]; then
		printf 'the condition: %.1000s\n' "$*" | sed 's/^/      /'
		show_text "its output" "$scratch/condition"
	fi
	show_files "$@"
} >>"$scratch/output"

# skip "WHAT: REASON"
skip() { tap_skip "${1%%: *}" "$1" >>"$scratch/output"; }

# run_condition CLAIM COMMAND…
run_condition() {
	shift
	"$@" >"$scratch/condition" 2>&1
}

# is CLAIM COMMAND…: the command must succeed.
is() { if run_condition "$@"; then ok "$1"; else fail "$@"; fi; }

# is_not CLAIM COMMAND…: the command must fail. With 126 and 127 the shell says that it could not run it at all.
is_not() {
	run_condition "$@"
	case $? in
	0 | 126 | 127) fail "$@" ;;
	*) ok "$1" ;;
	esac
}

# eventually CLAIM COMMAND…: the command is repeated until it succeeds. Fails if it never does.
eventually() {
	eventually_end=$(($(date +%s) + EVENTUALLY_SECONDS)) eventually_tenths=0
	until run_condition "$@"; do
		[ "$(date +%s)" -lt "$eventually_end" ] || { fail "$@"; return 1; }
		# A try starts several programs, and other tests wait for the processors.
		[ "$eventually_tenths" -eq 5 ] || eventually_tenths=$((eventually_tenths + 1))
		sleep "0.$eventually_tenths"
	done
	ok "$1"
}
