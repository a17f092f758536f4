# shellcheck shell=sh disable=SC2154 # the variables are those of ./one
# The cluster file, the templates and the passwords as editors save them and people type them.

own=image/etc/cmonha-ui/templates
# Each of these scripts of sed imitates an editor.
BOM='1s/^/\xef\xbb\xbf/' CRLF='s/$/\r/' BLANKS='s/$/ \t/'

cat >plain.conf <<'END'
# The office in Zurich
[cluster]
vip = 10.0.0.200/24, fd00::200/64
interface = eth1
preempt = yes
advert_interval = 500ms
[ui]
forward = 81:80, 82:443
[check]
allow = 10.1.0.0/16, fd00::5
services_line = no
[node cc1]
address = 10.0.0.101
roles = controller, proxy
[node cc2]
address = 10.0.0.102
[node cc3]
address = 10.0.0.103
END
# rendered FILE: leaves in out what it generates, but for the checksums of its bytes.
rendered() {
	expect 0 render --node cc1 --config "$1" --templates "$repository/build/templates"
	sed -i -E '/description|Cluster file/s/[0-9a-f]{16}//g' out
}
rendered plain.conf
mv out expected
for script in "$BOM; $BLANKS; $CRLF" 's/ /\xc2\xa0/g' 's/ = /: /' 's/yes/1/; s/= no/= 0/' 's/500ms/500 ms/' 's/, / /' 's/Zu/Z\xfc/'; do
	sed "$script" plain.conf >saved.conf
	is_not "$script changes the file" cmp -s plain.conf saved.conf
	rendered saved.conf
	same expected out
done

sed 's|/16| 255.255.0.0|' plain.conf >saved.conf
expect 78 check saved.conf
says err "saved.conf:10: [check] allow:"
sed -i "s|10.1.0.0 255.255.0.0|$(sed -n 's/.*netmask.*: write \([^ ]*\) .*/\1/p' err)|" saved.conf
same plain.conf saved.conf
iconv -t UTF-16 plain.conf >saved.conf
expect 78 check saved.conf
says err "save it as UTF-8"

# An edit keeps the line ends, and takes the place of the key's comment.
image
expect 0 init --force --config clean.conf --vip 10.0.0.200/24 --node cc1=10.0.0.101 --set cluster.interface=eth1 --set ui.follow=0
sed "$BOM; s/^\([a-z_]*\) = /\1: /; $BLANKS; $CRLF" clean.conf >image/etc/cmonha-ui/cluster.conf
expect 0 certificate --root "$here/image" --enable
expect 0 check image/etc/cmonha-ui/cluster.conf
says image/etc/cmonha-ui/cluster.conf "$(printf 'certificate = /etc/cmonha-ui/certificate.pem\r')"
says clean.conf "add the key certificate here"
lacks image/etc/cmonha-ui/cluster.conf "add the key certificate here"

# Saving these files again changes no generated one, and leaves the administrator's own as they are.
generated() { (cd image/etc/cmonha-ui/generations/current && cat haproxy.cfg haproxy.state keepalived.conf watch.conf address.nft leader.cfg users.cfg "$@"); }
for server in xinetd systemd; do
	image
	printf '[ui]\nfollow = yes\n[check]\nserver = %s\n' $server >>image/etc/cmonha-ui/cluster.conf
	(umask 077 && printf '# ours\nadmin Grüße\nstats two words\n' >image/etc/cmonha-ui/stats.passwords)
	cp -R "$repository/build/templates" $own
	rm $own/no-leader.http
	if [ $server = xinetd ]; then set -- xinetd; else set -- cmonha-ui-check.socket cmonha-ui-check.service; fi
	expect 0 apply --root "$here/image" --node cc1
	generated "$@" >expected || fail "all files are generated"
	sed -i "$BOM; $BLANKS; $CRLF" $own/* image/etc/cmonha-ui/stats.passwords
	cat $own/* >as-saved
	expect 0 diff --root "$here/image" --node cc1
	expect 0 apply --root "$here/image" --node cc1
	lacks err "$own"
	generated "$@" >seen
	same expected seen
	cat $own/* >seen
	same as-saved seen
done

# Only the real edit is shown.
sed -i "$CRLF; s/^interface.*/&\npreempt = yes/" image/etc/cmonha-ui/cluster.conf
expect 1 diff --root "$here/image" --node cc1
says out "+preempt = yes"
lacks out "+address = "

iconv -t UTF-16 "$repository/build/templates/watch.conf" >$own/watch.conf
expect 78 apply --root "$here/image" --node cc1
says err "templates/watch.conf: the file has NUL bytes, as UTF-16 does: save it as UTF-8"
rm $own/watch.conf
tr '\n' '\r' <"$repository/build/templates/address.nft" >$own/address.nft
expect 78 apply --root "$here/image" --node cc1
says err "templates/address.nft: the lines end with a carriage return (CR) alone"

# dpkg-reconfigure offers the file's settings as its answers.
if unshare --map-root-user --mount true 2>err; then
	mkdir -p etc/cmonha-ui
	printf '[cluster]\r\nvip: 10.0.0.200 fd00::2\r\n[check]\r\nservices_line: 0\r\n' >etc/cmonha-ui/cluster.conf
	unshare --map-root-user --mount sh -c 'mount --bind etc /etc && exec "$@"' sh "$tool" hook answers >out 2>err
	says out "vip 10.0.0.200 fd00::2"
	says out "services-line false"
else
	skip "the answers for debconf: there are no namespaces here"
fi

# Passwords, paths and messages beyond ASCII need no locale.
without_locales() { unshare --map-root-user --mount sh -c 'mount -t tmpfs none /usr/lib/locale && LC_ALL=C.UTF-8 exec "$@"' sh "$@" >out 2>err; }
if without_locales locale charmap && ! grep -q UTF-8 out; then
	image
	printf '[check]\ns9s_home = /srv/Zürich\n' >>image/etc/cmonha-ui/cluster.conf
	(umask 077 && printf 'admin Grüße€\nstats b\n' >image/etc/cmonha-ui/stats.passwords)
	is "an apply succeeds without locales" without_locales "$tool" apply --root "$here/image" --node cc1
	printf '[check]\ns9s_home = /Zürich\342\200\256\n' | cat good.conf - >saved.conf
	is_not "an invisible character is still refused" without_locales "$tool" check saved.conf
	says err "s9s_home = /Zürich???"
else
	skip "a host without locales: they cannot be hidden here"
fi
