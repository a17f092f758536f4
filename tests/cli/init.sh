# shellcheck shell=sh
# init: writes a cluster file that check accepts, or nothing.
# Needs: network

set -- --vip 10.0.0.200/24 --node cc1=10.0.0.101 --node cc2=10.0.0.102 --node cc3=10.0.0.103
expect 0 init "$@" --config new/made/cluster.conf
says out 'wrote new/made/cluster.conf'
says out 'users stay logged in'
silent err
mode new/made/cluster.conf 644
cp new/made/cluster.conf first.conf
# login_keys_are KEYS OPTION…: init writes these of the two keys, and warns of nothing.
login_keys_are() {
	keys=$1 && shift
	expect 0 init --force --config keys/cluster.conf "$@"
	silent err
	is "the file has $keys" test "$(grep -E '^(follow|shared_login) ' keys/cluster.conf | tr -d ' ' | xargs)" = "$keys"
}
login_keys_are 'follow=yes shared_login=yes' "$@"
login_keys_are 'follow=yes shared_login=yes' "$@" --certificate self-signed
login_keys_are 'follow=yes shared_login=yes' "$@" --forward 81:443,82:443/tcp
login_keys_are 'follow=no shared_login=yes' "$@" --set ui.follow=no --set ui.show=any
login_keys_are 'follow=no' "$@" --set ui.follow=off --set ui.show=leader --set ui.follow=no
login_keys_are 'follow=no' "$@" --set ui.follow=no --certificate self-signed
login_keys_are 'follow=yes' "$@" --forward 81:443/tcp
login_keys_are 'follow=yes shared_login=no' "$@" --set ui.shared_login=no
for file in cluster.conf.example provisioning/cloud-init.yaml provisioning/image.sh provisioning/kickstart.cfg; do
	is "$file has both keys" test "$(grep -cE '^ *(follow|shared_login) = yes' "$repository/conf/$file")" = 2
done
# A script may add the line that init has written, but not contradict it.
sed '/^\[ui\]/a shared_login = yes' first.conf >added.conf
expect 0 check added.conf
silent err
sed '/^\[ui\]/a shared_login = no' first.conf >added.conf
expect 78 check added.conf
says err 'duplicate setting'
expect 0 check first.conf
silent err
expect 73 init "$@" --config new/made/cluster.conf
says err 'new/made/cluster.conf already exists (use --force to overwrite)'
same new/made/cluster.conf first.conf
expect 0 init "$@" --force --config new/made/cluster.conf --forward 81:443 --set check.port=9999 --vip 10.0.0.201
for line in 'forward = 81:443' 'port = 9999' 'vip = 10.0.0.200/24, 10.0.0.201'; do
	is "it has written $line" grep -qx "$line" new/made/cluster.conf
done
expect 0 check new/made/cluster.conf
expect 0 init --vip 10.0.0.200/24 --node cc1=10.0.0.101,cc2=10.0.0.102 --config two.conf
says err 'with two controllers the loss of one leaves no majority'
expect 0 init --vip 10.0.0.200/24 --node cc1=10.0.0.101,cc2=10.0.0.102 --set check.quorum=no --force --config two.conf
silent err
# What check would refuse is not written, and all of it is reported.
cp new/made/cluster.conf kept.conf
expect 78 init "$@" --force --config new/made/cluster.conf --forward 81 --set cluster.virtual_router_id=0
silent out
says err 'virtual_router_id: "0" is out of range'
says err 'forward: "81" must be LISTEN:PORT'
says err 'new/made/cluster.conf was not written'
same new/made/cluster.conf kept.conf
expect 78 init --vip 10.0.0.101 --node cc1=10.0.0.101,cc2=10.0.0.102 --config other.conf
says err 'is the address of node cc1'
absent other.conf
expect 78 init --vip 10.0.0.200 --node cc1=cc1.example.com --config other.conf
says err 'init: [node cc1] address: "cc1.example.com" is not an IPv4 or IPv6 address'
expect 64 init --config other.conf
says err 'init: --vip is required'
expect 64 init --vip 10.0.0.200 --config other.conf
says err 'init: --node is required'
expect 64 init --node cc1=10.0.0.101 --config other.conf
expect 64 init "$@" --config other.conf --set port=1
expect 64 init "$@" --config other.conf --set check.port
expect 64 init "$@" --config other.conf --set check.bogus=1
says err '--set has an unknown setting'
expect 64 init "$@" --config other.conf --set node.priority=1
expect 64 init "$@" --config other.conf --node 10.0.0.104
says err 'give each node a name and an address, as in cc1=10.0.0.101'
expect 64 init "$@" --config other.conf --set "check.port=9201
preempt = yes"
absent other.conf
expect 73 init "$@" --config good.conf/below
expect 73 init "$@" --config ''

