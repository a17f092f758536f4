# shellcheck shell=bash
# The first apply by an administrator whose sudo asks for a password, behind the real ufw and firewalld. Root has no ssh.
# Needs: new nodes
# shellcheck source=operator.sh
. "$LAB_DIR/cases/operator.sh"

INIT="sudo cmonha-ui init --force --certificate self-signed --node cc1=$LAB_NET.101,cc2=$LAB_NET.102,cc3=$LAB_NET.103"

prepare_node() {
	add_operator "$1"
	node_exec "$1" mkdir -p /run/faillock
	# With this option sudo enters PAM even under -n, as version 1.9.9 of Ubuntu 22.04 does.
	node_exec "$1" sh -c 'echo Defaults noninteractive_auth >/etc/sudoers.d/pam'
	# Unlike the usual stack, this one keeps the failures after a success, so that they can be counted.
	printf 'auth %s\n' 'sufficient pam_unix.so nodelay' 'requisite pam_faillock.so authfail nodelay' 'required pam_deny.so' |
		node_exec "$1" sed -i -e '/common-auth/{r /dev/stdin' -e 'd}' /etc/pam.d/sudo
}
prepare() {
	quietly ssh_between_nodes
	quietly "$LAB" fetch ufw firewalld
	quietly "$LAB" install --parallel "${NODES[@]}"
	on_all prepare_node
	dba_types 73 "${INIT#sudo } --vip $LAB_VIP/24"
	said 'run this command with sudo'
	dba_types 0 "$INIT --vip $LAB_VIP/24" "$PASSWORD"
	said 'without sudo'
	dba_types 0 'cmonhachk --version'
}

# failures "N N N": each node has counted that many failed logins since the last call.
failures() {
	local node counted
	counted=$(for node in "${NODES[@]}"; do
		node_exec "$node" sh -c 'faillock --user dba | grep -c "V$"; faillock --user dba --reset'
	done | xargs)
	[ "$counted" = "$1" ] || wrong "failed logins: $counted, not $1"
}

refusals() {
	note_states
	dba_types 69 'cmonha-ui apply --cluster' wrong
	said '^cc1: cannot become root .*refused the password' 'no node was changed'
	failures '1 0 0'
	set_dba_password cc2 other
	set_dba_password cc3 other
	dba_types 69 'cmonha-ui apply --cluster' "$PASSWORD"
	said '^cc2: cannot become root .*refused the password' 'no node was changed'
	failures '0 1 0'
	on_all set_dba_password "$PASSWORD"
	for node in "${NODES[@]}"; do is_as_noted "$node"; done
}

no_password() {
	dba_types 69 'cmonha-ui apply --cluster' ''
	said 'no password was typed'
	dba_types 75 'cmonha-ui apply --cluster' $'\003'
	dba_types 69 'setsid -w cmonha-ui apply --cluster'
	said 'type it at a terminal'
	failures '0 0 0'
}

other_host() {
	printf 'Host cc2 %s\nHostName %s\n' "$(node_address cc2)" "$(node_address cc3)" | node_exec cc1 sh -c 'cat >/home/dba/.ssh/config'
	set_dba_password cc3 other
	dba_types 69 'cmonha-ui apply --cluster --skip cc3' "$PASSWORD"
	said "^cc2: .*does not have this node's address"
	failures '0 0 0'
	set_dba_password cc3 "$PASSWORD"
	node_exec cc1 rm /home/dba/.ssh/config
}

# Both firewalls admit only ssh and the simulated elections, ufw in either direction, and the client to the web UI. They
# also have a rule against the health check.
close_ufw() {
	LAB_PACKAGE=ufw "$LAB" install "$1"
	node_exec "$1" sh -ec 'sed -i -E "s/^(IPT_SYSCTL|IPT_MODULES)=.*/\1=/" /etc/default/ufw; ufw logging off
		for way in in out; do ufw allow $way 22/tcp; ufw allow $way 9502/udp; done
		ufw allow proto tcp from 10.0.0.10 to any port 443
		ufw deny 9201/tcp; ufw default deny outgoing; ufw --force enable'
}
close_firewalld() {
	LAB_PACKAGE=firewalld "$LAB" install "$1"
	node_exec "$1" sh -ec 'sed -i "s/^IPv6_rpfilter=.*/IPv6_rpfilter=no/" /etc/firewalld/firewalld.conf; systemctl restart firewalld
		firewall-cmd --permanent --add-port=9502/udp
		firewall-cmd --permanent --add-rich-rule="rule port port=9201 protocol=tcp drop"
		firewall-cmd --permanent --add-rich-rule="rule family=ipv4 source address=10.0.0.10 service name=https accept"
		firewall-cmd --reload'
}
paste_rules() { sed -n "/run on $1:\$/,/^[^ ]/{ /^    /p }" "$LAB_RUN/said" | node_exec "$1" bash -e >/dev/null; }

firewalls() {
	quietly close_ufw cc1
	quietly close_firewalld cc2
	dba_types 0 'cmonha-ui apply --cluster --dry-run' "$PASSWORD"
	said '^cc1: ufw is active' '^cc2: firewalld is active' '^    sudo ufw prepend allow out' '^    #sudo ufw allow from YOUR_NETWORK'
	never_said 'cc3: .* is active'
	on_all paste_rules
	dba_types 0 'cmonha-ui apply --cluster' "$PASSWORD"
	said '^verified: 3 nodes'
	failures '0 0 0'
	dba_types 0 'sudo cmonha-ui verify' "$PASSWORD"
	for node in "${NODES[@]}"; do
		node_exits 0 "$node" cmonha-ui verify
		! node_exec "$node" journalctl | grep -F "$PASSWORD" || wrong "the journal of $node has the password"
	done
	dba_types 0 'cmonha-ui status --cluster'
	shows "$(leader)"
	move_address
	shows "$(leader)"
}

unreachable_address() {
	dba_types 0 "$INIT --vip 10.0.1.200/24" "$PASSWORD"
	said 'Kept the existing'
	dba_types 0 'cmonha-ui apply --cluster' "$PASSWORD"
	said '^applied: 3 nodes' 'gets no page through the virtual IP: https://10.0.1.200/'
	never_said verified
	prints '10.0.1.200 is outside the subnets' "$(vip_holders 10.0.1.200)" cmonha-ui verify || wrong "the holder has no doubt"
}

# The command starts the agent on this host twice.
undone() {
	dba_types 0 'env CMONHA_UI_AUTHOR=pipeline cmonha-ui rollback --cluster' "$PASSWORD"
	said "^verified: 3 nodes .* has the virtual IP $LAB_VIP"
	wait_until 5 prints '"kind":"rollback".*"author":"pipeline on cc1"' cc2 journalctl -t cmonha-ui || wrong "the named author is not logged"
	failures '0 0 0'
}

t_run "an ordinary user finds both programs, and init says where sudo belongs" prepare
t_run "the first refusal of the password ends the command, and counts as one failed login" refusals
t_run "an empty answer, Ctrl-C and a missing terminal count as none" no_password
t_run "a host that is not the node gets no password" other_host
t_run "the printed firewall rules are enough, and the password is typed once" firewalls
t_run "an unreachable virtual IP is applied, but not called verified" unreachable_address
t_run "rollback --cluster undoes that, and the password is typed once" undone
