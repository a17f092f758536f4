# shellcheck shell=sh disable=SC2154 # run sets the variables
# No copy of a password is open to other accounts, and no output shows one.
etc=image/etc/cmonha-ui saved=image/var/lib/cmonha-ui/before
generations=$etc/generations own=$etc/templates
applies() { expect "$1" apply --root "$here/image" --node cc1; }
give_passwords() { rm -f $etc/stats.passwords && printf 'admin %s\nstats %s\n' "$1" "$2" >$etc/stats.passwords; }
add_to_template() { { cat "$repository/build/templates/$1" && printf '%s\n' "$2"; } >"$own/$1"; }
# edit FILE LINE: as an editor does that replaces the file, under the usual umask.
edit() { { cat "$1" && echo "$2"; } >edited && mv edited "$1"; }
# is_private: no copy that the group or others may read, by its mode and those of its directories, has a password or hash.
is_private() {
	find $generations image/var/lib/cmonha-ui -type d ! -perm /011 -prune -o -type f -perm /044 \
		-exec grep -lE 'marker|[$]6[$]' {} + >readable
	is "no copy of a password is readable" test -z "$(cat readable)"
}
# open_copies: as earlier versions have left them.
open_copies() {
	chmod 755 $generations/0 $saved
	chmod 644 $generations/[0-9]*/stats.passwords $generations/[1-9]/users.cfg $generations/[1-9]/xinetd
	cp -p $generations/1/stats.passwords $generations/1/.stats.passwords.cmonha-new
}

# The files from before the first apply.
image
echo '# marker' >>image/etc/xinetd.d/cmonhachk
chmod 664 image/etc/xinetd.d/cmonhachk
give_passwords marker-1 marker-2
applies 0
is_private

# New passwords, edits of generated files, and a mode alone.
give_passwords marker-3 marker-4
edit $etc/users.cfg '# an edit'
edit image/etc/xinetd.d/cmonhachk '# marker'
applies 0
is_private
chmod 644 $etc/stats.passwords
applies 0
says out 'applied generation 3: file modes'

# Ordinary users still list the generations, and read the public files.
tool_for_nobody
as_nobody bin/cmonha-ui rollback --list --root "$here/image" >out 2>err
lines out 4
is "the files in force stay public" as_nobody cat $generations/current/node $etc/watch.conf

# An apply that fails after it has copied the files makes that generation the current one again.
give_passwords marker-5 marker-6
sed -i '/^vip/a virtual_router_id = 52' $etc/cluster.conf
mkdir image/var/lib/cmonha-ui/.cluster.conf.cmonha-new
run apply --root "$here/image" --node cc1
is "the apply fails" test "$status" -ne 0
says $generations/3/stats.passwords marker-5
is_private
rmdir image/var/lib/cmonha-ui/.cluster.conf.cmonha-new
applies 0

# An upgrade closes the copies, even if it is refused.
open_copies
expect 0 apply --upgrade --root "$here/image"
is_private
open_copies
mv image/usr/share/cmonha-ui/templates away
expect 78 apply --upgrade --root "$here/image"
is_private
mv away image/usr/share/cmonha-ui/templates

expect 0 remove --root "$here/image"
says image/etc/xinetd.d/cmonhachk marker
mode image/etc/xinetd.d/cmonhachk 664

# Every template may insert a password at any place, or have one of its own.
image
mkdir $own
printf '[ui]\nfollow = yes\n' | cat good.conf - >$etc/cluster.conf
give_passwords "old-marker's" old-marker-2
templates='haproxy.cfg leader.cfg keepalived.conf watch.conf address.nft xinetd'
for name in $templates; do
	add_to_template "$name" '# inserted {{admin_password}} {{stats_password}}
# hashed={{admin_credentials}}
	stats auth own:marker'
done
shows_none() {
	is "it has a masked line for each template" test "$(grep -c '# inserted \*\*\*' "$1")" -ge 6
	is_not "it has no password or hash" grep -E 'marker|[$]6[$]' "$1"
}
expect 1 diff --root "$here/image" --node cc1
shows_none out
expect 0 render --root "$here/image" --node cc1
shows_none out
expect 0 render --root "$here/image" --node cc1 --output rendered
cat rendered/* >out
shows_none out
applies 0

# An upgrade inserts the passwords in force, and not the draft.
give_passwords new-marker new-marker-2
echo '# a new version' >>image/usr/share/cmonha-ui/templates/haproxy.state
for round in 1 2; do
	expect 0 apply --upgrade --root "$here/image"
	is "upgrade $round keeps them" grep -qxF "# inserted 'old-marker'\\''s' old-marker-2" $etc/leader.cfg
done

# The installed files have the former passwords, also when their templates are gone.
expect 0 apply --dry-run --root "$here/image" --node cc1
shows_none out
says out '+# inserted ******** (changed)'
rm $own/*
expect 1 diff --root "$here/image" --node cc1
shows_none out

# Masking a common word where no template inserts it would give it away.
applies 0
give_passwords admin stats
expect 0 render --root "$here/image" --node cc1
says out 'user admin password ********'