# The example of cmonha-ui.conf(5) has exactly the settings that the README's command writes.
# Comments and a section without keys are no settings. Where keepalived needs it, init also adds vrrp_version.
settings() { awk '/^\[/ { section = $0 } /^[a-z]/ && $1 != "vrrp_version" { print section, $0 }' "$1"; }
example README.md Install 'cmonha-ui init'
# shellcheck disable=SC2046 # the words of the command
expect 0 $(sed -n '/cmonha-ui init/,/[^\]$/ { s/sudo cmonha-ui//; s/\\$//; p; }' example) --config readme/cluster.conf
settings readme/cluster.conf >written
example conf/man/cmonha-ui.conf.5.md DESCRIPTION 1
settings example >shown
says shown '[cluster] vip = '
same shown written

# --certificate: a self-signed one is made beside the cluster file.
absent new/made/certificate.pem
has_line() { is "$1 has the line $2" grep -qxF -- "$2" "$1"; }
is_valid_for() { openssl verify -CAfile safe/certificate.pem -purpose sslserver "$@" safe/certificate.pem >/dev/null 2>&1; }
expect 0 init "$@" --vip 10.0.0.201 --config safe/cluster.conf --certificate self-signed:cc.example.com,cc
silent err
says out HSTS
has_line out '    safe/cluster.conf'
has_line out '    safe/certificate.pem'
has_line safe/cluster.conf 'certificate = /etc/cmonha-ui/certificate.pem'
has_line safe/cluster.conf 'shared_login = yes'
says safe/cluster.conf 'cmonha-ui apply --cluster'
mode safe/certificate.pem 600
for address in 10.0.0.200 10.0.0.201; do is "it is valid for $address" is_valid_for -verify_ip $address; done
for name in cc.example.com cc; do is "it is valid for $name" is_valid_for -verify_hostname $name; done

# One that fits is kept.
cp safe/certificate.pem made.pem
expect 73 init "$@" --config safe/cluster.conf --certificate self-signed
expect 0 init "$@" --config safe/cluster.conf --certificate self-signed --force --set ui.shared_login=no
says out 'Kept the existing safe/certificate.pem'
lacks out 'does not cover'
has_line safe/cluster.conf 'shared_login = no'
same safe/certificate.pem made.pem

# One that does not fit is replaced if init has made it, but not by an init that fails.
mkdir safe/directory
expect 73 init "$@" --vip 10.0.0.202 --config safe/directory --certificate self-signed --force
same safe/certificate.pem made.pem
rmdir safe/directory
expect 0 init "$@" --vip 10.0.0.202 --config safe/cluster.conf --certificate self-signed --force
says out 'so it is replaced'
lacks out HSTS
is "it is valid for the corrected address" is_valid_for -verify_ip 10.0.0.202
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=cc -days 825 -addext subjectAltName=DNS:cc,IP:10.0.0.200 \
	-keyout - >made.pem 2>err
cp made.pem safe/certificate.pem
expect 0 init "$@" --vip 10.0.0.202 --config safe/cluster.conf --certificate self-signed:cc,new.example.com --force
says out 'It does not cover new.example.com, 10.0.0.202;'
same safe/certificate.pem made.pem
rm safe/cluster.conf
echo damaged >safe/certificate.pem
expect 78 init "$@" --config safe/cluster.conf --certificate self-signed --force
says err 'init does not replace this file'
has_line safe/certificate.pem damaged
absent safe/cluster.conf
ln -sf nowhere safe/certificate.pem
expect 78 init "$@" --config safe/cluster.conf --certificate self-signed
is "the link is kept" test -L safe/certificate.pem
rm safe/certificate.pem

# Nothing is left after a refusal or a failure.
expect 78 init "$@" --config safe/cluster.conf --certificate self-signed --forward 81
for value in '' cc.example.com selfsigned self-signed:10.0.0.256 'self-signed:a,DNS:b'; do
	expect 64 init "$@" --config safe/cluster.conf --certificate "$value"
	says err 'init: --certificate: '
done
for setting in ui.certificate=/etc/ui.pem ui.key=/etc/ui.key; do
	expect 64 init "$@" --config safe/cluster.conf --certificate self-signed --set $setting
done
mkdir safe/cluster.conf
expect 73 init "$@" --config safe/cluster.conf --certificate self-signed --force
rmdir safe/cluster.conf
is "no file is left" test -z "$(ls -A safe)"

# The administrator's own is validated, and named by an absolute path that still leads through certbot's link.
mkdir archive live
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=cc.example.com -addext subjectAltName=DNS:cc.example.com \
	-keyout archive/key1.pem -out archive/chain1.pem 2>err
ln -s ../archive/chain1.pem live/fullchain.pem
expect 78 init "$@" --config safe/cluster.conf --certificate live/fullchain.pem
says err 'has no private key'
absent safe/cluster.conf
expect 0 init "$@" --config safe/cluster.conf --certificate live/fullchain.pem --set "ui.key=$PWD/archive/key1.pem"
has_line out "    $PWD/archive/key1.pem"
ln -s ../archive/key1.pem live/privkey.pem
expect 0 init "$@" --config safe/cluster.conf --certificate live/fullchain.pem --force
has_line safe/cluster.conf "certificate = $(pwd -P)/live/fullchain.pem"
has_line safe/cluster.conf 'shared_login = yes'
has_line out "    $(pwd -P)/live/privkey.pem"
says out 'It does not cover 10.0.0.200'
lacks out HSTS
absent safe/certificate.pem
