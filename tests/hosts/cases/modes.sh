# shellcheck shell=sh
# The mode and the owner of everything that the product writes on a node. A file that the table lacks is a failure too.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

# A generation has the same files as those in force, so the name decides.
wanted_mode() {
	case $1 in
	d:*/chroot/leader) echo 170 ;;
	s:*/chroot/leader/stats.sock) echo 600 ;;
	s:*/chroot/leader/*.sock) echo 666 ;;
	d:*/generations/0 | d:*/before) echo 700 ;;
	d:*) echo 755 ;;
	l:*) echo 777 ;;
	f:*/generations/*/templates/*) echo 600 ;;
	f:*/templates/*) echo 644 ;;
	f:*/generations/3/watch.conf) echo 640 ;;
	f:*/haproxy.cfg | f:*/leader.cfg | f:*/users.cfg | f:*/stats.passwords | f:*/*.pem | f:*/loaded.conf | f:*lock | f:*/lineage.json | f:*.sum) echo 600 ;;
	f:*/certificate.json | f:*/s9s.json | f:*/shared-files.json | f:*.backoff | f:*/redirection) echo 644 ;;
	s:*/haproxy.sock | s:*master.sock | s:*/chroot/*.sock | p:*/transitions) echo 600 ;;
	f:*/keepalived.conf) echo 640 ;;
	f:*/cluster.conf | f:*/cluster.conf.dpkg-old | f:*/watch.conf | f:*/address.nft | f:*/haproxy.state | f:*/node | \
		f:*/about | f:*/former.conf | f:*/defaults.conf | f:*/cmonha-ui-check*.socket | f:*/cmonha-ui-check*.service | \
		f:*/setup-pending | f:*/drain | f:*/drain-intent | f:*/web-ui | f:*/web-ui-controller | f:*/watch.json | f:*/*.pid | \
		f:*/environment | f:*/fault | f:*/priority | f:*/interface | f:*/inspection* | f:*/rolled-back | f:*/address.loaded | f:/etc/services) echo 644 ;;
	f:*/events/* | f:*/history/* | f:*/recorded.json) echo 644 ;;
	*) echo "unknown to tests/hosts/cases/modes.sh" ;;
	esac
}

