# shellcheck shell=bash
# The README's installation at a regulated site; ../harden has its baseline. The administrator needs a password for sudo, root
# has no ssh, firewalld drops by default, OpenSSL has only its FIPS provider, and rsyslog keeps all that a central log would get.
# It needs LAB_SUITE=trixie, because Debian 12 has no FIPS provider.
# Needs: new nodes
# shellcheck source=partial.sh
. "$LAB_DIR/cases/partial.sh"
# shellcheck source=manual-steps.sh
. "$LAB_DIR/cases/manual-steps.sh"

ADMINISTRATOR=op1 PASSWORD=Lab-pass-1
SMALLEST='The smallest installation'

# administrator_types NODE COMMANDS: runs them at a terminal, in the administrator's login shell, and types the password at each prompt.
administrator_types() {
	local output=$LAB_RUN/terminal.$1 status=0
	node_exec "$1" sh -c 'cat >/opt/commands; chmod 644 /opt/commands' <<<"$2"
	printf "$PASSWORD\\n%.0s" 1 2 3 |
		node_exec "$1" runuser --login $ADMINISTRATOR --command 'python3 /opt/typed bash -e /opt/commands' >"$output" || status=$?
	tr -d '\r' <"$output" >"$LAB_RUN/said"
	[ "$status" = 0 ] || wrong "$1: $2: exit status $status: $(tail -n 30 "$output")"
}

# centrally_logged NODE PATTERN...: one line of its central log matches all the patterns.
centrally_logged() { wait_until 5 has_line "$@" || wrong "$1 has no line with ${*:2}: $(changes "$1")"; }
has_line() {
	local lines pattern
	lines=$(node_exec "$1" cat /var/log/central.log)
	for pattern in "${@:2}"; do lines=$(grep -aE -- "$pattern" <<<"$lines") || return; done
}
changes() { node_exec "$1" grep -aE ' cmonha-ui [0-9]+ - - +\{' /var/log/central.log; }
# show_changes NODE COUNT: prints its latest lines, for whoever reads the test's output.
show_changes() { changes "$1" | tail -n "$2" | sed 's/^/      /'; }

# The package's questions stay unanswered, and the administrator answers apt with yes.
harden_node() {
	"$LAB" copy "$LAB_DIR/harden" "$1:/root/harden"
	"$LAB" copy "$LAB_DIR/typed" "$1:/opt/typed"
	node_exec "$1" /root/harden $ADMINISTRATOR $PASSWORD
	node_exec "$1" sh -ec "echo 'APT::Get::Assume-Yes true;' >/etc/apt/apt.conf.d/yes; chmod 755 /opt/typed
		echo 'debconf debconf/frontend select Noninteractive' | debconf-set-selections"
	node_exec "$1" runuser -u $ADMINISTRATOR -- sh -c "cat >/home/$ADMINISTRATOR/${PACKAGE##*/}" <"$PACKAGE"
}
give_key() {
	node_exec "$1" runuser -u $ADMINISTRATOR -- sh -ec 'umask 077; cd; mkdir -p .ssh; cat >.ssh/id_ecdsa
		ssh-keygen -y -f .ssh/id_ecdsa >.ssh/authorized_keys' <"$LAB_RUN/ssh-key"
	node_exec "$1" sh -c 'umask 022; cat >/etc/ssh/ssh_known_hosts' <"$LAB_RUN/known_hosts"
}
reboot_node() { "$LAB" shutdown "$1" && "$LAB" boot "$1"; }
is_hardened() {
	node_exits 0 "$1" sh -c '! echo | openssl md5 && openssl list -providers | grep -x "  fips"'
	node_exits 0 "$1" sh -ec 'firewall-cmd --state; findmnt -no OPTIONS /tmp | grep noexec; sshd -T | grep -x "permitrootlogin no"'
}

hardened() {
	local node
	# shellcheck disable=SC2046 # a list
	quietly "$LAB" fetch $("$LAB_DIR/harden" --packages)
	quietly on_all harden_node
	node_exec cc1 sh -ec 'ssh-keygen -q -t ecdsa -N "" -f /run/key; cat /run/key; rm /run/key*' >"$LAB_RUN/ssh-key"
	for node in "${NODES[@]}"; do
		echo "$node,$(node_address "$node") $(node_exec "$node" cat /etc/ssh/ssh_host_ecdsa_key.pub)"
	done >"$LAB_RUN/known_hosts"
	on_all give_key
	quietly on_all reboot_node
	for node in "${NODES[@]}"; do is_hardened "$node"; done
}

# The rules for the nodes' own zone are enough.
paste_rules() { administrator_types "$1" "$(sed -n "/run on $1:\$/,/^[^ ]/{ /^    .*--zone=drop/p }" "$LAB_RUN/dry-run")"; }

