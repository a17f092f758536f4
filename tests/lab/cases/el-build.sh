# shellcheck shell=bash
# The first of the README's two commands for an RPM, on a node like Enterprise Linux. Empty packages stand for the compiler and
# the libraries' headers, so this shows what dnf is asked for and where it finds it; it does not build anything.
# shellcheck source-path=SCRIPTDIR source=../parts/el.sh
. "$LAB_DIR/parts/el.sh"
# shellcheck source=common.sh
. "$LAB_DIR/cases/common.sh"

# stand_in_repository NAME: a repository in /srv/NAME of cc3, with one package that provides the lines of the standard input.
stand_in_repository() {
	local top=$LAB_RUN/$1
	mkdir "$top"
	rpm_provides >"$top/provides"
	el_build "$top" el-base "provides $top/provides" "stand_in $1"
	createrepo_c --quiet "$top/RPMS"
	tar -c -C "$top/RPMS" . | node_exec cc3 sh -c "mkdir /srv/$1 && tar -x -C /srv/$1"
}

# add_repository ID DIRECTORY ENABLED
add_repository() {
	printf '[%s]\nname=%s\nbaseurl=file:///srv/%s\nenabled=%s\ngpgcheck=0\n' "$1" "$1" "$2" "$3" |
		node_exec cc3 sh -c "cat >/etc/yum.repos.d/$2.repo"
}

setup_on_el() {
	local setup=/srv/source/src/release/setup in_crb='^(jansson|libyaml)-devel ' id
	tar -c -C "$LAB_DIR/../.." src/release rpm tests/setup tests/lab/lib.sh tests/run/tap.sh | node_exec cc3 sh -c 'mkdir /srv/source && tar -x -C /srv/source'
	target_packages el9 build | grep -vE "$in_crb" | stand_in_repository appstream
	target_packages el9 build | grep -E "$in_crb" | stand_in_repository crb
	add_repository appstream appstream 1

	node_exits 1 cc3 setpriv --reuid 65534 "$setup"
	said 'missing packages: rpm-build' 'run this as root'
	node_exits 1 cc3 "$setup"
	said 'are in the repository CRB'
	for id in crb ol9_codeready_builder codeready-builder-for-rhel-9-x86_64-rpms {,rhui-}codeready-builder-for-rhel-9-x86_64-rhui-rpms; do
		add_repository "$id" crb 0
		node_exits 0 cc3 "$setup"
		node_exits 0 cc3 rpm -q --whatprovides 'pkgconfig(jansson)' gcc make perl-Test-Harness
		! prints "$id" cc3 dnf -q repolist || wrong "$id stays enabled"
		node_exits 0 cc3 setpriv --reuid 65534 "$setup" rpm repo bundle
		node_exits 0 cc3 rpm -e crb
	done
}

setup_of_tests_on_el() {
	local purpose
	for purpose in demo-loopback demo-hosts check; do
		node_exits 0 cc3 rpm -e appstream
		node_exits 0 cc3 /srv/source/tests/setup "$purpose"
		said '^installing: .*gcc'
		node_exits 0 cc3 rpm -q --whatprovides 'pkgconfig(jansson)' gcc haproxy python3
		node_exits 0 cc3 setpriv --reuid 65534 /srv/source/tests/setup "$purpose"
		node_exits 0 cc3 rpm -e crb
	done
	node_exec cc3 sh -c 'rpm -e appstream && rm /etc/yum.repos.d/appstream.repo /etc/yum.repos.d/crb.repo'
}

t_run "src/release/setup installs the BuildRequires by dnf, also from CRB under each of its names" setup_on_el
t_run "make demo and make check install what they need by dnf" setup_of_tests_on_el
