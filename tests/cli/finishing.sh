# shellcheck shell=sh
# certificate --enable: it adds the missing keys to the cluster file, and changes nothing else.

mkdir -p image/etc/cmonha-ui
conf=image/etc/cmonha-ui/cluster.conf made=image/etc/cmonha-ui/certificate.pem
head='[cluster]\nvip = 192.0.2.200/24\n' node='[node cc1]\naddress = 192.0.2.1'
certificate='certificate = /etc/cmonha-ui/certificate.pem'

# becomes BEFORE AFTER
becomes() {
	printf '%b' "$1" >$conf
	printf '%b' "$2" >wanted
	expect 0 certificate --root "$here/image" --enable cc.example.com
	same $conf wanted
}

becomes "$head$node" "$head$node\n\n[ui]\nfollow = yes\n$certificate\nshared_login = yes\n"
says out 'for cc.example.com, 192.0.2.200,'
cp $made first.pem

# The administrator's values, comments and line ends stay, and so does the certificate.
becomes "${head}[ui] # ours\nfollow = no\n#certificate = /later.pem\n$node\n" \
	"${head}[ui] # ours\nfollow = no\n$certificate\n#certificate = /later.pem\n$node\n"
becomes "[ui]\r\nshared_login = no\r\n$head$node\n" "[ui]\r\nshared_login = no\r\nfollow = yes\r\n$certificate\r\n$head$node\n"
says out 'Kept the certificate'
same $made first.pem

# Up to version 0.13.0, init wrote these two comments.
becomes "${head}[ui]\n#certificate =\nfollow = yes\n#shared_login = no\n$node\n" "${head}[ui]\n$certificate\nfollow = yes\nshared_login = yes\n$node\n"

# The file of init becomes that of init --certificate, also behind a link.
for name in plain certified; do
	set -- init --config "image/$name.conf" --vip 192.0.2.200/24 --node cc1=192.0.2.1
	if [ $name = plain ]; then expect 0 "$@"; else expect 0 "$@" --certificate self-signed; fi
done
chmod 640 image/plain.conf
ln -sf ../../plain.conf $conf
expect 0 certificate --root "$here/image" --enable
is "the keys are where init writes them" diff -I 'cmonha-ui apply' image/plain.conf image/certified.conf
is "the mode is kept" test "$(stat -c %a image/plain.conf)" = 640

# The leader port that follow needs is taken here.
rm $made
printf '%b\n' "${head}[ui]\nstats = 10001\n$node" | tee wanted >$conf
expect 78 certificate --root "$here/image" --enable
same $conf wanted
is_not "no certificate was made" test -e $made
expect 64 certificate --root "$here/image" --enable --force
