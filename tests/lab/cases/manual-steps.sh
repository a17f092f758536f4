# shellcheck shell=bash
# Takes the examples out of the manuals, as their Markdown has them.

MANUALS=$LAB_DIR/../../conf/man

# manual_with SECTION HEADING: prints the path of the page in that section of the manual that has the heading.
manual_with() { grep -lxF -e "## $2" -e "### $2" "$MANUALS"/cmonha-ui*."$1".md || wrong "no manual has the heading \"$2\""; }

# manual_block SECTION HEADING NUMBER: prints that example below the heading.
manual_block() { example_in "$(manual_with "$1" "$2")" "$2" "$3"; }

# manual_run NODE HEADING NUMBER: runs that example of a page in section 7, as root. The nodes have no sudo.
manual_run() {
	local commands
	commands=$(manual_block 7 "$2" "$3")
	quietly node_exec "$1" bash -exc "sudo() { \"\$@\"; }; $commands" </dev/null
}

# manual_names HEADING COMMAND: the text below that heading in section 7 has the command.
manual_names() {
	sed -n "/^### $1\$/,/^#/p" "$(manual_with 7 "$1")" | grep -qF -e "**$2**" -e "\`$2\`" ||
		wrong "the manual has no command \"$2\" below \"$1\""
}
