# shellcheck shell=sh
# certificate: a self-signed certificate for the virtual IPs and the given names.

mkdir -p image/etc/cmonha-ui
conf=image/etc/cmonha-ui/cluster.conf made=image/etc/cmonha-ui/certificate.pem
expect 78 certificate --root "$here/image"
nobody_cluster '' | sed 's/^vip.*/&\ninterface = eth1/' >$conf

(umask 0 && "$tool" certificate --root "$here/image" cc.example.com '*.example.net' 2001:db8::1 CC.example.com >out 2>err)
label="cmonha-ui certificate"
says out 'for cc.example.com, *.example.net, 2001:db8::1, 192.0.2.200,'
says out '    certificate = /etc/cmonha-ui/certificate.pem'
says out '    shared_login = yes'
says out '    cmonha-ui apply --cluster'
is "others cannot read the key" test "$(stat -c %a $made)" = 600

trusted_as() { openssl verify -CAfile $made -purpose sslserver "$@" $made >/dev/null 2>&1; }
is "it is valid for the virtual IP" trusted_as -verify_ip 192.0.2.200
is "it is valid for the given address" trusted_as -verify_ip 2001:db8::1
is "it is valid for the name" trusted_as -verify_hostname cc.example.com
is "it is valid for the wildcard" trusted_as -verify_hostname ui.example.net
is_not "it is valid for no other name" trusted_as -verify_hostname other.example.com
date_of() { date -d "$(openssl x509 -noout "$1" -in $made | cut -d = -f 2)" +%s; }
is "it lasts 825 days" test $((($(date_of -enddate) - $(date_of -startdate)) / 60)) -eq $((825 * 24 * 60))

# Nothing is replaced by accident, and a new one has another serial number.
cp $made first.pem
expect 73 certificate --root "$here/image"
says err 'certificate.pem exists; --force replaces it'
is "the file is kept" cmp -s $made first.pem
expect 0 certificate --root "$here/image" --force
is "the serial number is new" test "$(openssl x509 -noout -serial -in $made)" != "$(openssl x509 -noout -serial -in first.pem)"

# A new certificate keeps the names of the one it replaces, even if that has lost its key. Dropped names are reported.
names='for cc.example.com, *.example.net, 2001:db8::1, 192.0.2.200,'
says out "$names"
lacks out 'It lacks'
openssl x509 -in first.pem >$made
expect 0 certificate --root "$here/image" --force
is "the name is kept" trusted_as -verify_hostname cc.example.com
is "the address is kept" trusted_as -verify_ip 2001:db8::1
expect 0 certificate --root "$here/image" --force new.example.com 2001:DB8:0::1
says out 'It lacks these names of the previous certificate: cc.example.com, *.example.net.'
is_not "it has only the names that were given" trusted_as -verify_hostname cc.example.com
# foreign OPTION…: a certificate that openssl has made is replaced.
foreign() {
	openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout foreign.key -out $made "$@" 2>err
	expect 0 certificate --root "$here/image" --force
}
foreign -subj /CN=old.example.com
says out 'for old.example.com, 192.0.2.200,'
foreign -subj /CN=unused -addext 'subjectAltName=DNS:a_b.example.com,DNS:ok.example.com,email:dba@example.com'
says out 'for ok.example.com, 192.0.2.200,'
says out 'It lacks these names of the previous certificate: a_b.example.com.'
echo damaged >$made
expect 0 certificate --root "$here/image" --force
says out 'for 192.0.2.200,'

for name in https://cc.example.com 'a,DNS:b' cc..example.com cc-.example.com 10.0.0.256 10.0.0.200/24 ''; do
	expect 64 certificate --root "$here/image" --force "$name"
	says err 'is neither a DNS name'
done
expect 73 certificate --root "$here/image" --output missing/ui.pem
expect 0 certificate --config $conf --output ui.pem
says out "    certificate = $(pwd -P)/ui.pem"

# A configured file elsewhere may be another program's, and is left alone.
printf '[ui]\ncertificate = /etc/ui.pem\n' >>$conf
echo theirs >image/etc/ui.pem
expect 0 certificate --root "$here/image" --force
says out '    certificate = /etc/cmonha-ui/certificate.pem'
says image/etc/ui.pem theirs

# Otherwise the configured file is the default, and an apply accepts what was written.
rm image/etc/ui.pem
for option in '' --force; do
	expect 0 certificate --root "$here/image" $option
	says out 'The cluster file already refers to it'
done
expect 0 apply --root "$here/image" --node cc1 --templates "$repository/build/templates"
is "the copy is the certificate" test "$(openssl x509 -in image/etc/ui.pem)" = "$(openssl x509 -in image/etc/cmonha-ui/haproxy.pem)"

# The served copy still has the names of a file that was deleted.
expect 0 certificate --root "$here/image" --force served.example.com
expect 0 apply --root "$here/image" --node cc1 --templates "$repository/build/templates"
rm image/etc/ui.pem
expect 0 certificate --root "$here/image"
says out 'for served.example.com, 192.0.2.200,'

# An image may get its certificate later. Until then apply has nothing to install, and diff nothing to report.
image
sed -i 's,^\[cluster\],[ui]\ncertificate = /etc/ui.pem\n&,' $conf
expect 0 apply --root "$here/image" --node cc1
expect 0 diff --root "$here/image" --node cc1
silent out
expect 0 certificate --root "$here/image"
expect 1 diff --root "$here/image" --node cc1
says out "$here/image/etc/cmonha-ui/haproxy.pem: the certificate for /etc/ui.pem would be installed"
lacks out PRIVATE
expect 0 apply --root "$here/image" --node cc1
expect 0 diff --root "$here/image" --node cc1

# Without the key, an image gets no private key, which its copies would share.
image
expect 0 apply --root "$here/image" --node cc1
is_not "the image has no private key" grep -rq 'PRIVATE KEY' image/etc image/var
expect 0 diff --root "$here/image" --node cc1
