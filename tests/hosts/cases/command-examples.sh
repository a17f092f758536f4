# shellcheck shell=sh disable=SC2154 # the variables are those of tests/cli/one
# A cluster's life by the examples of cmonha-ui(8), and "Add a certificate" of cmonha-ui-tasks(7). undo-task.sh runs the example of
# rollback, and s9s.sh that of retry-s9s.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"
# shellcheck source=../setups.sh
. "$repository/tests/hosts/setups.sh"

NODES='cc1 cc2 cc3' TASKS=conf/man/cmonha-ui-tasks.7.md LIVE=/etc/letsencrypt/live/cc.example.com

# runs HOST HEADING: the first example of that command.
runs() {
	example conf/man/cmonha-ui.8.md "$2" 1
	types 0 "$1" "set -e; $(cat example)"
}
# all_serve WORDS: the certificate of every node has them.
all_serve() {
	for node in $NODES; do
		host exec client openssl s_client -connect "10.0.0.10${node#cc}:81" </dev/null 2>/dev/null |
			openssl x509 -noout -text | grep -F "$1" || return
	done
}

LAB_UI=ccmgr HOSTS_ELECTIONS=no host up cc1 cc2 cc3
give_ssh cc1 cc2 cc3
give_sudo
start_controllers "$NODES"

# The function adds the keys that an old keepalived needs.
example conf/man/cmonha-ui.8.md init 1
# shellcheck disable=SC2046 # words
initialize cc1 $(sed 's/^cmonha-ui init //; s/\\$//' example)
runs cc1 'apply --cluster'
is "the summary begins with verified" grep -q '^verified: ' out

types 0 cc1 "sed -i -E '/^(certificate|shared_login) =/d' $CONF"
runs cc1 apply
is_not "the node has applied the edit" host exec cc1 grep '^shared_login' /var/lib/cmonha-ui/cluster.conf
runs cc1 'certificate --enable'
for node in $NODES; do exits 0 "$node" grep -x 'shared_login = yes' /var/lib/cmonha-ui/cluster.conf; done
runs cc1 certificate
eventually "all nodes serve the new name" all_serve DNS:cc.example.com

# Only cc1 has the files, as after certbot.
exits 0 cc1 mkdir -p $LIVE
exits 0 cc1 openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90 -subj /CN=own \
	-addext "subjectAltName=IP:$VIP,DNS:own.example.com" -keyout $LIVE/privkey.pem -out $LIVE/fullchain.pem
example "$TASKS" 'Add a certificate' fullchain.pem
types 0 cc1 "sed -i -E '/^(certificate|shared_login) =/d' $CONF && sed 1d example | sed -i '/^\[ui\]/r /dev/stdin' $CONF"
example "$TASKS" 'Add a certificate' 'cmonha-ui verify'
types 0 cc1 '. ./example'
is "the last line is that of the manual" test "$(tail -n 1 out)" = 'verify: OK'
eventually "all nodes serve the site's certificate" all_serve DNS:own.example.com
exits 1 cc2 test -e $LIVE
example "$TASKS" 'Check the result of a task' verify
types 0 cc2 '. ./example'

active=$(host vip)
runs "$active" drain
says out "the virtual IP is on $(host vip)"
is_not "the drained node has the virtual IP" holds "$active"
runs "$active" undrain
says out "$active is no longer drained"

runs cc3 report
is "the archive has the status" sh -c 'tar -tf report.tar | grep /status.txt'
runs cc3 remove
exits 1 cc3 test -e /etc/cmonha-ui/haproxy.cfg
