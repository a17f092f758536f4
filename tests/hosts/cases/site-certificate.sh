# shellcheck shell=sh disable=SC2154 # the variables are those of tests/cli/one
# "init --certificate auto" and "certificate --enable" keep a certificate that users trust, and give no node that of another one.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"
# shellcheck source=../setups.sh
. "$repository/tests/hosts/setups.sh"

CCMGR=/usr/share/ccmgr OWN=/etc/cmonha-ui/certificate.pem
INIT="cmonha-ui init --force --vip $VIP --node cc1=10.0.0.101,cc2=10.0.0.102 --set ui.client_connections=300"

new() { openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90 "$@" 2>err; }
# certify HOST [NAME,…]: its web UI gets a certificate from the company's CA, or a self-signed one.
certify() {
	if [ $# = 1 ]; then new -subj /CN=vendor -keyout "$1.key" -out "$1.crt"; else
		new -subj "/CN=$1" -keyout "$1.key" -out "$1.crt" -CA root.crt -CAkey root.key \
			-addext basicConstraints=CA:FALSE -addext "subjectAltName=DNS:$(echo "$2" | sed 's/,/,DNS:/g')"
	fi
	types 0 "$1" "cat $1.crt >$CCMGR/server.crt && cat $1.key >$CCMGR/server.key && systemctl restart cmon-proxy"
	await_web_ui "$1"
}
has_setting() { [ "$(host exec "$1" sed -n 's/^certificate = //p' $CONF)" = "$2" ]; }
# chooses HOST SETTING WORDS: both commands write this value there, and give that reason.
chooses() {
	for command in "$INIT --certificate auto" "$INIT >/dev/null && cmonha-ui certificate --enable"; do
		types 0 "$1" "rm -f $OWN; $command"
		tr '\n' ' ' <out >reason
		says reason "$3"
		is "the setting certificate is \"$2\"" has_setting "$1" "$2"
		exits 0 "$1" grep -x -e 'shared_login = yes' $CONF
		exits 0 "$1" grep -x -e 'client_connections = 300' $CONF
	done
}
# refuses HOST WORDS: neither command writes anything.
refuses() {
	types 78 "$1" "rm -f $OWN $CONF; $INIT --certificate auto"
	says err "$2"
	says err '--certificate FILE'
	exits 1 "$1" test -e $CONF -o -e $OWN
	types 78 "$1" "$INIT && cmonha-ui certificate --enable"
	says err "$2"
}

new -subj /CN=root -keyout root.key -out root.crt
LAB_UI=ccmgr HOSTS_ELECTIONS=no host up cc1 cc2
give_ssh cc1 cc2
start_controllers 'cc1 cc2'

label="no CA"
certify cc1 && certify cc2
chooses cc1 $OWN 'no web UI has a certificate from a CA'
types 0 cc1 "$INIT --certificate self-signed"
lacks err 'from a CA'
types 0 cc1 "rm $OWN; $INIT --certificate auto:cc.example.com"
says out "for cc.example.com, $VIP"

label="one node has a certificate for the cluster's name"
certify cc1 cc.example.com
chooses cc1 $CCMGR/server.crt "All nodes get the certificate of this node's web UI"
refuses cc2 'node cc1 has a certificate from a CA'
for command in "$INIT --certificate self-signed" 'cmonha-ui certificate --force'; do
	types 0 cc2 "$command"
	says err 'warning: the web UI of cc1 has a certificate from a CA'
	is "the certificate is self-signed all the same" has_setting cc2 $OWN
done

label="one node has a certificate for its own name"
certify cc1 cc1.example.com
chooses cc1 $OWN 'no name that is common to the nodes'

label="each node has a certificate for its own name"
certify cc2 cc2.example.com
chooses cc1 $OWN 'no name that is common to the nodes'

label="a wildcard covers the name of the other certificate"
certify cc1 '*.example.com'
chooses cc1 '' 'Each node keeps the certificate of its web UI'

label="each node has a certificate with the cluster's name"
certify cc1 cc1.example.com,cc.example.com && certify cc2 cc2.example.com,cc.example.com
types 0 cc1 "cp $CCMGR/server.crt shown.crt; cp $CCMGR/server.key shown.key"
new -subj /CN=vendor -keyout other.key -out other.crt
# The web UI has loaded its certificate, so this is the same as a tls_cert that names another file.
types 0 cc1 "cat other.crt >$CCMGR/server.crt; cat other.key >$CCMGR/server.key"
refuses cc1 'node cc1 has a certificate from a CA'
types 0 cc1 "cat shown.crt >$CCMGR/server.crt; cat shown.key >$CCMGR/server.key; rm -f $OWN"
chooses cc1 '' 'Each node keeps the certificate of its web UI, because all are from a CA, and have a name in common'
types 0 cc2 "rm -f $OWN $CONF"
types 0 cc1 'cmonha-ui apply --cluster'
says out 'the UI is at https://cc.example.com:81/'
for node in cc1 cc2; do
	exits 0 $node systemctl start cmonha-ui-login.socket
	eventually "a client that trusts only the CA is served by $node" host exec client \
		curl -fsS -m 20 --cacert "$here/root.crt" --resolve "cc.example.com:81:10.0.0.10${node#cc}" https://cc.example.com:81/node.txt
	exits 0 $node openssl x509 -noout -subject -in /etc/cmonha-ui/haproxy.pem
	says out "= $node"
done
eventually "verify finds no problem" host exec cc2 cmonha-ui verify
on cc2 cmonha-ui verify
lacks out 'share no certificate'
