# cmonha-ui help config | awk -f keys.awk - cmonha-ui.conf.5
#
# Prints the manual page with its section KEYS made from the help text. The result is kept under version control, because
# a cross build cannot run the program.

function add(line) { keys = keys line "\n" }

# mdoc wants each sentence on a line of its own.
function end_paragraph() {
	if (text == "")
		return
	gsub(/\\/, "\\e", text)
	gsub(/\. /, ".\n", text)
	add(text)
	add(".Pp")
	text = ""
}

NR == FNR {
	if (/^\[/) {
		if (keys != "")
			add(".El")
		add(".Ss " $0)
		add(".Bl -tag -width 4n")
	} else if (/^    [a-z]/) {
		add(".It Ic " $1 " No = Ar " substr($0, index($0, "=") + 2))
	} else if (/^ +(Range: |Default: |Required\.$)/) {
		end_paragraph()
		gsub(/^ +|\.$/, "")
		add($0 ".")
	} else if (sub(/^ +/, "")) {
		text = text (text == "" ? "" : " ") $0
	} else {
		end_paragraph()
	}
	next
}

/^\.Sh / { in_keys = 0 }
!in_keys { print }
/^\.Sh KEYS$/ {
	in_keys = 1
	print ".\\\" Generated from src/lib/cluster/keys.c by \"make manual\"; do not edit this section."
	print keys ".El"
}
