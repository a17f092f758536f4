# shellcheck shell=bash
# Takes the examples out of the manuals, as their Markdown has them.

MANUALS=$LAB_DIR/../../conf/man

# manual_block PAGE HEADING NUMBER: prints that example below the heading.
manual_block() {
	awk -v heading="### $2" -v wanted="$3" '/^#/ { inside = $0 == heading }
		{ number += inside && /^\t/ && !was_example; was_example = /^\t/ }
		inside && was_example && number == wanted { print substr($0, 2); found = 1 }
		END { exit !found }' "$MANUALS/cmonha-ui.$1.md" || wrong "cmonha-ui($1) has no example $3 below \"$2\""
}

# manual_run NODE HEADING NUMBER: runs that example of cmonha-ui(7).
manual_run() {
	local commands
	commands=$(manual_block 7 "$2" "$3")
	quietly node_exec "$1" bash -exc "$commands" </dev/null
}

# manual_names HEADING COMMAND: the text below that heading of cmonha-ui(7) has the command.
manual_names() {
	sed -n "/^### $1\$/,/^#/p" "$MANUALS/cmonha-ui.7.md" | grep -qF -e "**$2**" -e "\`$2\`" ||
		wrong "cmonha-ui(7) has no command \"$2\" below \"$1\""
}
