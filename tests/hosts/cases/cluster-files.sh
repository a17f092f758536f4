# shellcheck shell=sh
# What `apply --cluster` writes on other nodes, and when it stops because they have something later. A script in the
# operator's PATH stands for ssh; the lab's case `cluster-failures` has the real one.
# shellcheck source=../functions.sh disable=SC2154 # the variables are those of tests/cli/one
. "$repository/tests/hosts/functions.sh"

TLS=/etc/theirs

# from HOST STATUS [OPTION…]
from() {
	sender=$1 expected_status=$2
	shift 2
	exits "$expected_status" "$sender" env PATH="$here/own" /usr/sbin/cmonha-ui apply --cluster "$@"
}
# edit HOST NUMBER: gives its cluster file that many client_connections.
edit() { host exec "$1" sed -i "/^client_connections =/d; /^\[ui\]/a client_connections = $2" $CONF; }
# issue NAME DAYS [HOST]
issue() {
	openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj "/CN=$1" -days "$2" \
		-addext "subjectAltName=DNS:${3:-cc.example.com},IP:$VIP" -keyout "$1.key" -out "$1.crt" 2>err
}
# own HOST NAME: installs the certificate NAME on HOST, as another program would.
own() {
	put "$1" $TLS/ui.crt <"$2.crt"
	put "$1" $TLS/ui.key <"$2.key"
	host exec "$1" chmod 600 $TLS/ui.key
}
serves() { host exec "$1" openssl s_client -connect 127.0.0.1:81 </dev/null 2>/dev/null | grep -q "^subject=CN *= *$2\$"; }
are_serving() { serves cc1 "$1" && serves cc2 "$1" && serves cc3 "$1"; }
all_serve() { eventually "all nodes serve $1" are_serving "$1"; }
# stored [DIRECTORY]: lists the files of all nodes.
stored() {
	for node in cc1 cc2 cc3; do
		host exec $node sh -c "find ${1:-/etc/cmonha-ui /var/lib/cmonha-ui} -name events -prune -o -type f -printf '%p %i %m %T@\n' 2>/dev/null | sort"
	done
}
unchanged() { stored "$@" >now && is "no file has changed" diff noted now; }

issue first 60
issue renewed 90
issue latest 120
issue foreign 900 localhost

host up cc1 cc2 cc3
give_ssh cc1 cc2 cc3
alone cc1 ui.follow=no ui.certificate=$TLS/ui.crt
own cc1 first
own cc2 foreign

# No secret goes to a host that is not the node.
cp pid.cc3 pid.cc2
from cc1 69
says err 'cc2: the host that "ssh cc2" reaches does not have this node'
is_not "the message blames no route that the operator has not chosen" grep -q 'Connection refused' err
cp "$HOSTS/cc2/pid" pid.cc2

# The certificate reaches a node that has another file of that name, and one that has none.
# No controller runs, so this first apply serves nobody.
stored $TLS >noted
from cc1 69
says out 'cc2: copied cluster.conf, stats.passwords, the certificate; '
all_serve first
unchanged $TLS
stored >noted
from cc3 0
says out 'cc2: nothing to do'
unchanged
exits 0 cc2 sh -c 'cmonha-ui apply && systemctl start cmonha-ui-inspect.service && cmonha-ui check --live'
is "cc2 keeps the certificate that it received" serves cc2 first

# No secret passes in clear. This ssh records both directions, as sudo's I/O log would.
mkdir recording
# Without the second tee, the agent would make the socket non-blocking that the first reads from.
cat >recording/ssh <<END
#!/bin/sh
[ "\$1" != -G ] || exec "$here/own/ssh" "\$@"
tee "$here/log.in.\$\$" | "$here/own/ssh" "\$@" | tee "$here/log.out.\$\$"
END
chmod +x recording/ssh
# recorded STATUS [OPTION…]: the file "decoded" gets all that cc1 has sent and received, also with its Base64 decoded.
recorded() {
	expected_status=$1 && shift
	exits "$expected_status" cc1 env PATH="$here/recording:/usr/bin" /usr/sbin/cmonha-ui apply --cluster "$@"
	cat log.* >decoded
	cat log.* | grep -oE '"[A-Za-z0-9+/]{40,}=*"' | tr -d '"' | base64 -d >>decoded
	rm log.*
	says decoded '{"step":"check","sealed":'
	says decoded '"sealed":"MI'
	host exec cc1 cat /etc/cmonha-ui/stats.passwords >passwords
	for secret in "$(sed -n 's/^admin //p' passwords)" "$(sed -n 3p first.key)" "$(sed -n 3p latest.key)" \
		"$(host exec cc1 cat /var/lib/cmonha-ui/lineage.json | jq -r '."stats.passwords"[0]')" client_connections cluster.conf; do
		lacks decoded "$secret"
	done
}
recorded 0
recorded 0 --dry-run
lacks out 'would change'
exits 0 cc1 sh -c "cd /etc/cmonha-ui && cp -p cluster.conf stats.passwords /run && sed -i 's,$TLS,/etc/cmonha-ui,' cluster.conf &&
	sed -i 's/^admin .*/admin top-secret/' stats.passwords"
