# shellcheck shell=sh
# An `apply --cluster` that fails on its last node leaves all nodes as they were, and so do the other ways back.
# shellcheck source=../functions.sh disable=SC2154 # the variables are those of tests/cli/one
. "$repository/tests/hosts/functions.sh"

ETC=/etc/cmonha-ui OWN=/etc/cmonha-ui/templates APPLIED=/var/lib/cmonha-ui/cluster.conf REPLACED=/var/lib/cmonha-ui/replaced
PACKAGED=/usr/share/cmonha-ui/templates UNIT=/usr/lib/systemd/system/cmonha-ui-haproxy.service

# types STATUS HOST COMMANDS
types() { exits "$1" "$2" env PATH="$here/own:$PATH" SUDO_USER=dba sh -ec "$3"; }
everywhere() { types "$1" cc1 'cmonha-ui apply --cluster'; }
edit() { types 0 cc1 "sed -i '/^client_connections =/d; /^\[ui\]/a client_connections = $1' $CONF"; }
# spoil HOST [COMMANDS]: the next start or reload of its HAProxy runs these and fails, which no check foresees.
spoil() {
	printf '%s\n' ': >/run/spoiled' "${2:-}" 'exit 1' | put "$1" /run/spoiled
	types 0 "$1" "grep -q spoiled $UNIT || sed -i '/^Type=notify/a ExecStartPre=/bin/sh /run/spoiled\nExecReload=/bin/sh /run/spoiled' $UNIT"
}
# files HOST: lists the administrator's files and those in force, with their types, modes and checksums.
files() {
	host exec "$1" sh -c "find $ETC /etc/site /etc/services $APPLIED -name generations -prune -o ! -type d -printf '%y %m %l ' -exec cksum {} \;" 2>&1 | sort
}
note_files() { for node in cc1 cc2; do files $node >$node.noted; done; }
are_restored() {
	for node in cc1 cc2; do
		says out "$node: restored to what it had before"
		files $node >$node.now
		same $node.noted $node.now
	done
}

HOSTS_ELECTIONS=no host up cc1 cc2
give_ssh cc1 cc2
give_certificate cc1 cc2
for node in cc1 cc2; do types 0 $node "systemctl start cmon; mkdir -p $OWN /etc/site"; done
eventually "cc1 becomes the leader" host lead cc1
configure cc1 'cc1 cc2' ui.follow=no ui.certificate=$CERTIFICATE ui.key=/etc/site/ui.key cluster.advert_interval=100ms cluster.lost_adverts=20
types 0 cc1 "openssl pkey -in $CERTIFICATE -out /etc/site/ui.key; openssl x509 -in $CERTIFICATE -out $CERTIFICATE
	printf 'admin %024d\nstats %024d\n' 1 2 >$ETC/stats.passwords"
types 0 cc2 "cp $PACKAGED/watch.conf /etc/site; ln -s /etc/site/watch.conf $OWN"

note_files
spoil cc2
everywhere 69
are_restored
says err 'nothing needs to be rolled back'
lacks err 'under sudo'

# The link goes, but neither its target nor a certificate that has not been sent as a file.
everywhere 0
types 0 cc2 "test ! -L $OWN/watch.conf; test -s /etc/site/watch.conf; test -s $CERTIFICATE"
types 0 cc1 'cmonha-ui apply'
lacks out 'to roll back'
last=$(host vip) first=cc1
[ "$last" = cc2 ] || first=cc2
edit 300
everywhere 0

edit 10
note_files
spoil "$last"
everywhere 69
are_restored
types 0 $first 'cmonha-ui rollback --list'
says out 'client_connections = 10 (aborted)'
types 0 $first "cmonha-ui rollback; ! grep ^client_connections $APPLIED"
says out 'to roll back all nodes'

# A rollback of one node leads to removing a new template from all.
edit 300
everywhere 0
types 0 cc1 "cp $PACKAGED/watch.conf $OWN; cmonha-ui apply --cluster"
types 0 cc1 "cmonha-ui rollback; test -e $OWN/watch.conf"
types 0 cc1 "$(sed -n 's/^to roll back all nodes, run: //p' out)"
types 0 cc2 "test ! -e $ETC/generations/current/templates/watch.conf; grep -x 'client_connections = 300' $APPLIED"

types 0 cc2 "rmdir $OWN; ln -s /etc/site $OWN"
everywhere 73
says err 'delete the file yourself'
types 0 cc2 'rm /etc/site/watch.conf'

# If a replaced file cannot be put back, its copy stays.
types 0 cc2 "echo '# a draft' >>$CONF"
types 0 cc2 "rm -rf $REPLACED; for day in \$(seq 10 21); do mkdir -p $REPLACED/2001-01-\$day; done"
edit 20
spoil cc2 "rm $CONF; mkdir $CONF"
everywhere 70
lacks err 'nothing needs to be rolled back'
types 0 cc2 "grep -rx '# a draft' $REPLACED"
types 0 cc2 "ls $REPLACED"
is "the copies of ten runs are kept" test "$(wc -l <out)" = 10
is "those of the oldest runs are deleted" test "$(head -n 1 out)" = 2001-01-13

# A program that exits with the number of ENOENT is installed all the same.
types 0 cc1 "cmonha-ui apply --wait; rm /usr/sbin/haproxy; printf '#!/bin/sh\nexit 2\n' >/usr/sbin/haproxy; chmod +x /usr/sbin/haproxy"
edit 30
types 69 cc1 'cmonha-ui apply'
says err 'haproxy rejects the new haproxy.cfg'

types 70 cc1 "sed -i 's/^admin .*/admin chosen/' $ETC/stats.passwords; mkdir -p /var/lib/cmonha-ui/drain/stuck; cmonha-ui remove"
says err 'the removal is incomplete'
types 0 cc1 "grep chosen $ETC/stats.passwords"
