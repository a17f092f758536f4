# shellcheck shell=sh disable=SC2154 # the variables are those of tests/cli/one
# A change of ccmgr.yaml that no event reports, as none does on the hosts. The lab's web-ui-races.sh has the path unit.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

YAML=/usr/share/ccmgr/ccmgr.yaml
POINT_BACK="sed -i s/127.0.0.1:10001/127.0.0.1:9501/ $YAML"

# inspection_queues COUNT
inspection_queues() {
	events cc1 >/dev/null
	exits 0 cc1 cmonha-ui hook inspect
	is "the inspection starts the follow service $1 times" test "$(events cc1 | grep -c 'queue cmonha-ui-follow.service')" = "$1"
}
noted() { is "the note for the check says: $1" host exec cc1 grep "$1" /var/lib/cmonha-ui/web-ui; }

HOSTS_ELECTIONS=no LAB_UI=ccmgr host up cc1
start_controllers cc1
configure cc1 cc1 cluster.advert_interval=50ms ui.forward=81:443 ui.follow=yes
exits 0 cc1 cmonha-ui apply
exits 0 cc1 systemctl start cmonha-ui-follow.service
inspection_queues 0
exits 0 cc1 curl -fsk -m 20 https://127.0.0.1/proxy/admin/reload
inspection_queues 0

# The manual's emergency edit is noted once, and lasts until an apply.
exits 0 cc1 sh -c "$POINT_BACK"
inspection_queues 1
exits 0 cc1 systemctl start cmonha-ui-follow.service
noted 'uses the controller at 127.0.0.1:9501'
inspection_queues 0
exits 1 cc1 grep 127.0.0.1:10001 $YAML
exits 0 cc1 cmonha-ui apply
noted '^follows the leader'

# The file changes after the hook has read it. The hook then asks systemd why the web UI does not answer its request to reload.
exits 0 cc1 sh -c 'systemctl stop cmon-proxy && sed -i /^confirmed/d /var/lib/cmonha-ui/web-ui'
put cc1 /usr/sbin/systemctl <<END
#!/bin/sh
if [ -n "\$EDITS" ] && ! flock --nonblock /var/lib/cmonha-ui/lock true; then $POINT_BACK; fi
exec /usr/bin/systemctl "\$@"
END
exits 0 cc1 chmod +x /usr/sbin/systemctl
exits 0 cc1 env EDITS=yes cmonha-ui hook ui-changed
noted 'uses the controller at 127.0.0.1:9501'

# An upgrade watches the file of a node whose target is stopped.
exits 0 cc1 systemctl stop cmonha-ui-keepalived cmonha-ui-watch cmonha-ui-haproxy
events cc1 >/dev/null
exits 0 cc1 cmonha-ui apply --upgrade
exits 0 cc1 grep -qx 'queue cmonha-ui-follow.path' /run/systemd/events
did cc1
exits 1 cc1 grep 127.0.0.1:10001 $YAML
