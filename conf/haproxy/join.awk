# Joins the parts of a template: awk -f join.awk DIRECTORY/main.cfg for haproxy.cfg, or DIRECTORY/leader.cfg
# A line "{{> NAME}}" is replaced by the file NAME.cfg of the same directory. This happens at build time, so that an
# administrator copies one file, and generations need not know about parts.

function join(file,    line, status) {
	while ((status = (getline line <file)) > 0) {
		if (line ~ /^[ \t]*[{][{]> [a-z-]+[}][}]$/) {
			gsub(/[ \t{}>]/, "", line)
			join(directory line ".cfg")
		} else
			print line
	}
	if (status < 0) {
		print "join.awk: cannot read " file >"/dev/stderr"
		exit 1
	}
	close(file)
}

BEGIN {
	directory = ARGV[1]
	sub(/[^\/]*$/, "", directory)
	join(ARGV[1])
}
