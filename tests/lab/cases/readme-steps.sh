# shellcheck shell=bash
# Runs the installation commands of README.md as they stand. The case readme and the demo source it; it needs only lib.sh.
# shellcheck source=ssh.sh
. "$LAB_DIR/cases/ssh.sh"

# readme_run WORDS NODE: runs the step that has these words, in root's home directory. The package's questions stay unanswered.
readme_run() {
	local commands
	commands=$(example_in README.md Install "$1") || return
	node_exec "$2" env DEBIAN_FRONTEND=noninteractive \
		bash -exc "sudo() { command sudo --preserve-env=DEBIAN_FRONTEND \"\$@\"; }; cd; $commands" </dev/null
}

# readme_set_up NODE: runs all that follows the installation of the package.
readme_set_up() { readme_run 'cmonha-ui init' "$1"; }

# readme_install DEB: installs the package on all nodes at once. The administrator answers apt with yes.
readme_install() { on_all readme_install_on "$1"; }
readme_install_on() {
	"$LAB" copy "$2" "$1:/root/${2##*/}" &&
		node_exec "$1" sh -c 'echo "APT::Get::Assume-Yes true;" >/etc/apt/apt.conf.d/yes' &&
		readme_run 'apt install' "$1"
}
