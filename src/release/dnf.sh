# shellcheck shell=bash
#
# Installs packages on an Enterprise Linux build machine. It needs need_root of apt.sh, and a function die.

# Prints the ID of the repository CRB (CodeReady Builder), which has the headers of jansson and libyaml. Rocky, AlmaLinux and
# CentOS Stream call it crb; Oracle and Red Hat have names of their own, and the clouds add "rhui" to Red Hat's.
crb_id() {
	dnf -q repolist --all | cut -d' ' -f1 |
		grep -ixE -m 1 'crb|ol[0-9]+_codeready_builder|(rhui-)?codeready-builder-for-rhel-[0-9]+-[a-z0-9_]+(-rhui)?-rpms'
}

# dnf_install CAPABILITY...: installs the packages that are missing. CRB is enabled for this transaction only.
dnf_install() {
	local capability crb missing=()
	for capability; do
		rpm --quiet --query --whatprovides "${capability%% *}" || missing+=("$capability")
	done
	[ "${#missing[@]}" -gt 0 ] || return 0
	need_root "${missing[*]}"
	echo "installing: ${missing[*]}"
	crb=$(crb_id) || true
	dnf -qy ${crb:+--enablerepo "$crb"} install "${missing[@]}" && return
	[ -n "$crb" ] || die "jansson-devel and libyaml-devel are in the repository CRB (CodeReady Builder), which this machine does not know; add it"
	die "dnf could not install the packages"
}
