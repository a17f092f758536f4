# shellcheck shell=sh
# Without the key certificate, a proxy serves its web UI's certificate or its own, and no command replaces an authority's unasked.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

CCMGR=/usr/share/ccmgr COPY=/etc/cmonha-ui/haproxy.pem

# new NAME DAYS OPTION…: writes NAME.crt and NAME.key, which are self-signed unless the options name an issuer.
new() {
	file=$1 days=$2
	shift 2
	is "the certificate $file is made" openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj "/CN=$file" \
		-days "$days" -keyout "$file.key" -out "$file.crt" "$@" 2>err
}
issue() { new "$@" -CA root.crt -CAkey root.key -addext subjectAltName=DNS:cc.example.com; }
give() {
	put cc1 $CCMGR/server.crt <"$1.crt"
	put cc1 $CCMGR/server.key <"$1.key"
}
serves() { host exec cc1 openssl s_client -connect 127.0.0.1:81 </dev/null 2>/dev/null | grep -q "^subject=CN *= *$1\$"; }
# The watcher would start the inspection within five minutes.
inspect() { exits 0 cc1 systemctl start cmonha-ui-inspect.service; }
is_content() { reports cc1 "(.certificate.subject == \"CN=$1\") and all(.problems[]; .kind | startswith(\"certificate\") | not)"; }
is_held_back() { reports cc1 "any(.problems[]; .kind == \"certificate-renewal\" and (.text | test(\"$1\")))"; }
# finishes STATUS [EDIT]: runs certificate --enable on a copy of the cluster file, which that script of sed has changed.
finishes() { exits "$1" cc1 sh -c "sed '${2:-}' $CONF >/run/trial.conf && cmonha-ui certificate --enable --config /run/trial.conf"; }

new root 900 -addext basicConstraints=critical,CA:true
new vendor 3650 -addext subjectAltName=DNS:vendor.example.com
issue first 90
issue second 91
issue client 92 -addext extendedKeyUsage=clientAuth

host up cc1
exits 0 cc1 systemctl start cmon
exits 0 cc1 rm -f $CCMGR/server.crt $CCMGR/server.key
configure cc1 "cc2 cc1" cluster.advert_interval=50ms cluster.lost_adverts=10
exits 0 cc1 cmonha-ui apply
says out "the UI is at https://$VIP:81/"
is "the proxy has made a certificate" serves $VIP
eventually "that is no problem" is_content $VIP

# An image has no copy until HAProxy starts.
exits 0 cc1 sh -c "rm $COPY && systemctl restart cmonha-ui-haproxy"
eventually "the start makes a certificate" serves $VIP

# The web UI has never started, so it has no certificate to lose.
finishes 0 's/^forward.*/forward = 81:443/'
says out 'a self-signed certificate'

# It may have the site's certificate elsewhere. The self-signed file that is there now does not change that.
host exec cc1 openssl s_server -quiet -accept 4443 -cert "$here/first.crt" -key "$here/first.key" -www >/dev/null 2>&1 &
eventually "a web server runs" host exec cc1 curl -sk -m 20 -o /dev/null https://127.0.0.1:4443/
finishes 78 's/^forward.*/forward = 81:4443\/https/'
says err 'node cc1 has a certificate from a CA'
exits 1 cc1 grep '^certificate' /run/trial.conf
echo 'tls_cert: /etc/ssl/cc.crt' | put cc1 $CCMGR/ccmgr.yaml
finishes 78
says err 'tls_cert'
on cc1 cmonha-ui verify
says out 'set "certificate" in section [ui]'
lacks out --enable
exits 0 cc1 rm $CCMGR/ccmgr.yaml

# The remedy for whoever wants a self-signed one.
exits 0 cc1 cmonha-ui certificate --force
says out 'certificate = /etc/cmonha-ui/certificate.pem'

# A file that cannot be used is named, although the proxy does without it.
give vendor
put cc1 $CCMGR/server.key <first.key
for command in apply status verify; do
	on cc1 sh -c "cmonha-ui $command 2>&1"
	says out "users cannot get the certificate in $CCMGR/server.crt: the private key in $CCMGR/server.key does not belong"
done

# The names of the web UI's first certificate mean nothing to users.
give vendor
inspect
eventually "the web UI's certificate is served" serves vendor
eventually "that is no problem either" is_content vendor
is "its name is not passed on" reports cc1 '.certificate | has("name") | not'

for next in first second; do
	give $next
	inspect
	eventually "the site's $next certificate is served" serves $next
done
eventually "a root that the node does not know is no problem" is_content second
finishes 0
says out "certificate = $CCMGR/server.crt"

give vendor
inspect
eventually "a self-signed one is held back" is_held_back 'is self-signed'
finishes 78
give client
inspect
eventually "one for clients is held back" is_held_back 'is not issued for servers'
exits 0 cc1 cmonha-ui apply
says err 'the previous certificate stays in use'
is "users still see the site's certificate" serves second
exits 0 cc1 cmonha-ui diff
inspect
eventually "the warning stays" is_held_back 'is not issued for servers'

# The web UI's account does not choose the key, not even among its own files. Hosts in a user namespace have no other account.
give first
if host exec cc1 sh -c "cd $CCMGR && mv server.key own.key && ln -s own.key server.key && chown -h 1234 own.key server.key" 2>err; then
	inspect
	eventually "the link is reported" is_held_back 'which root does not follow'
	exits 0 cc1 chown -h root $CCMGR/server.key
fi

# An administrator can install a certificate that is no renewal.
exits 0 cc1 cmonha-ui apply --force
eventually "the apply installs the earlier one" serves first
eventually "the warning ends" is_content first
