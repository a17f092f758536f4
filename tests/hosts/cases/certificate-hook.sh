# shellcheck shell=sh
# The manual's deploy hook for certbot gives all nodes a renewal, and stops at anything else that an apply would send.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

HOOK=$("$repository/tests/run/example" conf/man/cmonha-ui-tasks.7.md '' 'systemctl reload cmonha-ui-haproxy')
LIVE=/etc/letsencrypt/live/cc

types() { exits "$1" cc1 env PATH="$here/own:/usr/bin" sh -c "$2"; }
renew() {
	is "the certificate $1 is issued" "$repository/tests/lab/issue-certificate" "$@" 2>err
	put cc1 $LIVE/fullchain.pem <"$1.crt"
	put cc1 $LIVE/privkey.pem <"$1.key"
}
serves() { host exec "$1" openssl s_client -connect 127.0.0.1:81 </dev/null 2>/dev/null | grep -q "^subject=CN *= *$2\$"; }

HOSTS_ELECTIONS=no host up cc1 cc2
give_ssh cc1 cc2
for node in cc1 cc2; do exits 0 $node systemctl start cmon; done
eventually "cc1 becomes the leader" host lead cc1
configure cc1 "cc1 cc2" ui.follow=no "ui.certificate=$LIVE/fullchain.pem"
renew first '90 days'
types 0 'cmonha-ui apply --cluster'

renew second '91 days'
exits 0 cc1 cp -a /etc/cmonha-ui /run/kept
for edit in "echo '# later' >>cluster.conf" "sed -i 's/^admin.*/&x/' stats.passwords" \
	"mkdir -p templates && sed '1i # ours' /usr/share/cmonha-ui/templates/keepalived.conf >templates/keepalived.conf"; do
	exits 0 cc1 sh -c "cd /etc/cmonha-ui && $edit"
	types 1 "$HOOK"
	is "nothing is sent after: $edit" serves cc2 first
	exits 0 cc1 sh -c 'cd /etc/cmonha-ui && rm -f templates/keepalived.conf && cp -p /run/kept/cluster.conf /run/kept/stats.passwords .'
done
types 0 "$HOOK"
for node in cc1 cc2; do eventually "$node serves the renewal" serves $node second; done

# A certificate that this node holds back does not travel either.
renew stranger '92 days' other.example.com
types 1 "$HOOK"
is "the other node keeps its certificate" serves cc2 second
