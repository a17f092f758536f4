# shellcheck shell=bash
# The README's commands with the sudo and the core utilities of Ubuntu 26.04, which are sudo-rs and uutils. Debian testing has both,
# so run this file with LAB_SUITE=forky. The administrator is an ordinary user with a password, and root has no ssh.
# Needs: new nodes
# shellcheck source=operator.sh
. "$LAB_DIR/cases/operator.sh"
# shellcheck source=readme-steps.sh
. "$LAB_DIR/cases/readme-steps.sh"

# Debian installs these programs beside the usual ones, whereas Ubuntu gives them the usual names.
replace_programs() {
	# shellcheck disable=SC2016 # for the inner shell
	node_exec "$1" sh -ec 'cd /usr/lib/cargo/bin
		chmod u+s sudo
		ln -sf "$PWD/sudo" /usr/bin/sudo
		for program in coreutils/*; do
			[ ! -e "/usr/bin/${program#*/}" ] || ln -sf "$PWD/$program" /usr/bin/
		done'
	prints sudo-rs "$1" sudo --version || wrong "$1 does not use sudo-rs"
	prints uutils "$1" /usr/bin/install --version || wrong "$1 does not use uutils"
}

prepare() {
	quietly ssh_between_nodes
	quietly unpack_on_nodes sudo-rs rust-coreutils
	on_all replace_programs
	on_all add_operator
}

installation() {
	quietly readme_install "$PACKAGE"
	make_leader cc2
	example_in README.md Install 'cmonha-ui init' | node_exec cc1 sh -c 'cat >/opt/readme'
	dba_types 0 'bash -e /opt/readme' "$PASSWORD" "$PASSWORD" "$PASSWORD"
	said '^verified: 3 nodes' '^verify: OK'
	shows cc2
	all_well
}

refusals() {
	dba_types 69 'cmonha-ui apply --cluster' wrong
	said '^cc1: cannot become root .*refused the password'
	node_exits 0 cc2 gpasswd --delete dba sudo
	dba_types 69 'cmonha-ui apply --cluster' "$PASSWORD"
	said '^cc2: cannot become root .*let sudo run "/usr/sbin/cmonha-ui hook cluster-agent"'
	node_exec cc2 sh -c 'cat >/etc/sudoers.d/dba' <<<'dba ALL = (root) NOPASSWD: /usr/sbin/cmonha-ui hook cluster-agent'
	dba_types 0 'cmonha-ui apply --cluster' "$PASSWORD"
}

package_scripts() {
	local apt=(env DEBIAN_FRONTEND=noninteractive apt-get -y -q)
	node_exits 0 cc3 "${apt[@]}" install --reinstall "/root/${PACKAGE##*/}"
	all_well
	node_exits 0 cc3 "${apt[@]}" purge cmonha-ui
	node_exits 1 cc3 test -e /var/lib/cmonha-ui
	node_exits 1 cc3 grep cmonhachk /etc/services
	shows cc2
}

t_run "the nodes use sudo-rs and uutils" prepare
t_run "the README's commands, typed by a user with a password: a user gets the leader's data" installation
t_run "each refusal of sudo-rs is explained, and the advised rule helps" refusals
t_run "the package's scripts reinstall and purge it" package_scripts