# The README's step 2 sends a site with a firewall to the dry run, which needs the cluster file of step 3.
installation() {
	local set_up node
	set_up=$(example_in README.md Install 'cmonha-ui init')
	on_all administrator_types "$(example_in README.md Install 'apt install')"
	make_leader cc2
	administrator_types cc1 "${set_up%%cmonha-ui apply*}"
	administrator_types cc1 'cmonha-ui apply --cluster --dry-run'
	cp "$LAB_RUN/said" "$LAB_RUN/dry-run"
	on_all paste_rules
	for node in "${NODES[@]}"; do ! changes "$node" || wrong "$node has logged a change before the first apply"; done
	administrator_types cc1 "cmonha-ui apply${set_up#*cmonha-ui apply}"
	said '^verify: OK'
	shows cc2
	all_well
	for node in "${NODES[@]}"; do centrally_logged "$node" "\"kind\":\"apply\",\"node\":\"$node\",\"author\":\"op1 on cc1\""; done
}

failover() {
	local active
	active=$(holder)
	make_leader "$active"
	new_login
	"$LAB" power-off "$active"
	relieved holder_is_not "$active"
	"$LAB" boot "$active"
	serves "$active" 60
	all_well
}

drain() {
	local active
	active=$(holder)
	administrator_types "$active" 'sudo cmonha-ui drain --reason "kernel update"; sudo cmonha-ui undrain'
	relieved holder_is_not "$active"
	centrally_logged "$active" '"kind":"drain"' '"author":"op1"' '"reason":"kernel update"'
	centrally_logged "$active" '"kind":"undrain"' '"author":"op1"'
	show_changes "$active" 2
}

page_status() { node_exec client curl -sk -m 20 -o /dev/null -w '%{http_code}' -u "$2" "$(site_of "$1"):9600/"; }
page_password() { node_exec cc1 sed -n 's/^stats //p' /etc/cmonha-ui/stats.passwords; }

# sudo records all that its commands read and print, so the manual's recipe must pass no password through it.
new_passwords() {
	local old new node
	old=$(page_password)
	administrator_types cc1 "$(manual_block 7 "Change the cluster page's password" 1)"
	new=$(page_password)
	for node in "${NODES[@]}"; do
		centrally_logged "$node" '"author":"op1 on cc1"' '"change":"passwords"'
		[ "$(page_status "$node" "stats:$new")" = 200 ] || wrong "$node refuses the new password"
		[ "$(page_status "$node" "stats:$old")" = 401 ] || wrong "$node accepts the old password"
		centrally_logged "$node" "login failed: client=$LAB_NET.10 port=9600 user=stats failures=1"
		! node_exec "$node" find /var/log -type f -exec zgrep -alF -e "$old" -e "$new" {} + | grep . || wrong "a log of $node has a password"
	done
}

# The inspection's unit has a sandbox of its own, and lets the journal keep only some priorities.
renewal() {
	administrator_types cc1 'sudo cmonha-ui certificate --force; sudo systemctl start cmonha-ui-inspect; cmonha-ui apply --cluster'
	centrally_logged cc1 '"kind":"certificate"' '"author":"op1"'
	centrally_logged cc1 '"change":"certificate"' '"trigger":"its file was replaced"'
	centrally_logged cc2 '"change":"certificate"' '"author":"op1 on cc1"'
}

automatic_apply() {
	node_exec cc3 sh -ec 'echo "# edited" >>/etc/cmonha-ui/watch.conf; systemctl start cmonha-ui-refresh'
	centrally_logged cc3 '"change":"watch.conf"' '"trigger":".*interface or network'
}

# shellcheck disable=SC2016 # for the inner shell
is_smallest() {
	node_exits 0 "$1" sh -ec 'test ! -e /usr/sbin/xinetd; systemctl is-active cmonha-ui-check.socket
		for unit in haproxy keepalived; do if systemctl is-enabled $unit || systemctl is-active $unit; then exit 1; fi; done'
}

made_smaller() {
	local node
	administrator_types cc1 "sudo sed -i '/^\[check\]/a server = systemd' /etc/cmonha-ui/cluster.conf; cmonha-ui apply --cluster"
	for node in "${NODES[@]}"; do
		centrally_logged "$node" '"settings":\{"\[check\] server":"systemd"\}'
		show_changes "$node" 1
		manual_run "$node" "$SMALLEST" 'apt purge'
		is_smallest "$node"
	done
	new_login
	all_well
}

smallest_from_the_start() {
	make_leader cc1
	administrator_types cc3 'sudo apt purge cmonha-ui haproxy keepalived'
	centrally_logged cc3 '"kind":"remove","node":"cc3","author":"op1"'
	administrator_types cc3 "sudo sh -ec '$(manual_block 7 "$SMALLEST" 'apt install')'"
	administrator_types cc1 'cmonha-ui apply --cluster; sudo cmonha-ui verify'
	is_smallest cc3
	all_well
}

t_run "three nodes are hardened" hardened
t_run "the README's commands: a user gets the leader's data, and every node logs who has applied" installation
t_run "the active node, which also leads, loses power: the user stays logged in" failover
t_run "a drain and its end reach the central log" drain
t_run "new passwords by the manual: the change and a wrong password are logged, but no password" new_passwords
t_run "a new certificate is logged, also where the inspection loads it" renewal
t_run "an automatic apply in its sandbox logs its cause" automatic_apply
t_run "the manual's commands remove xinetd and switch off Debian's own services" made_smaller
t_run "a purge is logged, and the manual's commands install a node without those services" smallest_from_the_start
