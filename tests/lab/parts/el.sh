# shellcheck shell=bash
#
# A node like Enterprise Linux, as far as a Debian machine can make one (LAB_SUITE=el). Sourced by ../lab.
#
# It has rpm and dnf and neither dpkg nor apt; presets that disable every service; HAProxy and keepalived under EL's unit
# names, with its sysconfig files and its active sample configurations. It has neither SELinux nor xinetd, and programs,
# systemd and libraries are Debian's. HAProxy and keepalived are RPM packages in the nodes' repository, made by ../el/*.spec
# around Debian's programs; el-base is installed and stands for the rest of the distribution. It provides what the real one
# does and not what Debian's libraries do, so dnf refuses here what it would refuse there.

# shellcheck source-path=SCRIPTDIR source=../../../src/release/targets.sh
. "$LAB_DIR/../../src/release/targets.sh"

EL_ROOT_PACKAGES='rpm dnf passwd diffutils libcurl4 libjansson4 libyaml-0-2 nftables haproxy keepalived'

# The recipe of the root. A cached root is built again when any of it changes.
el_key() {
	target_packages el9
	cat "$LAB_DIR"/parts/el.sh "$LAB_DIR"/el/*.spec "$RELEASE_DIR/targets.sh"
}

# Hook of mmdebstrap: the stand-in packages, from the programs of ROOT, into REPO; then the root loses its Debian packages
# of the two, and has their libraries still.
el_packages() {
	local root=$1 repo=$2 top program
	have rpmbuild || die "rpmbuild is missing: tests/setup repo"
	top=$(mktemp -d)
	el_provides "$root" >"$top/provides"
	for program in haproxy keepalived; do
		el_build "$top" "$program" "program $root/usr/sbin/$program" "our_version $(el_version "$root" "$program")"
	done
	el_build "$top" el-base "provides $top/provides"
	cp "$top"/RPMS/*/haproxy-*.rpm "$top"/RPMS/*/keepalived-*.rpm "$repo/"
	chroot "$root" dpkg --purge --force-depends haproxy keepalived
	rpm --root "$root" --dbpath /var/lib/rpm --install --nodeps --force-debian --nosignature "$top"/RPMS/*/el-base-*.rpm
	rm -rf "$top"
}

# el_build TOP NAME MACRO...
el_build() {
	local top=$1 name=$2 macro options=()
	shift 2
	for macro; do options+=(--define "$macro"); done
	rpmbuild -bb --load "$LAB_DIR/../../rpm/debian.macros" --define "_topdir $top" "${options[@]}" "$LAB_DIR/el/$name.spec" >"$top/log" 2>&1 ||
		{ cat "$top/log"; die "rpmbuild fails for $name"; }
}

# shellcheck disable=SC2016 # dpkg's variable
el_version() { chroot "$1" dpkg-query -W -f '${Version}' "$2" | sed 's/^[0-9]*://; s/-.*//'; }

# el_provides ROOT: what Enterprise Linux 9 provides, according to src/release/targets/el9. Left out are the packages whose
# files ROOT does not have, such as those of SELinux, and the two that are packages of their own here.
el_provides() {
	local words
	target_packages el9 | while read -ra words; do
		if [ ! -e "$LAB_DIR/el/${words[0]}.spec" ] && el_has_files "$1" "${words[@]}"; then echo "${words[*]}"; fi
	done | rpm_provides
}

# el_has_files ROOT WORD...: whether each word that is a path exists there. Debian keeps some programs of sbin in bin.
el_has_files() {
	local word
	for word in "${@:2}"; do
		[[ $word != /* ]] || chroot "$1" test -e "$word" -o -e "${word/sbin/bin}" || return 1
	done
}

# Hook of mmdebstrap, after fit_root: what the administrator of such a machine has.
el_fit_root() {
	local root=$1
	rm -rf "$root"/etc/default/{haproxy,keepalived}
	mkdir -p "$root"/etc/{rpm,dnf,yum.repos.d,pki/rpm-gpg,sysconfig} "$root/usr/lib/systemd/system-preset"
	echo 'disable *' >"$root/usr/lib/systemd/system-preset/99-default-disable.preset"
	# Debian's rpm has its database in the home directory.
	echo '%_dbpath /var/lib/rpm' >"$root/etc/rpm/macros.el"
	printf 'NAME="Lab Enterprise Linux"\nID=lab-el\nID_LIKE="rhel centos fedora"\nVERSION_ID=9\nPLATFORM_ID="platform:el9"\n' >"$root/etc/os-release.el"
	mv "$root/etc/os-release.el" "$root/etc/os-release"
	printf '[main]\ngpgcheck=1\ninstallonly_limit=3\nclean_requirements_on_remove=True\nbest=True\nskip_if_unavailable=False\n%s\n' \
		'module_platform_id=platform:el9' >"$root/etc/dnf/dnf.conf"
	printf '[base]\nname=The distribution\nbaseurl=file:///srv/repo\nenabled=1\ngpgcheck=0\nmetadata_expire=1\n' >"$root/etc/yum.repos.d/base.repo"
}

# After mmdebstrap, which needs dpkg to the last. Nothing in a test may work because of it.
el_without_apt() {
	rm -f "$1"/usr/bin/{apt,dpkg,deb-systemd}* "$1"/usr/sbin/dpkg*
	rm -rf "$1"/etc/apt "$1"/var/lib/{apt,dpkg} "$1"/var/cache/{apt,debconf} "$1"/usr/share/{doc,man,locale}/*
}
