# shellcheck shell=bash
# The RPM, by the %post section of conf/provisioning/kickstart.cfg. The nodes have no firewalld.
# Needs: new nodes
# shellcheck source=routes.sh
. "$LAB_DIR/cases/routes.sh"
# shellcheck source=signed.sh
. "$LAB_DIR/cases/signed.sh"

run_post() {
	node_exec "$1" bash -c "firewall-offline-cmd() { :; }
		$(signed_copy "$PROVISIONING/kickstart.cfg" | sed -n '/^%post/,/^%end/{/^%/!p}')" >"$LAB_RUN/post.$1" 2>&1 </dev/null
}

installed() {
	signed_repository
	on_all run_post || wrong "$(tail "$LAB_RUN"/post.*)"
	finish_as_printed cc1 "$LAB_RUN/post.cc1"
}

t_run "dnf installs three nodes, and the printed step is run" installed
t_route RPM
signed_end