put cc1 /etc/cmonha-ui/ui.crt <latest.crt
put cc1 /etc/cmonha-ui/ui.key <latest.key
recorded 0 --dry-run
says out 'stats.passwords differs'
says out 'ui.key is new'
exits 0 cc1 sed -i '/^stats /d' /etc/cmonha-ui/stats.passwords
from cc1 78 --dry-run --skip cc1
says err stats.passwords
exits 0 cc1 sh -c 'cd /etc/cmonha-ui && mv /run/cluster.conf /run/stats.passwords . && rm ui.crt ui.key'

# A node of 0.17.0 could not decrypt the files, and an agent without a key gets none either.
mkdir older
cat >older/ssh <<END
#!/bin/sh
case \$* in -G* | *' cc3 '*) exec "$here/own/ssh" "\$@" ;; esac
echo "cmonha-ui:{\$GREETING,\"addresses\":[\"10.0.0.102\"]}"
cat >>"$here/received"
END
chmod +x older/ssh
greeted() { exits "$1" cc1 env PATH="$here/older:/usr/bin" GREETING="$2" /usr/sbin/cmonha-ui apply --cluster ${3:+"$3"}; }
stored >noted
greeted 69 '"version":"0.17.0","protocol":2'
says err 'cc2: its cmonha-ui 0.17.0 cannot work with this one'
says err 'upgrade that node, or add --skip cc2'
greeted 69 '"version":"0.18.0","protocol":3'
says err 'nothing is sent in clear'
lacks received cmonha-ui
unchanged
greeted 0 '"version":"0.17.0","protocol":2' --skip=cc2

# A renewal on one node is not undone from another, whether or not it is loaded yet.
own cc1 renewed
edit cc2 300
for loaded in no yes; do
	[ $loaded = no ] || exits 0 cc1 systemctl reload cmonha-ui-haproxy
	stored >noted
	from cc2 78 --dry-run
	says err 'the one that is sent: CN=first'
	from cc2 78 --force
	says err 'its certificate: CN=renewed'
	says err 'this host is behind cc1'
	unchanged
done
from cc1 0
all_serve renewed

# A node that was left out is behind, and no node is behind one that was left out.
edit cc1 301
from cc1 0 --skip cc3
edit cc3 302
from cc3 78
says err '-client_connections = 301'
says err 'this host is behind cc1, cc2'
edit cc1 303
from cc1 0 --skip cc2
from cc3 0
edit cc3 304
from cc3 0 --skip cc3
edit cc3 305
from cc3 0

# A template and passwords count too, and --overwrite overrides it.
host exec cc2 sh -c 'cd /etc/cmonha-ui && mkdir -p templates && cp /usr/share/cmonha-ui/templates/watch.conf templates &&
	printf "admin top-secret\nstats top-secret\n" >stats.passwords'
exits 0 cc2 cmonha-ui apply
from cc1 78
says err 'templates/watch.conf'
says err 'stats.passwords has other passwords'
is_not "no password is shown" grep -q top-secret err
from cc2 0 --skip cc3
host exec cc2 rm /etc/cmonha-ui/templates/watch.conf
exits 0 cc2 cmonha-ui apply
from cc1 78
says err 'watch.conf was removed there'
from cc1 0 --overwrite
exits 0 cc2 test -e /etc/cmonha-ui/templates/watch.conf

# A damaged lineage is reported, still protects what is in force, and is written again.
lineage=/var/lib/cmonha-ui/lineage.json
edit cc2 310
exits 0 cc2 sh -c "cmonha-ui apply && truncate -s 40 $lineage"
from cc1 78
says err "cc2: warning: $lineage is damaged"
says err '-client_connections = 310'
for damage in 'truncate -s 0' 'truncate -s 2M' 'echo [] >' 'echo {\"cluster.conf\":[1]} >'; do
	exits 0 cc2 sh -c "$damage $lineage && cmonha-ui apply"
	says err "$lineage is damaged"
done
from cc1 78
lacks err damaged
says err '-client_connections = 310'
# The same holds on the sender, whose files reach the other nodes.
exits 0 cc2 truncate -s 40 $lineage
from cc2 78
says err "cc2: warning: $lineage is damaged"
from cc2 0 --overwrite
from cc2 0
lacks err damaged

# Going back on purpose is no conflict, and neither is what an earlier version has applied.
edit cc2 306
exits 0 cc2 sh -c 'cmonha-ui apply && rm /var/lib/cmonha-ui/lineage.json'
exits 0 cc3 cmonha-ui rollback
edit cc1 301
own cc1 first
from cc1 0
all_serve first

# A node's own file takes over when it is renewed.
own cc2 latest
exits 0 cc2 systemctl reload cmonha-ui-haproxy
eventually "cc2 serves its renewed file" serves cc2 latest
exits 1 cc2 grep -rq 'PRIVATE KEY' /var/lib/cmonha-ui

put cc3 /var/lib/cmonha-ui/replaced/earlier/etc/ui.key <first.key
exits 0 cc3 cmonha-ui remove
says err '/var/lib/cmonha-ui/replaced/earlier/etc/ui.key has a private key'
exits 0 cc3 grep -rl 'PRIVATE KEY' /etc/cmonha-ui /var/lib/cmonha-ui /run/cmonha-ui
lines out 1
