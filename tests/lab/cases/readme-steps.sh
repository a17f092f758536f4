# shellcheck shell=bash
# Runs the installation commands of README.md as they stand. The case readme and the demo source it; it needs only lib.sh.
# shellcheck source=ssh.sh
. "$LAB_DIR/cases/ssh.sh"

README=$LAB_DIR/../../README.md

# readme_run NAME NODE: the block after the comment "readme: NAME", in root's home directory.
readme_run() {
	local commands
	commands=$(sed -n "/^<!-- readme: $1 -->\$/,/^\$/{ /^\(<!--\|\`\`\`\)/!p }" "$README")
	[ -n "$commands" ] || wrong "README.md has no block \"$1\""
	node_exec "$2" env DEBIAN_FRONTEND=noninteractive bash -exc "cd; $commands" </dev/null
}

# readme_install DEB: on all nodes at once. The administrator answers apt with yes.
readme_install() { on_all readme_install_on "$1"; }
readme_install_on() {
	"$LAB" copy "$2" "$1:/root/${2##*/}" &&
		node_exec "$1" sh -c 'echo "APT::Get::Assume-Yes true;" >/etc/apt/apt.conf.d/yes' &&
		readme_run 'every node' "$1"
}
