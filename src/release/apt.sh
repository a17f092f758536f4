# shellcheck shell=bash
#
# Installs packages on a Debian or Ubuntu build machine.

# need_root WHAT: ends the script unless it may install what is missing.
need_root() {
	[ "$(id -u)" -ne 0 ] || return 0
	printf 'missing packages: %s\ninstall them, or run this as root\n' "$1" >&2
	exit 1
}

# quiet_apt ARGUMENT...: runs apt-get without starting any daemon. A proxy and a VRRP daemon on the build machine serve nobody.
quiet_apt() (
	policy=/usr/sbin/policy-rc.d
	if [ ! -e "$policy" ]; then
		trap 'rm -f "$policy"' EXIT
		trap 'exit 130' INT
		trap 'exit 143' TERM HUP
		printf '#!/bin/sh\nexit 101\n' >"$policy"
		chmod 0755 "$policy"
	fi
	apt-get update -qq
	DEBIAN_FRONTEND=noninteractive apt-get -o DPkg::Lock::Timeout=600 -y -qq --no-install-recommends "$@" >/dev/null
)

# disable_services PACKAGE...: Debian enables a new package's services for the next boot, and the machine's own policy-rc.d may
# have let them start. This also works where systemd is not installed.
disable_services() {
	local name
	for name in $(dpkg-query -L "$@" 2>/dev/null |
		sed -nE 's,^/etc/init\.d/,,p; s,^(/usr)?/lib/systemd/system/([^/@]+)\.service$,\2,p' | sort -u); do
		# The administrator has a service of the same name, such as a HAProxy built from source.
		[ ! -f "/etc/systemd/system/$name.service" ] || continue
		! compgen -G "/etc/rc?.d/S??$name" >/dev/null || update-rc.d "$name" disable
		rm -f /etc/systemd/system/*.wants/"$name.service"
		[ ! -d /run/systemd/system ] || ! systemctl --quiet is-active "$name" || systemctl stop "$name"
	done
}

# apt_install PACKAGE...: installs the packages that are missing, with their services disabled.
apt_install() {
	local package status=0 missing=()
	for package; do
		dpkg-query -W -f '${db:Status-Status}\n' "$package" 2>/dev/null | grep -qx installed || missing+=("$package")
	done
	[ "${#missing[@]}" -gt 0 ] || return 0
	need_root "${missing[*]}"
	echo "installing: ${missing[*]}"
	quiet_apt install "${missing[@]}" || status=$?
	disable_services "${missing[@]}"
	return "$status"
}
