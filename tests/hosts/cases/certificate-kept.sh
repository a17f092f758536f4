# shellcheck shell=sh
# Users keep an authority's certificate through an apply that is refused, fails, is killed or is undone, and through a rollback.
# shellcheck source=../functions.sh disable=SC2154 # the variables are those of tests/cli/one
. "$repository/tests/hosts/functions.sh"

CCMGR=/usr/share/ccmgr UNITS=/usr/lib/systemd/system OWN=/etc/cmonha-ui/templates NODES='cc1 cc2'

types() { exits "$1" "$2" env PATH="$here/own:$PATH" sh -ec "$3"; }
# new NAME OPTION…: writes NAME.crt and NAME.key, which are self-signed unless the options name an issuer.
new() {
	file=$1
	shift
	is "the certificate $file is made" openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj "/CN=$file" \
		-days 90 -keyout "$file.key" -out "$file.crt" "$@" 2>err
}
issue() { new "$1" -CA root.crt -CAkey root.key -addext "subjectAltName=DNS:$2"; }
give_web_uis() { for node in $NODES; do for end in crt key; do put "$node" $CCMGR/server.$end <"$1.$end"; done; done; }
# store HOST FILE NAME
store() { cat "$3.crt" "$3.key" | put "$1" "/etc/cmonha-ui/$2" && exits 0 "$1" chmod 600 "/etc/cmonha-ui/$2"; }
# set_key HOST KEY [VALUE]: sets or removes that key of section [ui].
set_key() { exits 0 "$1" sed -i "/^$2 =/d; ${3:+/^\[ui\]/a $2 = $3}" $CONF; }
serves() { host exec "$1" openssl s_client -connect 127.0.0.1:81 </dev/null 2>/dev/null | grep -q "^subject=CN *= *$2\$"; }
all_serve() { for node in $NODES; do eventually "$node serves $1" serves "$node" "$1"; done; }
# spoil HOST SERVICE [COMMAND]: the next reload of that service runs the command and fails, which no check foresees.
spoil() {
	printf '%s\n' ': >/run/spoiled' "${3:-}" 'exit 1' | put "$1" /run/spoiled
	types 0 "$1" "sed -i /spoiled/d $UNITS/cmonha-ui-*.service; sed -i '/^.Service/a ExecReload=/bin/sh /run/spoiled' $UNITS/cmonha-ui-$2.service"
}
# is_undone: a change of cc1's files fails on the last node.
is_undone() {
	spoil "$(host vip)" haproxy
	types 69 cc1 'cmonha-ui apply --cluster --force'
	for node in $NODES; do says out "$node: restored to what it had before"; done
}

new root -addext basicConstraints=critical,CA:true
new vendor
issue site cc.example.com
issue other other.example.com

HOSTS_ELECTIONS=no host up cc1 cc2
give_ssh cc1 cc2
for node in $NODES; do exits 0 "$node" systemctl start cmon; done
eventually "cc1 becomes the leader" host lead cc1
give_web_uis site
configure cc1 "$NODES" ui.follow=no cluster.advert_interval=100ms cluster.lost_adverts=20
types 0 cc1 'cmonha-ui apply --cluster'

# The web UIs get a self-signed certificate, for which no apply asks unless it is forced.
give_web_uis vendor
set_key cc1 client_connections 300
types 0 cc1 'cmonha-ui apply --cluster'
says err 'the previous certificate stays in use'
all_serve site
set_key cc1 client_connections 301
is_undone
all_serve site

# The key is added, and that is undone too.
store cc1 other.pem other
set_key cc1 certificate /etc/cmonha-ui/other.pem
is_undone
all_serve site
store cc1 site.pem site
set_key cc1 certificate /etc/cmonha-ui/site.pem
types 0 cc1 'cmonha-ui apply --cluster'

# Neither a rollback nor an edit takes the key away unasked.
types 78 cc1 'cmonha-ui rollback'
says err "the certificate in $CCMGR/server.crt is self-signed"
types 78 cc1 'cmonha-ui rollback --cluster'
says err 'no node was changed'
set_key cc1 certificate
types 78 cc1 'cmonha-ui apply --cluster'
says err 'add --force'
says err 'no node was changed'
set_key cc1 certificate /etc/cmonha-ui/site.pem

# A file that is held back stops an apply before any node has it, but does not stop a rollback.
earlier=$(host exec cc1 readlink /etc/cmonha-ui/generations/current)
set_key cc1 client_connections 302
types 0 cc1 'cmonha-ui apply --cluster'
store cc1 site.pem other
types 78 cc1 'cmonha-ui apply --cluster'
says err 'is for other names'
says err 'no node was changed'
types 0 cc1 "cmonha-ui rollback --cluster $earlier"
all_serve site

# HAProxy, whose configuration stays the same, has loaded that file when a later service fails.
types 0 cc1 "mkdir -p $OWN; sed '1a # ours' /usr/share/cmonha-ui/templates/keepalived.conf >$OWN/keepalived.conf"
spoil cc1 keepalived
types 69 cc1 'cmonha-ui apply --force'
all_serve site

# The apply is killed at that moment, and the next start of HAProxy undoes it.
store cc1 site.pem site
set_key cc1 certificate /etc/cmonha-ui/other.pem
# shellcheck disable=SC2016 # for the inner shell
spoil cc1 keepalived 'kill -KILL $(cat /run/apply.pid)'
on cc1 sh -c 'echo $$ >/run/apply.pid && exec cmonha-ui apply'
eventually "the killed apply has installed its certificate" serves cc1 other
exits 0 cc1 systemctl restart cmonha-ui-haproxy
all_serve site

types 0 cc1 'cmonha-ui apply'
eventually "a file that is newly named is served" serves cc1 other
exits 1 cc1 grep -rl 'PRIVATE KEY' /etc/cmonha-ui/generations
set_key cc1 certificate
types 0 cc1 'cmonha-ui apply --cluster --force'
all_serve vendor
