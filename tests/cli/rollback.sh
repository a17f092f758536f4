# shellcheck shell=sh
# rollback and its list, on an image of a machine.

root=${here:?}/image
edited=image/etc/cmonha-ui/cluster.conf
generations=image/etc/cmonha-ui/generations
in_force=image/var/lib/cmonha-ui/cluster.conf

image
expect 0 rollback --list --root "$root"
says err "no generations yet"
expect 69 rollback --root "$root"
expect 0 apply --root "$root" --node cc2
lacks out "to roll back all nodes"
cp image/etc/cmonha-ui/haproxy.cfg first.cfg
expect 69 rollback --root "$root"
says err "no earlier generation has another cluster file"

# A refused edit makes no generation, a good one does, and so does the repair of a generated file.
cp bad.conf $edited
expect 78 apply --root "$root" --node cc2
printf '[check]\nport = 9301\n' | cat good.conf - | tee second.conf >$edited
expect 0 apply --root "$root" --node cc2
silent err
echo '# in place' >>image/etc/cmonha-ui/haproxy.cfg
sed -i '$a # by a rename' image/etc/cmonha-ui/keepalived.conf image/etc/xinetd.d/cmonhachk
expect 0 apply --root "$root" --node cc2
lines err 3
says err "/etc/cmonha-ui/haproxy.cfg was edited, and is replaced; your version is /etc/cmonha-ui/generations/2/haproxy.cfg"
says $generations/2/haproxy.cfg '# in place'
says $generations/2/keepalived.conf '# by a rename'
says $generations/2/xinetd '# by a rename'
expect 0 rollback --list --root "$root"
lines out 4
is "the generation in force is marked and described" grep -qE '^\* +3  [-0-9]{10} [:0-9]{8} UTC  [.0-9]+ +same settings; new haproxy.cfg, keepalived.conf, xinetd$' out
says out "[check] port = 9301"
says out "first apply"

# A rollback skips the generation with the same file; the edited file stays, and status says why it is not in force.
expect 0 rollback --root "$root"
says out "generation 1 is now applied"
says err "cluster.conf differs from the applied file, which stays in use; the next apply would undo the rollback"
says out "to keep the rollback, run: cp $root/var/lib/cmonha-ui/cluster.conf $root/etc/cmonha-ui/cluster.conf"
same first.cfg image/etc/cmonha-ui/haproxy.cfg
same good.conf $in_force
same second.conf $edited
says image/etc/services "cmonhachk 9201/tcp"
asking 1 status --root "$root" --node cc2 && says out "the node was rolled back"
expect 0 rollback --list --root "$root"
says out "[check] port removed"

# A rollback uses the current templates, whatever the edited file contains. A file that was applied once is not refused,
# and keeps its defaults.
rm $edited
echo '# of today' >>image/usr/share/cmonha-ui/templates/haproxy.cfg
echo 'retired_key = 1' >>$generations/2/cluster.conf
printf '[ui]\nclient_connections = 77\n' >$generations/2/defaults.conf
expect 0 rollback 2 --root "$root"
says err "retired_key"
same $generations/2/cluster.conf $in_force
says image/etc/cmonha-ui/haproxy.cfg '# of today'
says image/etc/cmonha-ui/haproxy.cfg 'sc0_conn_cur gt 77'
lacks image/etc/cmonha-ui/haproxy.cfg '# in place'

for number in 0 6 2147483647; do
	expect 69 rollback $number --root "$root"
	says err "there is no generation $number"
done
for words in x 1x ../1 99999999999 "1 2" "--list 1" "--list --force" --cluster --dry-run --overwrite "--skip cc1"; do
	# shellcheck disable=SC2086 # one or two words
	expect 64 rollback $words --root "$root"
done
expect 64 rollback --cluster --list
ln -s "$here/good.conf" $generations/1/defaults.conf
expect 69 rollback 1 --root "$root"
says err "outside of"
same $generations/2/cluster.conf $in_force

# A rollback keeps templates and passwords, so it must not revert the good change before theirs instead.
own=image/etc/cmonha-ui/templates
applies() { expect 0 apply --root "$root" --node cc2; }
# refuses FILE
refuses() {
	expect 69 rollback --root "$root"
	says err "the last change was only to $1,"
	says err "cmonha-ui rollback 1"
	same second.conf $in_force
}
image
applies
cp second.conf $edited
applies
mkdir -p $own
for name in watch.conf no-leader.http; do
	cp image/usr/share/cmonha-ui/templates/$name $own
	applies
	refuses templates/$name
done
echo '# upgraded' >>image/usr/share/cmonha-ui/templates/haproxy.cfg
expect 0 apply --upgrade --root "$root"
refuses templates/no-leader.http
rm $own/watch.conf
applies
refuses templates/watch.conf
says err 'cp /etc/cmonha-ui/generations/5/templates/watch.conf /etc/cmonha-ui/templates/ &&'
sed -i 's/^stats .*/stats another/' image/etc/cmonha-ui/stats.passwords
applies
refuses stats.passwords

cp good.conf $edited
rm $own/no-leader.http
applies
expect 0 rollback --root "$root"
says err "the last change was also to templates/no-leader.http,"
same second.conf $in_force

# Generations from before 0.6.0 have no record of the templates.
cp second.conf $edited
cp image/usr/share/cmonha-ui/templates/watch.conf $own
applies
rm -r $generations/[1-9]/templates
expect 0 rollback --root "$root"
same good.conf $in_force
