# shellcheck shell=bash
# How run-fast and run-all run their parts, keep the output of each together, and add up the results.

mkdir -p build
work=$(mktemp -d build/check.XXXXXX)
beside=()
# shellcheck disable=SC2317 # the trap calls it
end() {
	trap '' INT TERM HUP
	for pid in "${beside[@]}"; do
		kill -INT -- "-$pid" 2>/dev/null || true
		wait "$pid" || true
	done
	rm -rf "$work"
}
trap end EXIT
trap 'exit 130' INT
trap 'exit 143' TERM HUP

# part NAME COMMAND…: runs it, shows its output, and notes the numbers of its last line "N passed, …" and its seconds.
part() {
	local name=$1 since=$SECONDS log status counts numbers
	shift
	printf '\n== %s\n' "$name"
	log=$(mktemp "$work/output.XXXXXX")
	# An interrupted part may still have something to say.
	"$@" 2>&1 | tee -i "$log"
	status=${PIPESTATUS[0]}
	counts=$(sed -n 's/^\([0-9]*\) passed, \([0-9]*\) failed\(, \([0-9]*\) skipped\)\{0,1\}$/\1 \2 \4/p' "$log" | tail -n 1)
	[ "$status" -eq 0 ] || { echo "$name:" && grep -aE -m 6 '^FAIL|^ *wrong: |:[FE]:' "$log" | cut -c 1-300; } >>"$work/failures"
	rm "$log"
	read -ra numbers <<<"$counts"
	[ "${#numbers[@]}" -gt 0 ] || numbers=($((status == 0)) $((status != 0)))
	[ "$status" -eq 0 ] || [ "${numbers[1]}" -gt 0 ] || numbers[1]=1
	note "${numbers[0]}" "${numbers[1]}" "${numbers[2]:-0}" $((SECONDS - since)) "$name"
}

skip() {
	printf '\n== %s: skipped, %s\n' "$1" "$2"
	note 0 0 1 0 "$1"
}

# note PASSED FAILED SKIPPED SECONDS NAME
note() { printf '%d %d %d %d %s\n' "$@" >>"$work/results"; }

# start_beside FUNCTION: its parts run beside those that follow; join_beside shows their output, in one piece.
start_beside() {
	set -m # a process group of its own, which `end` can interrupt
	(
		trap - EXIT TERM HUP
		trap 'exit 130' INT
		"$1"
	) >"$work/beside.${#beside[@]}" 2>&1 </dev/null &
	beside+=($!)
	set +m
}
join_beside() {
	local number
	for number in "${!beside[@]}"; do
		wait "${beside[number]}" || note 0 1 0 0 "the parts beside others: not finished"
		unset 'beside[number]'
		cat "$work/beside.$number"
	done
}

total() {
	[ ! -e "$work/failures" ] || printf '\n== What failed\n%s\n' "$(cat "$work/failures")"
	printf '\n== Seconds per part\n'
	awk '{ seconds = $4; passed += $1; failed += $2; skipped += $3; $1 = $2 = $3 = $4 = ""; printf "%5d s%s\n", seconds, substr($0, 3) }
		END { printf "\n%d s in all\n%d passed, %d failed, %d skipped\n", all, passed, failed, skipped; exit (failed > 0) }' \
		all="$SECONDS" "$work/results"
	exit
}
