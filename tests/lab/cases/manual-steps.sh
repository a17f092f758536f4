# shellcheck shell=bash
# Takes the examples out of the manuals, as their Markdown has them.

MANUALS=$LAB_DIR/../../conf/man

# manual_block PAGE HEADING NUMBER: prints that example below the heading.
manual_block() { example_in "$MANUALS/cmonha-ui.$1.md" "$2" "$3"; }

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
