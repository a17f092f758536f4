# shellcheck shell=bash
#
# Finds the apt sources of a Debian suite on the mirrors that this machine uses, without changing its configuration.

# shellcheck disable=SC1091
machine_suite() { (. /etc/os-release && printf '%s\n' "${VERSION_CODENAME:-}"); }

# debian_sources SUITE: prints the sources as lines of a sources.list, whatever the format of the machine's own files. Fails if
# there are none.
debian_sources() {
	local found
	found=$(known_sources "$1")
	if [ -z "$found" ]; then
		apt-get update >/dev/null
		found=$(known_sources "$1")
	fi
	[ -n "$found" ] && printf '%s\n' "$found"
}

known_sources() { list_sources "$1" | grep . || other_sources "$1"; }

# list_sources SUITE: prints the sources that this machine has for SUITE.
list_sources() {
	# shellcheck disable=SC2016
	apt-get indextargets --format '$(ORIGIN) $(CREATED_BY) $(REPO_URI) $(RELEASE) $(COMPONENT)' |
		awk -v suite="$1" '
			$1 == "Debian" && $2 == "Packages" && $4 ~ "^" suite "(-updates|-security)?$" && $5 == "main" && !seen[$0]++ {
				print "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg]", $3, $4, $5
			}'
}

# other_sources SUITE: prints the machine's sources with that suite's name, as far as the mirrors have them: unstable has no
# -security.
other_sources() {
	local own deb signed uri release component wanted
	own=$(machine_suite)
	[ -n "$own" ] || return 0
	while read -r deb signed uri release component; do
		wanted=$1${release#"$own"}
		if mirror_has "$uri" "$wanted"; then printf '%s\n' "$deb $signed $uri $wanted $component"; fi
	done < <(list_sources "$own")
}

mirror_has() {
	local file found=0
	file=$(mktemp)
	/usr/lib/apt/apt-helper download-file "${1%/}/dists/$2/InRelease" "$file" >/dev/null 2>&1 || found=1
	rm -f "$file" "$file.FAILED"
	return "$found"
}
