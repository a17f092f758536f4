# shellcheck shell=sh
# Which VRRP version init and apply choose, refuse or warn of, by this host's keepalived and the administrator's template.
# vrrp-change.sh has the protocol itself.
# shellcheck source=../functions.sh disable=SC2154 # the variables are those of tests/cli/one
. "$repository/tests/hosts/functions.sh"

PAIR=cc1=10.0.0.101,cc2=10.0.0.102
OWN=/etc/cmonha-ui/templates/keepalived.conf

init() { wanted=$1 && shift && exits "$wanted" cc1 cmonha-ui init --force --forward 81:80 --set ui.follow=no "$@"; }
has_version() { is "the file has ${1:-no} vrrp_version" test "$(host exec cc1 sed -n 's/^vrrp_version = //p' $CONF)" = "$1"; }
chooses() { version=$1 && shift && init 0 "$@" && has_version "$version"; }
to_all() { exits "$1" cc1 env PATH="$here/own:/usr/bin" cmonha-ui apply --cluster; }
edit() { exits 0 cc1 sed -i "$1" $CONF; }
# pose_as_keepalived HOST VERSION CFLAGS: the keepalived that the tool finds first describes itself as such a build.
pose_as_keepalived() {
	put "$1" /usr/local/sbin/keepalived <<-END
		#!/bin/sh
		[ "\$1" = --version ] || exec /usr/sbin/keepalived "\$@"
		printf 'Keepalived v$2 (08/21,2021)\n\nconfigure options: CFLAGS=-g $3\n' >&2
	END
	exits 0 "$1" chmod +x /usr/local/sbin/keepalived
}

HOSTS_ELECTIONS=no host up cc1 cc2
give_ssh cc1 cc2
for node in cc1 cc2; do exits 0 $node systemctl start cmon; done
eventually "cc1 becomes the leader" host lead cc1

pose_as_keepalived cc1 2.2.4 -O2
chooses '' --vip $VIP --node $PAIR
pose_as_keepalived cc1 2.2.8 -flto=auto
chooses '' --vip $VIP --node $PAIR

pose_as_keepalived cc1 2.2.4 -flto=auto
chooses '' --vip $VIP --node cc1=10.0.0.101
chooses '' --vip none --node $PAIR
chooses '' --vip fd00::200 --node cc1=fd00::101,cc2=fd00::102
chooses 3 --vip $VIP --node $PAIR --set cluster.vrrp_version=3
exits 0 cc1 cmonha-ui check --live
lacks err 'wrong checksums'
init 78 --vip fd00::200 --node cc1=fd00::101,cc2=fd00::102 --set cluster.vrrp_version=2
says err 'version 2 cannot run between nodes with IPv6 addresses: leave out this setting'
init 78 --vip $VIP --node $PAIR --set cluster.advert_interval=500ms
says err 'must be whole seconds with vrrp_version = 2: write 1s'
says err 'this host needs vrrp_version = 2'
chooses 2 --vip $VIP --node $PAIR --set cluster.advert_interval=1s
chooses 2 --vip "$VIP, fd00::200/64" --node $PAIR
says out 'sends wrong checksums in VRRP version 3'
exits 0 cc1 cmonha-ui render
says out 'advert_int 1.00'
says out 'down_timer_adverts 3'

# The files for images and for cloud-init have the line as a comment.
for file in image.sh cloud-init.yaml; do
	sed -n 's/^ *//; /^\[cluster\]/,/^address = 10.0.0.103/p' "$repository/conf/provisioning/$file" | put cc1 $CONF
	edit '/^\[ui\]/a forward = 81:80' # the simulated controller's page has no TLS
	exits 78 cc1 cmonha-ui check --live
	says err 'write "vrrp_version = 2" in [cluster]'
	edit 's/^#vrrp_version/vrrp_version/'
	exits 0 cc1 cmonha-ui check --live
done

# apt's questions get the key too, and can be answered again.
exits 0 cc1 rm $CONF
exits 0 cc1 cmonha-ui hook answered -- $VIP $PAIR 81:80 true
has_version 2
exits 0 cc1 sh -c 'rm /var/lib/cmonha-ui/*pending* && cmonha-ui hook answers'
says out "vip $VIP"

# Only the node that apply --cluster would change last has that keepalived.
pose_as_keepalived cc1 2.2.8 -O2
pose_as_keepalived cc2 2.2.4 -flto=auto
chooses '' --vip $VIP --node $PAIR
to_all 78
says err 'write "vrrp_version = 2" in [cluster]'
says err 'no node was changed'
for node in cc1 cc2; do exits 1 $node test -e /var/lib/cmonha-ui/cluster.conf; done
host exec cc1 cat $CONF | put cc2 $CONF
exits 78 cc2 cmonha-ui apply
says err 'write "vrrp_version = 2" in [cluster]'

# An own template with version 2 was the only cure before there was the key.
sed 's/{{vrrp_version}}/2/' "$repository/build/templates/keepalived.conf" | put cc2 $OWN
exits 0 cc2 sh -c "sed -i '/^vip/a advert_interval = 1s' $CONF && cmonha-ui check --live"
lacks err 'wrong checksums'
lacks err 'keepalived.conf'
exits 0 cc2 rm $OWN $CONF

edit '/^\[cluster\]/a vrrp_version = 2'
to_all 0
lacks err 'wrong checksums'

# A configured node only warns: at an apply, at an upgrade, and when apt's questions get the same answers.
exits 0 cc2 sed -i '/^vrrp_version/d' $CONF
for command in apply 'hook installed'; do
	# shellcheck disable=SC2086 # words
	exits 0 cc2 cmonha-ui $command
	says err "vrrp_version: warning: this host's keepalived sends wrong checksums"
done
exits 0 cc2 env DEBCONF_RECONFIGURE=1 sh -c "cmonha-ui hook answered -- $VIP $PAIR 81:80 true && cmonha-ui hook installed"
exits 1 cc2 grep '^vrrp_version' $CONF

# A template with a fixed version gets a warning only where it contradicts the key.
sed 's/{{vrrp_version}}/3/' "$repository/build/templates/keepalived.conf" | put cc1 $OWN
exits 0 cc1 cmonha-ui apply
says err 'your template keepalived.conf gives version 3: write "version {{vrrp_version}}" in its vrrp_instance'
exits 0 cc1 sh -c "sed '/^vrrp_version/d' $CONF >/run/plain.conf && cmonha-ui check --live /run/plain.conf"
lacks err 'keepalived.conf'
exits 0 cc1 sed -i 's/^\tversion 3/\tversion {{vrrp_version}}/' $OWN
exits 0 cc1 cmonha-ui apply
lacks err 'keepalived.conf'
exits 0 cc1 grep -x '	version 2' /etc/cmonha-ui/keepalived.conf
