# shellcheck shell=sh
# A cluster is set up by the README's commands, and then worked on: what each step says, and that nothing else surprises.
# shellcheck source=../functions.sh disable=SC2154 # the variables are those of tests/cli/one
. "$repository/tests/hosts/functions.sh"

NODES='cc1 cc2 cc3'
# types HOST COMMANDS: runs the commands as an operator who has ssh to the others.
types() { exits 0 "$1" env PATH="$here/own:/usr/sbin:/usr/bin:/sbin:/bin" sh -ec "$2"; }

LAB_UI=ccmgr HOSTS_ELECTIONS=no host up cc1 cc2 cc3
give_ssh cc1 cc2 cc3
start_controllers "$NODES"

# Names and addresses that are mixed up.
for node in $NODES; do cp "pid.$node" "pid.10.0.0.10${node#cc}"; done
types cc1 "cmonha-ui init --vip $VIP/24 --node cc1=10.0.0.101,cc2=10.0.0.103,cc3=10.0.0.102; cmonha-ui apply --cluster --dry-run"
says err 'cc2: warning: "ssh cc2" reaches another host than 10.0.0.103'
says err 'cc3: warning: "ssh cc3" reaches another host than 10.0.0.102'
exits 0 cc1 rm $CONF

# The hosts have the programs already, and no sudo.
example README.md Install 'cmonha-ui init'
sed 's/^sudo //' example >readme
sed '$d' readme | put cc1 /run/readme
# The checks have not heard from such controllers when the apply ends.
habit delay=2000
types cc1 ". /run/readme"
says out '    /etc/cmonha-ui/certificate.pem'
says out 'cc3: copied cluster.conf, stats.passwords, certificate.pem; '
says out 'verified: 3 nodes'
lacks err 'ssh cc'
types cc1 "$(tail -n 1 readme)"
says out 'verify: OK'
habit delay=0
exits 0 cc3 grep -x 'shared_login = yes' /var/lib/cmonha-ui/cluster.conf

# Two colleagues drain a node each.
exits 0 cc2 env SUDO_USER=alice cmonha-ui drain --reason 'new kernel'
says out 'with shared_login, users stay logged in'
lacks out 'log in again'
lacks out majority
exits 0 cc3 cmonha-ui drain
says out 'cc2 is also drained, by alice until '
says out 'only one of cc2, cc3 may be stopped at a time'
for node in cc2 cc3; do exits 0 $node cmonha-ui undrain; done

# A second virtual IP: the passive nodes do not wait for it, and the certificate is said to lack it.
types cc1 "cmonha-ui certificate --force cc.example.com; cmonha-ui apply --cluster"
types cc1 "sed -i 's|^vip = .*|&, 10.0.0.201/24|' $CONF; cmonha-ui apply --cluster"
lacks err 'does not answer yet'
says err 'the certificate does not cover 10.0.0.201'
says err '"cmonha-ui certificate --force" adds the address'
types cc1 'cmonha-ui certificate --force; cmonha-ui apply --cluster'
lacks err 'does not cover'
exits 0 cc3 openssl x509 -noout -ext subjectAltName -in /etc/cmonha-ui/haproxy.pem
says out "DNS:cc.example.com, IP Address:$VIP, IP Address:10.0.0.201"

# A rollback says how it reaches all nodes.
types cc1 "sed -i '/^\[ui\]/a client_connections = 301' $CONF; cmonha-ui apply --cluster"
exits 0 cc2 cmonha-ui rollback
types cc2 "$(sed -n 's/^to roll back all nodes, run: //p' out)"
for node in $NODES; do exits 1 "$node" grep -q 301 $CONF /var/lib/cmonha-ui/cluster.conf; done

# A follower is removed while its controller runs.
exits 0 cc3 cmonha-ui remove
says err 'stopped and disabled the services'
says err 'ccmgr.yaml refers to its earlier controller again'
says err 'delete the section [node cc3]'
says err "this node's controller still runs, and could be elected. The others (cc1, cc2)"
exits 1 cc3 cmonha-ui status
says out 'this node is new or was removed'
exits 0 cc3 cmonha-ui remove
says err 'no cluster file was applied'
lacks err elected
types cc1 "cp $CONF /run/three.conf; sed -i '/^\[node cc3\]/,\$d' $CONF; cmonha-ui apply --cluster"
says out ': node cc3 removed'
types cc1 "cp /run/three.conf $CONF; echo 'priority = 7' >>$CONF; cmonha-ui apply --cluster"
is "the new node is named, and its keys are not" grep -q '^cc2: .*: node cc3 added$' out

# A stopped controller is not elected, and the last node has nobody to disappoint.
exits 0 cc3 systemctl stop cmon
eventually "cc3 notices that its controller is gone" reports cc3 '.claim == "unknown" and .controller.reply_ms == null'
exits 0 cc3 cmonha-ui remove
lacks err warning
says err 'keep cmon stopped'
exits 0 cc1 cmonha-ui remove
says err 'this node is the leader, and the others (cc2) cannot find it'
eventually "cc2 gets the virtual IP" holds cc2
exits 0 cc2 cmonha-ui remove
says err 'this node has given up the virtual IP'
lacks err warning
