# shellcheck shell=bash
# Gives the nodes what `apply --cluster` needs. It is sourced by cases and is none itself; it needs only lib.sh.

# ssh_between_nodes: every node runs sshd and has sudo, and root has a key and knows the host keys of all nodes.
ssh_between_nodes() {
	local node key=$LAB_RUN/ssh-key
	[ ! -e "$LAB_RUN/known_hosts" ] || return 0
	unpack_on_nodes openssh-server openssh-client sudo
	on_all node_exec sh -ec 'useradd --system sshd; cp /usr/share/openssh/sshd_config /etc/ssh/
		ssh-keygen -q -t ed25519 -N "" -f /etc/ssh/ssh_host_ed25519_key; rm /etc/init.d/ssh; systemctl enable ssh.service'
	for node in $(node_names); do
		printf '%s,%s %s\n' "$node" "$(node_address "$node")" "$(node_exec "$node" cat /etc/ssh/ssh_host_ed25519_key.pub)"
	done >"$LAB_RUN/known_hosts"
	node_exec cc1 sh -ec 'ssh-keygen -q -t ed25519 -N "" -f /run/key; cat /run/key; rm /run/key /run/key.pub' >"$key"
	for node in $(node_names); do
		ssh_give_key "$node" root
		node_exec "$node" systemctl start ssh.service
	done
}

# unpack_on_nodes PACKAGE...: the nodes get the files of these Debian packages. That takes a fraction of the time that apt needs, and
# also works on the nodes like Enterprise Linux, which have no such packages.
unpack_on_nodes() {
	local package suite=${LAB_SUITE:-}
	LAB_SUITE=${suite#el} "$LAB" prepare
	LAB_SUITE=${suite#el} "$LAB" fetch --into "$LAB_RUN/unpacked-$1" "$@"
	for package in "$LAB_RUN/unpacked-$1"/*.deb; do
		dpkg-deb --fsys-tarfile "$package" >"$LAB_RUN/unpacked.tar"
		on_all unpack_on
	done
}
unpack_on() { node_exec "$1" tar -x --keep-directory-symlink --skip-old-files -C / <"$LAB_RUN/unpacked.tar"; }

# ssh_give_key NODE USER: that user has the key, may be logged in to with it, and knows the hosts.
ssh_give_key() {
	node_exec "$1" runuser -u "$2" -- sh -ec 'umask 077; cd; mkdir -p .ssh; cd .ssh; cat >id_ed25519; ssh-keygen -y -f id_ed25519 >authorized_keys' \
		<"$LAB_RUN/ssh-key"
	node_exec "$1" runuser -u "$2" -- sh -ec 'cd; cat >.ssh/known_hosts' <"$LAB_RUN/known_hosts"
}
