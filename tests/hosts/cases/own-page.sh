# shellcheck shell=sh
# The administrator's no-leader.http, which HAProxy reads in place: when an edit of it takes effect, and when it does not.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

page=/etc/cmonha-ui/templates/no-leader.http
write_page() { printf 'HTTP/1.0 503 No leader\r\n\r\n%s\n' "$1" | put cc1 $page; }
shows() { host exec cc1 curl -s -m 20 http://10.0.0.101:81/ | grep -qx "$1"; }
# Imitates a new version of the package, so that HAProxy is reloaded.
upgrade() {
	host exec cc1 sh -c 'echo "# newer" >>/usr/share/cmonha-ui/templates/haproxy.cfg'
	events cc1 >/dev/null
	exits 0 cc1 cmonha-ui apply --upgrade
	did cc1 reload haproxy
	eventually "HAProxy's previous worker ends" has_one_worker cc1
}

# No controller runs, so there is no leader.
host up cc1
alone cc1 ui.follow=no ui.stats=off
write_page first
exits 0 cc1 cmonha-ui apply
eventually "the page is shown" shows first

write_page reloaded
exits 0 cc1 systemctl reload cmonha-ui-haproxy
eventually "a reload loads the edit" shows reloaded
write_page applied
exits 0 cc1 cmonha-ui apply
eventually "an apply loads the edit" shows applied

# A draft, one that is too large for HAProxy, and a deleted page.
write_page draft
upgrade
is "an automatic apply does not load the draft" shows applied
write_page "$(printf %080000d 0)"
upgrade
is "the applied page stays" shows applied
exits 69 cc1 cmonha-ui apply
says err "haproxy rejects the new haproxy.cfg"
host exec cc1 rm $page
upgrade
exits 0 cc1 systemctl restart cmonha-ui-haproxy
eventually "the applied page stays" shows applied

write_page last
exits 0 cc1 cmonha-ui apply
eventually "the page is shown" shows last
exits 0 cc1 grep -q "errorfile 503 $page" /etc/cmonha-ui/haproxy.cfg

# HAProxy cannot read a page as an editor on Windows saves it, and gets a repaired copy.
printf '\357\273\277HTTP/1.0 503 No leader \r\r\nContent-Length: 6\r\n \r\nsaved \r\n' | tee as-saved | put cc1 $page
exits 0 cc1 cmonha-ui apply
eventually "the page is shown" shows saved
exits 0 cc1 cmonha-ui diff
exits 0 cc1 cmp $page "$here/as-saved"
exits 0 cc1 sed -i s/saved/again/ $page
upgrade
is "an automatic apply does not load the draft" shows saved
exits 0 cc1 cmonha-ui apply
eventually "an apply loads the edit" shows again

# Nothing but the page has changed, and it is tested all the same.
write_page "$(printf %080000d 0)"
exits 69 cc1 cmonha-ui apply
says err "haproxy rejects the new haproxy.cfg"
