# shellcheck shell=sh
# Which nodes are held at the files of 0.17.0 or older, and what ends that, on an image. upgrade/held.sh has the real old versions.
# Needs: network

root=${here:?}/image
config=image/etc/cmonha-ui
HELD='the upgrade is not finished'

# made_by VERSION [NODE]: the node has files that today's version would change. "none" is for the versions that left no note.
made_by() {
	rm -rf image
	image
	printf '[node cc9]\naddress = 10.0.0.109\nroles = controller\n' >>$config/cluster.conf
	expect 0 apply --root "$root" --node "${2:-cc2}"
	echo '[ui]' >>$config/cluster.conf && echo 'request_timeout = 7s' >>$config/cluster.conf
	expect 0 apply --root "$root" --node "${2:-cc2}"
	if [ "$1" = none ]; then rm $config/generations/current/about; else sed -i "1c $1" $config/generations/current/about; fi
	echo '# earlier' >>$config/generations/current/watch.conf
}
is_as_before() { grep -qx '# earlier' $config/watch.conf; }

for version in none 0.5.0 0.9.0 0.17.0; do
	label="a proxy of $version"
	made_by $version
	expect 0 apply --upgrade --root "$root"
	says err "$HELD"
	says err '"touch /etc/cmonha-ui/ready-for-0.18 && systemctl restart cmonha-ui-haproxy && cmonha-ui apply"'
	is "an upgrade changes no file" is_as_before
done

for command in 'apply --node cc2' 'apply --node cc2 --force' 'apply --node cc2 --no-start' rollback 'rollback 1 --force'; do
	label="$command on a held node"
	# shellcheck disable=SC2086 # words
	expect 78 $command --root "$root"
	says err "$HELD"
	is "no file is changed" is_as_before
done

label="a held node"
expect 1 diff --root "$root" --node cc2
expect 1 status --root "$root" --node cc2
says out "$HELD"
lacks out 'shows what differs'

label="a held node whose steps are confirmed"
touch $config/ready-for-0.18
expect 0 apply --upgrade --root "$root"
is "an automatic apply still changes no file" is_as_before
mkdir -p image/usr/share/ccmgr
echo 'tls_cert: /etc/ssl/site.crt' >image/usr/share/ccmgr/ccmgr.yaml
expect 78 apply --root "$root" --node cc2
says err 'tls_cert in /usr/share/ccmgr/ccmgr.yaml may name an authority'
says err 'or add --force'
is "users keep their certificate" is_as_before
expect 0 apply --force --root "$root" --node cc2
is_not "the files are new" is_as_before
rm $config/ready-for-0.18
expect 0 apply --root "$root" --node cc2
lacks err "$HELD"

is_not_held() {
	expect 0 apply --upgrade --root "$root"
	lacks err "$HELD"
	is_not "the upgrade writes new files" is_as_before
}
for version in 0.18.0 0.100.0 1.0.0; do
	label="a proxy of $version"
	made_by $version
	is_not_held
done

label="a controller of 0.17.0 that is no proxy"
made_by 0.17.0 cc9
is_not_held

label="a proxy of 0.1.0, which had no watcher"
made_by none
rm $config/watch.conf $config/generations/current/watch.conf
is_not_held
is "it has a watcher now" test -s $config/watch.conf
