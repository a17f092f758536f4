# shellcheck shell=sh
# The function of conf/completion.bash offers what the tables of commands, options and keys contain.

# completes LINE WANTED [AFTER]: with LINE before the cursor and AFTER behind it, bash gets these words and options.
completes() {
	label="completion of \"$1\""
	# shellcheck disable=SC2016 # for bash
	got=$(PATH=${tool%/*}:$PATH bash -c '
		. "$1"
		compopt() { options="($2)"; }
		COMP_LINE=$2$3 COMP_POINT=${#2}
		eval "$(complete -p cmonha-ui | cut -d " " -f 3)"
		set -- "${COMPREPLY[@]}" $options
		printf %s "$*"' bash "$repository/conf/completion.bash" "$1" "${3-}" 2>err)
	is "the completion is \"$2\"" test "$got" = "$2"
	silent err
}

expect 0 help
commands=$(sed -n 's/^  \([a-z][a-z0-9-]*\)  *[a-z].*/\1/p' out | xargs)
completes 'cmonha-ui ' "$commands"
for name in $commands; do
	expect 0 help "$name"
	completes "cmonha-ui $name -" "$(sed -n 's/^  \(--[a-z-]*\).*/\1/p' out | paste -sd " ")"
done
completes 'cmonha-ui  ro' rollback
completes 'cmonha-ui ro' rollback ' --list'
completes 'cmonha-ui ho' ''
completes 'cmonha-ui bogus ' ''
completes 'cmonha-ui help co' config
completes 'cmonha-ui help ch' check
completes 'cmonha-ui help check ' ''
completes 'cmonha-ui undrain ' --help
completes 'cmonha-ui apply --force --dr' --dry-run
completes 'cmonha-ui drain --for ' ''
completes 'cmonha-ui drain --for 1h --r' --reason
completes 'cmonha-ui check ' '(default)'
completes 'cmonha-ui apply --config ' '(default)'
completes 'cmonha-ui apply --root=/t' '(default)'
completes 'cmonha-ui render --config good.conf --node ' 'cc1 cc2 cc3'
completes 'cmonha-ui render --config=good.conf --node=cc2' cc2
completes 'cmonha-ui render --config bad.conf --node ' cc1
completes 'cmonha-ui render --config missing.conf --node ' ''
completes 'cmonha-ui init --set ui.fol' 'ui.follow= (nospace)'
completes 'cmonha-ui init --set ui.follow=' ''

# Without the shell's variable there is nothing to complete.
expect 0 hook complete
silent out
