# shellcheck shell=sh disable=SC2154 # run sets the variables
# Automatic applies use what the administrator applied last, never an edit that was made since.
image
own=image/etc/cmonha-ui/templates
generations=image/etc/cmonha-ui/generations
haproxy=image/etc/cmonha-ui/haproxy.cfg
mkdir "$own"
edit_template() { { cat "$repository/build/templates/$1" && echo "$2"; } >"$own/$1"; }
# Imitates a new version of the package, so that the files are really generated again.
upgrade() {
	echo "# version $1" >>image/usr/share/cmonha-ui/templates/keepalived.conf
	expect 0 apply --upgrade --root "$here/image"
	says image/etc/cmonha-ui/keepalived.conf "# version $1"
}

# A first draft, a changed one, a broken one and a deleted one.
expect 0 apply --root "$here/image" --node cc1
edit_template haproxy.cfg '# first'
upgrade 1
lacks "$haproxy" '# first'
expect 0 apply --root "$here/image" --node cc1
mode "$generations/current/templates/haproxy.cfg" 600
edit_template haproxy.cfg '# second'
upgrade 2
says "$haproxy" '# first'
lacks "$haproxy" '# second'
edit_template haproxy.cfg '{{typo}}'
upgrade 3
rm "$own/haproxy.cfg"
upgrade 4
says "$haproxy" '# first'

# The no-leader page and the passwords are drafts too.
echo 'HTTP/1.0 503 Draft' >"$own/no-leader.http"
cp image/etc/cmonha-ui/users.cfg users.cfg
printf 'admin a-draft\nstats another-draft\n' >image/etc/cmonha-ui/stats.passwords
upgrade 5
lacks "$haproxy" /etc/cmonha-ui/templates/no-leader.http
same users.cfg image/etc/cmonha-ui/users.cfg
says image/etc/cmonha-ui/stats.passwords 'admin a-draft'
expect 0 apply --root "$here/image" --node cc1
is_not "the new passwords were applied" cmp -s users.cfg image/etc/cmonha-ui/users.cfg
upgrade 6
says "$haproxy" /etc/cmonha-ui/templates/no-leader.http
lacks "$haproxy" '# first'

# A template that is not in use yet counts from its apply on: here when xinetd goes.
edit_template cmonha-ui-check.socket '# applied'
expect 0 apply --root "$here/image" --node cc1
edit_template cmonha-ui-check.socket '# draft'
rm image/usr/sbin/xinetd
upgrade 7
says image/etc/systemd/system/cmonha-ui-check.socket '# applied'

# Templates that were given by --templates count as applied too.
mkdir given
{ cat "$repository/build/templates/haproxy.cfg" && echo '# given'; } >given/haproxy.cfg
expect 0 apply --root "$here/image" --node cc1 --templates given
upgrade 8
says "$haproxy" '# given'

# Generations of 0.5.0 and 0.5.1 have no templates: the first upgrade adopts what it finds, even if no file changes.
edit_template haproxy.cfg '# adopted'
expect 0 apply --root "$here/image" --node cc1
rm -r "$generations"/[0-9]*/templates
expect 0 apply --upgrade --root "$here/image"
edit_template haproxy.cfg '# after the adoption'
upgrade 9
says "$haproxy" '# adopted'

# With nothing to change, no generation is made.
current=$(readlink "$generations/current")
expect 0 apply --upgrade --root "$here/image"
is "there is no new generation" test "$(readlink "$generations/current")" = "$current"
