# shellcheck shell=bash
# Packages named cmonha-ui that have no files.
#
# empty_deb, empty_rpm VERSION [DESCRIPTION]: make one below the current directory, and print its path. REQUIRES has its
# dependencies, separated by commas.

empty_deb() {
	install -d -m 0755 "deb-$1/DEBIAN"
	printf 'Package: cmonha-ui\nVersion: %s\nArchitecture: %s\nMaintainer: none\nDescription: %s\n%s' \
		"$1" "$(dpkg --print-architecture)" "${2:-none}" "${REQUIRES:+Depends: $REQUIRES$'\n'}" >"deb-$1/DEBIAN/control"
	SOURCE_DATE_EPOCH=1 dpkg-deb --root-owner-group -Zgzip -b "deb-$1" "built $1.deb" >/dev/null
	echo "built $1.deb"
}

empty_rpm() {
	printf 'Name: cmonha-ui\nVersion: %s\nRelease: 1\nSummary: %s\nLicense: MIT\nBuildArch: noarch\n%s\n%%description\n%%files\n' \
		"$1" "${2:-none}" "${REQUIRES:+Requires: $REQUIRES}" >spec
	rpmbuild -bb --define "_topdir $PWD/rpm" spec >rpmbuild.log 2>&1
	echo "rpm/RPMS/noarch/cmonha-ui-$1-1.noarch.rpm"
}
