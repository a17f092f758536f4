# shellcheck shell=bash
# Bash completion for cmonha-ui(8). The program finds the candidates in its own tables.
#
# This is a function and not "complete -C", because bash-completion cannot pass the command line to a -C command after sudo.
_cmonha_ui() {
	local words
	# The PATH of an ordinary user may lack the sbin directories.
	words=$(COMP_LINE=${COMP_LINE:0:COMP_POINT} PATH=$PATH:/usr/local/sbin:/usr/sbin cmonha-ui hook complete 2>/dev/null) ||
		compopt -o default
	mapfile -t COMPREPLY < <(printf %s "$words")
	[[ $words != *= ]] || compopt -o nospace
}
complete -F _cmonha_ui cmonha-ui
