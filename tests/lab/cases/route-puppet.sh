# shellcheck shell=bash
# The manual's manifest, run by Puppet on each node. There is no server, and Facter asks for no cloud's metadata.
# Needs: nodes with the dependencies
# shellcheck source=routes.sh
. "$LAB_DIR/cases/routes.sh"
# shellcheck source=manual-steps.sh
. "$LAB_DIR/cases/manual-steps.sh"

MODULE=$LAB_RUN/modules/cmonha

# offer NAME: the module gets a new certificate for NAME.example.com.
offer() {
	quietly env -C "$LAB_RUN" "$LAB_DIR/issue-certificate" "$1" '90 days' "$1.example.com"
	cat "$LAB_RUN/$1".{crt,key} >"$MODULE/files/ui.pem"
}
presents() { node_exec client timeout 20 openssl s_client -connect "$(node_address "$1"):81" </dev/null 2>/dev/null | grep -q "^subject=CN *= *$2\$"; }

prepared() {
	on_all node_exec sh -ec 'ln -s /dev/null /etc/systemd/system/puppet.service; mkdir -p /etc/facter
		echo "facts: { blocklist: [EC2, az_metadata, gce, cloud] }" >/etc/facter/facter.conf'
	"$LAB" fetch puppet-agent
	LAB_PACKAGE=puppet-agent "$LAB" install --parallel "${NODES[@]}"
	mkdir -p "$MODULE"/{manifests,files}
	manual_block 7 'Use an agent such as Puppet or Salt' 1 >"$MODULE/manifests/init.pp"
	cluster_file | sed 's|^forward = .*|follow = yes\ncertificate = /etc/cmonha-ui/ui.pem\nshared_login = yes|' >"$MODULE/files/cluster.conf"
	printf '%s\n' 'admin one secret' 'stats another' >"$MODULE/files/stats.passwords"
	offer first
}

# agent NODE STATUS: Puppet exits with 0 without a change, with 2 after one, and with 4 after a failure.
agent() {
	local status=0 log=$LAB_RUN/agent.$1
	tar -c -C "$LAB_RUN" modules | node_exec "$1" tar -x -C /root
	node_exec "$1" puppet apply --color false --detailed-exitcodes --show_diff --modulepath /root/modules -e 'include cmonha' \
		>"$log" 2>&1 </dev/null || status=$?
	[ "$status" = "$2" ] || wrong "$1: exit status $status, not $2: $(cat "$log")"
	! grep -e 'PRIVATE KEY' -e 'one secret' "$log" || wrong "the output shows a secret"
}

first_run() {
	agent cc1 2
	agent cc2 2 &
	agent cc3 2
	wait $!
	all_well
	shows "$(settled_leader)"
	on_all agent 0
}

new_certificate() {
	offer second
	agent cc3 2
	wait_until 5 presents cc3 second || wrong "cc3 serves the previous certificate"
	agent cc3 0
}

emergency_edit() {
	manual_run cc3 'I need ClusterControl now, and suspect this package' 1
	agent cc3 2
	node_exits 0 cc3 grep :10001 "$YAML"
}

invalid_file() {
	echo 'misspelt = yes' >>"$MODULE/files/cluster.conf"
	agent cc3 4
	node_exits 1 cc3 grep misspelt /etc/cmonha-ui/cluster.conf
}

t_run "three machines with Puppet, and the module of the manual" prepared
t_run "the agents set up the cluster, one first and two at once; their next run changes nothing" first_run
t_run "an agent installs a certificate for another name" new_certificate
t_run "an agent undoes the emergency edit of ccmgr.yaml" emergency_edit
t_run "an invalid cluster file is not written" invalid_file
