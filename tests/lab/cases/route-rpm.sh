# shellcheck shell=bash
# The RPM, by the %post section of conf/provisioning/kickstart.cfg, and then by the commands of cmonha-ui(7). The nodes have no firewalld.
# Needs: new nodes
# shellcheck source=routes.sh
. "$LAB_DIR/cases/routes.sh"
# shellcheck source=signed.sh
. "$LAB_DIR/cases/signed.sh"
# shellcheck source=manual-steps.sh
. "$LAB_DIR/cases/manual-steps.sh"

run_post() {
	node_exec "$1" bash -c "firewall-offline-cmd() { :; }
		$(signed_copy "$PROVISIONING/kickstart.cfg" | sed -n '/^%post/,/^%end/{/^%/!p}')" >"$LAB_RUN/post.$1" 2>&1 </dev/null
}

installed() {
	signed_repository
	on_all run_post || wrong "$(tail "$LAB_RUN"/post.*)"
	finish_as_printed cc1 "$LAB_RUN/post.cc1"
}

# The administrator has copied all that "make rpm" has built, and answers dnf with yes.
install_file() {
	local file
	node_exec "$1" sh -ec 'dnf remove -y -q cmonha-ui; rm -rf /etc/cmonha-ui /etc/yum.repos.d/cmonha-ui.repo'
	for file in "${PACKAGE%/*}"/*.rpm; do "$LAB" copy "$file" "$1:/root/${file##*/}"; done
	node_exec "$1" sh -c "cd && yes | $(manual_block 7 'Install on Rocky, Alma or RHEL' 'dnf install')"
}

installed_by_the_manual() {
	quietly on_all install_file
	manual_run cc1 Install 1
	said '^verify: OK'
	socket_serves cc1 || wrong "no socket of systemd starts the check"
}

t_run "dnf installs three nodes, and the printed step is run" installed
t_route RPM
t_run "the manual's commands for Enterprise Linux install three nodes" installed_by_the_manual
t_route "the manual"
signed_end
