# shellcheck shell=bash
# The offline bundle, with a cluster file that has only the required keys. tests/repo/offline tests the installer itself.
# Needs: new nodes
# shellcheck source=routes.sh
. "$LAB_DIR/cases/routes.sh"

install_bundle() {
	"$LAB" copy "$2" "$1:/srv/bundle.run"
	cluster_file | sed '/^\[ui\]/,/^$/d' | node_exec "$1" sh -c 'cat >/srv/cluster.conf'
	node_exec "$1" sh /srv/bundle.run /srv/cluster.conf >"$LAB_RUN/bundle.$1" 2>&1 </dev/null
}

bundled() {
	local bundle
	bundle=$("$LAB_DIR/../../src/release/bundle" "$LAB_RUN/bundle" "$(cat "$(node_dir cc1)/suite")" "$PACKAGE")
	on_all install_bundle "$bundle" || wrong "$(tail "$LAB_RUN"/bundle.cc?)"
	finish_as_printed cc1 "$LAB_RUN/bundle.cc1"
}

t_run "the bundle is installed on three nodes, and the printed step is run" bundled
t_route bundle
