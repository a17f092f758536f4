# shellcheck shell=bash
#
# Reads the lists in targets/, which say what each supported system provides. A TARGET is the name of a file there, or the
# path of another file of that format.

RELEASE_DIR=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")

all_targets() { ls "$RELEASE_DIR/targets"; }

target_file() { if [[ $1 = */* ]]; then echo "$1"; else echo "$RELEASE_DIR/targets/$1"; fi; }

is_target() { [ -f "$(target_file "$1")" ]; }

# target_field TARGET name|format
target_field() { sed -n "s/^@$2 //p" "$(target_file "$1")"; }

# target_packages TARGET [build]: prints one line "PACKAGE VERSION CAPABILITY..." for each package that a node can install,
# and with "build" also for those that only a build machine can.
target_packages() {
	awk -v build="${2:-}" '
		/^@build/ && !build { exit }
		/^[#@]/ || !NF { next }
		{ printf "%s%s", /^[^ \t]/ && lines++ ? "\n" : "", $0 }
		END { print "" }' "$(target_file "$1")"
}

# Turns the output of target_packages into the arguments of an RPM's Provides tags.
rpm_provides() {
	awk '{
		print $1 " = " $2
		for (i = 3; i <= NF; i++) {
			if ($i ~ /\.so\.[0-9]+\(/) {
				count = split($i, words, /[(,)]/)
				for (j = 2; j <= count; j++)
					print words[1] "(" words[j] ")(64bit)"
			} else if ($i != "essential") {
				sub(/=/, " = ", $i)
				print $i
			}
		}
	}' | sort -u
}

# Turns the output of target_packages into a status file of dpkg, in which all those packages are installed.
dpkg_status() {
	awk '{
		provides = ""
		for (i = 3; i <= NF; i++) {
			if ($i == "essential" || $i ~ /^\//)
				continue
			provides = provides (provides ? ", " : "") (split($i, words, "=") == 2 ? words[1] " (= " words[2] ")" : $i)
		}
		printf "Package: %s\nStatus: install ok installed\nVersion: %s\nArchitecture: all\n", $1, $2
		printf "%s\n", provides ? "Provides: " provides "\n" : ""
	}'
}
