# shellcheck shell=sh
# Nodes that drift apart, a restored backup and a stricter crypto policy.
# shellcheck source=../functions.sh disable=SC2154 # the variables are those of tests/cli/one
. "$repository/tests/hosts/functions.sh"

PASSWORDS=/etc/cmonha-ui/stats.passwords

apply_all() { exits 0 cc1 env PATH="$here/own" /usr/sbin/cmonha-ui apply --cluster "$@"; }
has_notes() {
	host exec cc1 cmonha-ui status --cluster >table
	[ "$(grep -c '^cc[12] .* [0-9]*\.[0-9]*\.[0-9]*$' table)" = 2 ] &&
		[ "$(sed -n 's/^note: \(.*\): see in .* on that node$/\1/p' table)" = "$1" ]
}
notes() { eventually "status --cluster notes: ${1:-nothing}" has_notes "$1"; }
shared_files() { host exec "$1" jq -c .files /run/cmonha-ui/shared-files.json; }
back_up() { host exec cc1 tar -C /etc -c cmonha-ui systemd/system >backup.tar; }
restore() { host exec cc1 tar -C /etc -xp <backup.tar && events cc1 >/dev/null; }
pair() { target=$1 && shift && configure "$target" "cc1 cc2" cluster.advert_interval=50ms cluster.lost_adverts=10 "$@"; }

host up cc1 cc2
give_ssh cc1 cc2
# The passwords are written as by a tool like Puppet. Generated ones would have the same sum in one run of 256.
printf 'admin one\nstats two\n' | put cc1 $PASSWORDS
printf '# managed for cc2\r\nstats  two\r\n\r\nadmin one' | put cc2 $PASSWORDS
for node in cc1 cc2; do
	pair $node ui.follow=no
	exits 0 $node chmod 600 $PASSWORDS
	exits 0 $node cmonha-ui apply
done
notes ''
exits 0 cc2 sh -c "sed -i s/one/another/ $PASSWORDS && cmonha-ui apply"
notes 'cc2 has another stats.passwords than cc1'
hurried 1 cc2 cmonha-ui verify
says out 'note: cc2 has another stats.passwords than cc1: see in "cmonha-ui history"'
host exec cc1 cat $PASSWORDS | put cc2 $PASSWORDS
exits 0 cc2 cmonha-ui apply
notes ''

printf 'admin first\nstats second\n' | tee passwords | put cc1 $PASSWORDS
host exec cc1 cat /usr/share/cmonha-ui/templates/watch.conf | put cc1 /etc/cmonha-ui/templates/watch.conf
apply_all
notes ''
exits 0 cc2 curl -s http://127.0.0.1:9201/status
sum=$(sha256sum <passwords | cut -c1-2)
is "/status has one byte of the passwords' digest, and nothing else of them" \
	jq -e ".shared_files.files[0] == {name: \"stats.passwords\", lines: 2, sum: \"$sum\"}" out
exits 0 cc2 sh -c 'echo "# managed for cc2" >>/etc/cmonha-ui/templates/watch.conf && cmonha-ui apply'
is "a comment changes no sum" test "$(shared_files cc2)" = "$(shared_files cc1)"
exits 0 cc2 sh -c 'sed -i "s/^address =/address  =/" /etc/cmonha-ui/templates/watch.conf && cmonha-ui apply'
notes 'cc2 has another templates/watch.conf than cc1'
apply_all --overwrite
notes ''

# HAProxy's description does not cover the passwords.
back_up
exits 0 cc1 sh -c "sed -i s/second/third/ $PASSWORDS && cmonha-ui apply"
notes 'cc2 has another stats.passwords than cc1'
restore
exits 0 cc1 cmonha-ui apply
says out 'applied the installed files to cmonha-ui-haproxy.service'
did cc1 reload haproxy
eventually "the restored password is accepted" host exec cc1 curl -fs -o /dev/null -u stats:second 'http://10.0.0.101:9600/;csv'
notes ''

# The backup has no leader port, other peers and another port for the check.
exits 0 cc2 cmonha-ui remove
alone cc1 check.port=9301
exits 0 cc1 cmonha-ui apply
restore
exits 0 cc1 cmonha-ui apply
did cc1 stop "leader check.socket" start check.socket disable leader reload "haproxy keepalived watch"
exits 0 cc1 cmonha-ui apply
says out 'nothing to do'

# Upper case and quotes change no setting.
settings=$(reported cc1 .settings)
host exec cc1 cat $CONF >plain.conf
sed -E 's/^([a-z_]+) = (.*)/\U\1\E = "\2"/; s/^\[[a-z]+/\U&/' plain.conf | put cc1 $CONF
exits 0 cc1 cmonha-ui apply
is "the settings are the same" reports cc1 ".settings == $settings"

openssl req -x509 -newkey rsa:2048 -nodes -days 90 -subj "/CN=$VIP" -keyout ui.key -out ui.crt 2>err
cat ui.crt ui.key | put cc1 /etc/cmonha-ui/ui.pem
pair cc1 ui.follow=no ui.certificate=/etc/cmonha-ui/ui.pem
exits 0 cc1 cmonha-ui apply
printf 'openssl_conf = i\n[i]\nssl_conf = s\n[s]\nsystem_default = d\n[d]\nCipherString = DEFAULT@SECLEVEL=3\n' | put cc1 /etc/strict.cnf
exits 1 cc1 env OPENSSL_CONF=/etc/strict.cnf cmonha-ui status
says out 'of at least 3072 bits'
says out 'HAProxy cannot reload or start again'

exits 0 cc1 unshare --mount sh -ec 'mount -n -t tmpfs none /sys/fs; mkdir /sys/fs/selinux; echo 1 >/sys/fs/selinux/enforce
	exec cmonha-ui hook haproxy-failed'
says err 'restorecon -Rv /etc/cmonha-ui'