# all_are_right HOST FILE…: checks the mode and owner of all files on HOST, which must include each FILE.
all_are_right() {
	target=$1 what=$label
	shift
	# Files with a dot at the beginning or a suffix that is added are about to be renamed.
	on "$target" sh -c "find /etc/cmonha-ui /etc/services /etc/systemd/system /var/lib/cmonha-ui /run/*cmonha-ui \
		! -name cmon.service ! -name 'watch.json?*' ! -name '.*.json*' ! -path '*/days/.*' \
		! -name '*.sock.*.tmp' ! -name '*.sock.*.bak' -printf '%y %m %u:%g %p\n'"
	label="after $what"
	while read -r kind bits owner path; do
		is "$path has the mode $(wanted_mode "$kind:$path")" test "$bits" = "$(wanted_mode "$kind:$path")"
		case $owner:$path in cmonha-ui:cmonha-ui:*/events/days* | cmonha-ui:cmonha-ui:/run/cmonha-ui/history*) continue ;; esac
		case $owner:$path in haproxy:root:/run/cmonha-ui/chroot/leader/*) ;; haproxy:root:/run/cmonha-ui/chroot/*.sock) continue ;; esac
		is "$path has the right owner" test "$owner" = root:root -o "$owner $path" = "haproxy:root /run/cmonha-ui/chroot/leader"
	done <out
	for path; do is "$path exists" grep -q " $path\$" out; done
	# Whatever a file is called, a secret in it is for root alone.
	# shellcheck disable=SC2016 # a pattern
	on "$target" sh -c 'find /etc /var/lib /run -path /run/cmon-sim -prune -o -type f -perm /077 ! -perm 640 -print0 |
		xargs -0 grep -lE "[$]6[$]|PRIVATE KEY|top-secret"'
	silent out
}

# With the umask 0 a mode that is too wide shows, and with 077 one that the program leaves to the umask.
masked() {
	mask=$1 target=$2
	shift 2
	# shellcheck disable=SC2016 # for the inner shell
	exits 0 "$target" sh -c 'umask "$0" && exec "$@"' "$mask" "$@"
}

yaml=/usr/share/ccmgr/ccmgr.yaml
for node in cc1:0 cc2:077; do
	mask=${node#*:} node=${node%:*}
	HOSTS_ELECTIONS=no host up "$node"
	host exec "$node" sh -c 'systemctl start cmon; rm -r /etc/cmonha-ui'
	printf 'instances:\n    - url: 127.0.0.1:9501\npool_visible: true\n' | put "$node" $yaml
	# Without root the host has no other user.
	host exec "$node" sh -c "chmod 0660 $yaml; chown haproxy:haproxy $yaml; stat -c '%a %u:%g' $yaml" >before

	masked "$mask" "$node" cmonha-ui hook answered -- $VIP/24 cc1=10.0.0.101,cc2=10.0.0.102,cc3=10.0.0.103 81:80 true
	all_are_right "$node" $CONF /var/lib/cmonha-ui/setup-pending
	masked "$mask" "$node" cmonha-ui apply --no-start
	all_are_right "$node" /etc/cmonha-ui/stats.passwords /etc/cmonha-ui/generations/1/users.cfg
	printf 'admin top-secret\nstats top-secret-too\n' | put "$node" /etc/cmonha-ui/stats.passwords
	alone "$node" cluster.virtual_router_id=6"${node#cc}"
	masked "$mask" "$node" cmonha-ui apply
	all_are_right "$node" /run/cmonha-ui/users.cfg /run/cmonha-ui/leader.pem /run/cmonha-ui/haproxy.sock \
		/run/keepalived-cmonha-ui/loaded.conf /var/lib/cmonha-ui/web-ui-controller
	on "$node" sh -c "grep -q :10001 $yaml && stat -c '%a %u:%g' $yaml"
	same out before

	# Files generated from an administrator's template may contain its secrets, in earlier generations too.
	host exec "$node" sh -c 'umask 077; cd /etc/cmonha-ui; mkdir -p templates
		(cat /usr/share/cmonha-ui/templates/watch.conf; echo "# top-secret") >templates/watch.conf'
	masked "$mask" "$node" cmonha-ui apply
	exits 0 "$node" stat -L -c %a /etc/cmonha-ui/watch.conf
	says out 640
	host exec "$node" sh -c 'chmod 644 /etc/cmonha-ui/watch.conf; rm -r /etc/cmonha-ui/templates'
	masked "$mask" "$node" cmonha-ui apply
	exits 0 "$node" sh -c 'grep -l top-secret /etc/cmonha-ui/generations/*/watch.conf | xargs stat -c %a'
	says out 640

	masked "$mask" "$node" cmonha-ui drain --force
	masked "$mask" "$node" systemctl reload cmonha-ui-haproxy
	masked "$mask" "$node" env DEBCONF_RECONFIGURE=1 sh -c "cmonha-ui init --force --vip $VIP/24 --forward 81:80 \
		--node cc1=10.0.0.101,cc2=10.0.0.102,cc3=10.0.0.103 &&
		cmonha-ui hook answered -- $VIP/24 cc1=10.0.0.101,cc2=10.0.0.102,cc3=10.0.0.103 82:80 true"
	masked "$mask" "$node" env DEBCONF_RECONFIGURE=1 cmonha-ui hook installed
	all_are_right "$node" /var/lib/cmonha-ui/drain $CONF.dpkg-old /run/cmonha-ui/watch.json

	masked "$mask" "$node" cmonha-ui remove
	on "$node" sh -c "grep -q :9501 $yaml && stat -c '%a %u:%g' $yaml"
	same out before
	all_are_right "$node" /etc/services
done

# A host without a node's address only notes that an apply is pending.
host up cc4
alone cc4
masked 0 cc4 cmonha-ui apply --defer
all_are_right cc4 /var/lib/cmonha-ui/setup-pending

# Here xinetd serves the check, and our file replaces that of a manual setup. The backup keeps its mode and owner for
# the restore.
host up cc3
host exec cc3 sh -c 'mkdir /etc/xinetd.d /etc/rc3.d && cd /etc && : >rc3.d/S01xinetd && echo "includedir /etc/xinetd.d" >xinetd.conf
	install /dev/null /usr/sbin/xinetd && echo mine >xinetd.d/cmonhachk && chmod 0640 xinetd.d/cmonhachk'
alone cc3
masked 0 cc3 cmonha-ui apply --no-start --force
exits 0 cc3 sh -c "stat -c '%a %u:%g' /etc/xinetd.d/cmonhachk /var/lib/cmonha-ui/before/*"
is "the file has the mode 644, its copy has 640, and both belong to root" test "$(xargs <out)" = "644 0:0 640 0:0"

# What the package installs is for everybody to read, and for root alone to change.
label="make install"
find "${tool%/*}/installed/usr" ! -type l -printf '%m %y %P\n' >out
is_not "all installed files have the right modes" \
	grep -vE '^(755 d |755 f (sbin|libexec)/|644 f (lib|share)/)' out
