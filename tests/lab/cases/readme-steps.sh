# shellcheck shell=bash
# Runs the installation commands of README.md as they stand. The case readme and the demo source it; it needs only lib.sh.
# shellcheck source=ssh.sh
. "$LAB_DIR/cases/ssh.sh"

# readme_commands: prints the installation. Its first line is for every node, and the others for one.
readme_commands() { example_in README.md cmonha-ui 'cmonha-ui init'; }

# readme_run LINES NODE: runs those lines of the block, as sed numbers them, in root's home directory.
readme_run() {
	local commands
	commands=$(readme_commands | sed -n "$1p")
	[ -n "$commands" ] || wrong "README.md has no line $1 in its installation"
	node_exec "$2" env DEBIAN_FRONTEND=noninteractive bash -exc "cd; $commands" </dev/null
}

# readme_set_up NODE: runs all that follows the installation of the package.
readme_set_up() { readme_run '2,$' "$1"; }

# readme_install DEB: installs the package on all nodes at once. The administrator answers apt with yes.
readme_install() { on_all readme_install_on "$1"; }
readme_install_on() {
	"$LAB" copy "$2" "$1:/root/${2##*/}" &&
		node_exec "$1" sh -c 'echo "APT::Get::Assume-Yes true;" >/etc/apt/apt.conf.d/yes' &&
		readme_run 1 "$1"
}
