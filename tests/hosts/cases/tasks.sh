# shellcheck shell=sh disable=SC2154 # the variables are those of tests/cli/one
# The tasks of cmonha-ui-tasks(7) that involve ClusterControl itself, in the manual's order: a node's reboot, ClusterControl's
# upgrade, the replacement of a dead node, leaving and joining CMON HA, and a separate proxy.
# LAB_CCMGR=FILE runs them with the real web UI server.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

NODES='cc1 cc2 cc3' YAML=/usr/share/ccmgr/ccmgr.yaml TASKS=conf/man/cmonha-ui-tasks.7.md

# The hosts have no sshd, so cc1 gets an ssh that runs the command on the host with that address.
give_ssh() {
	put cc1 /usr/bin/ssh <<-END
		#!/bin/sh
		[ "\$1" != -G ] || exec echo "hostname \$3"
		until [ "\$1" = -- ]; do shift; done
		node=cc\${2#10.0.0.10}
		shift 2
		exec nsenter -t 1 --mount env HOSTS=$HOSTS "$repository/tests/hosts/host" exec "\$node" "\$@"
	END
	exits 0 cc1 chmod +x /usr/bin/ssh
}

request() { host exec client curl -fsk -m 20 --compressed -b "$here/jar" -c "$here/jar" "https://$VIP:81$1" -d "$2"; }
# works_at NODE: a user who has that node's web UI logs in, and gets the leader's data.
works_at() {
	printf '%s\tFALSE\t/\tTRUE\t0\tcmonha.node\t%s\n' "$VIP" "$1" >jar
	[ "$(host exec client curl -sk -m 20 -b "$here/jar" "https://$VIP:81/node.txt")" = "$1" ] &&
		request /proxy/auth/login '{"username":"dba","password":"secret"}' &&
		request /single/v2/clusters '{"operation":"getAllClusterInfo"}' | jq -e '.request_status == "Ok"'
}
is_well() { host exec cc1 cmonha-ui status --cluster >out 2>err; }
all_work() {
	eventually "the cluster has no problem" is_well || cat out
	for each; do eventually "a user can work at $each" works_at "$each"; done
}
start_web_ui() {
	exits 0 "$1" systemctl start cmon-proxy
	await_web_ui "$1"
}
# takes_step NODE TASK WORDS: runs the task's example that has these words.
takes_step() {
	example "$TASKS" "$2" "$3"
	exits 0 "$1" sh -c "apt() { :; }; reboot() { :; }; $(cat example)"
}
# repeats_verify NODE: the task has come to verify while that controller is still starting.
repeats_verify() {
	exits 1 "$1" cmonha-ui verify
	is "verify allows that the controller is starting" grep "$1: .*refuses connections.*still starting" out
	end_start "$1"
	eventually "verify passes when it is repeated" host exec "$1" cmonha-ui verify
}

LAB_UI=ccmgr host up cc1 cc2 cc3
start_controllers "$NODES"
give_ssh
configure cc1 "$NODES" ui.forward=81:443 ui.certificate=/etc/cmonha-ui/certificate.pem ui.shared_login=yes
exits 0 cc1 cmonha-ui certificate
exits 0 cc1 cmonha-ui apply --cluster
all_work cc1 cc2 cc3

# Patch a node.
slow_start cc3
takes_step cc3 'Patch a node' reboot
host power-off cc3 >/dev/null
host boot cc3
takes_step cc3 'Patch a node' undrain
says out 'cc3 is no longer drained'
repeats_verify cc3

# Upgrade ClusterControl. Its packages restart both servers, and at worst write the original URL into ccmgr.yaml.
slow_start cc1
for node in cc3 cc2 cc1; do
	exits 0 "$node" cmonha-ui drain --for 1h
	exits 0 "$node" systemctl stop cmon-proxy cmon
	exits 0 "$node" sed -i 's/url: .*:10001.*/url: 127.0.0.1:9501/' "$YAML"
	# The hosts have no path units.
	exits 0 "$node" systemctl start cmonha-ui-follow.service
	exits 0 "$node" systemctl start cmon
	start_web_ui "$node"
	eventually "$node reports its web UI" reports "$node" 'any(.problems[]; .kind == "not-following")'
	takes_step "$node" 'Upgrade ClusterControl' undrain
	[ "$node" != cc1 ] || repeats_verify cc1
	all_work "$node"
	[ "$node" = cc1 ] || exits 0 "$node" cmonha-ui verify
done

# Replace a dead node. The new host has the package and ClusterControl, and neither a cluster file nor a certificate.
host power-off cc3 >/dev/null
eventually "a user can work without cc3" works_at cc1
exits 0 cc1 cmonha-ui apply --cluster --skip cc3
rm -rf "${HOSTS:?}/cc3"
LAB_UI=ccmgr host up cc3
start_web_ui cc3
exits 0 cc1 cmonha-ui apply --cluster --dry-run
exits 0 cc1 cmonha-ui apply --cluster
exits 0 cc3 systemctl start cmon
all_work cc1 cc2 cc3

# Remove a node, which leads: its controller goes first.
eventually "cc3 becomes the leader" host lead cc3
exits 0 cc3 systemctl stop cmon
exits 0 cc3 cmonha-ui remove
host exec cc1 cat "$CONF" >three.conf
exits 0 cc1 sed -i '/^\[node cc3\]/,$d' "$CONF"
exits 0 cc1 cmonha-ui apply --cluster
all_work cc1 cc2

# Add a node: its controller comes last, and may lead at once.
put cc1 "$CONF" <three.conf
exits 0 cc1 cmonha-ui apply --cluster --dry-run
exits 0 cc1 cmonha-ui apply --cluster
eventually "a user can work while the new controller is stopped" works_at cc1
exits 0 cc3 systemctl start cmon
eventually "cc3 becomes the leader" host lead cc3
all_work cc1 cc2 cc3
exits 0 cc1 cmonha-ui verify

# Add or remove a separate proxy. Its host has no web UI, and its controller is never started.
host up cc4
example "$TASKS" 'Add or remove a separate proxy' roles
cat three.conf example | put cc1 "$CONF"
exits 0 cc1 cmonha-ui apply --cluster --dry-run
exits 0 cc1 cmonha-ui apply --cluster
eventually "verify passes with the separate proxy" host exec cc1 cmonha-ui verify
sed '/^\[node cc/a roles = controller' three.conf | cat - example | put cc1 "$CONF"
exits 0 cc1 cmonha-ui apply --cluster
eventually "the separate proxy has the virtual IP" holds cc4
for node in $NODES; do eventually "a user can work at $node through the separate proxy" works_at "$node"; done
cat three.conf example | put cc1 "$CONF"
exits 0 cc1 cmonha-ui apply --cluster
exits 0 cc4 cmonha-ui remove
put cc1 "$CONF" <three.conf
exits 0 cc1 cmonha-ui apply --cluster
all_work cc1 cc2 cc3
