# shellcheck shell=sh
# Which services apply, rollback and remove start, reload, stop and enable, and which they leave alone.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

all="check.socket leader haproxy keepalived watch"
HOSTS_ELECTIONS=no host up cc1
host exec cc1 systemctl start cmon
alone cc1
did cc1 start cmon

for words in "check --live" render "apply --dry-run" "rollback --list" "apply --upgrade"; do
	# shellcheck disable=SC2086 # words
	on cc1 cmonha-ui $words
	did cc1
	exits 1 cc1 test -e /etc/cmonha-ui/haproxy.cfg
done

# Whichever service fails to start, the message names the journals that show why.
for unit in check.socket leader.service haproxy.service watch.service keepalived.service; do
	: | put cc1 /run/systemd/fail.start.cmonha-ui-$unit
	exits 69 cc1 cmonha-ui apply
	[ $unit != check.socket ] || unit="$unit -u cmonha-ui-check.service"
	says err "see \"journalctl -u cmonha-ui-$unit\""
	has_failed apply
done
events cc1 >/dev/null

exits 0 cc1 cmonha-ui apply --no-start
did cc1 enable "$all"
exits 0 cc1 cmonha-ui apply
says out "the UI is at https://$VIP:81/"
# keepalived comes last, so that the virtual IP never arrives before HAProxy serves.
on cc1 grep -E '^start cmonha-ui-(haproxy|keepalived)' /run/systemd/events
is "HAProxy is started before keepalived" test "$(xargs <out)" = "start cmonha-ui-haproxy.service start cmonha-ui-keepalived.service"
exits 0 cc1 grep -qx 'queue cmonha-ui-follow.path' /run/systemd/events
did cc1 start "$all"
eventually "cc1 gets the virtual IP" holds cc1
exits 0 cc1 cmonha-ui apply
did cc1
exits 0 cc1 cmonha-ui apply --upgrade
did cc1

# A keepalived that gives up at its start leaves an empty PID file.
exits 0 cc1 sh -c 'systemctl stop cmonha-ui-keepalived && : >/run/keepalived-cmonha-ui/keepalived.pid'
exits 1 cc1 cmonha-ui status
says out "cmonha-ui-keepalived.service is not running"
exits 0 cc1 rm /run/keepalived-cmonha-ui/keepalived.pid

# The site's own keepalived runs BFD. Neither instance may mistake or delete the other's PID files.
put cc1 /run/site.conf <<-END
	bfd_instance router {
		neighbor_ip 127.0.0.2
	}
END
exits 0 cc1 keepalived --use-file=/run/site.conf
eventually "the site's keepalived runs BFD" host exec cc1 test -s /run/bfd.pid
exits 0 cc1 sh -c 'echo 1 >/run/checkers.pid && systemctl start cmonha-ui-keepalived'
eventually "cc1 gets the virtual IP beside the site's keepalived" holds cc1
exits 0 cc1 sh -c 'systemctl restart cmonha-ui-keepalived && test -s /run/bfd.pid -a -s /run/checkers.pid'
exits 0 cc1 sh -c 'xargs kill </run/keepalived.pid && rm -f /run/checkers.pid'
eventually "cc1 gets the virtual IP again" holds cc1
events cc1 >/dev/null

# A change is loaded without stopping anything that serves users.
alone cc1 ui.stats=9601
exits 0 cc1 cmonha-ui apply --no-start
did cc1
alone cc1 ui.stats=9602
exits 0 cc1 cmonha-ui apply
did cc1 reload "haproxy keepalived"
exits 0 cc1 curl -s -o /dev/null http://10.0.0.101:9602/

# New passwords concern HAProxy alone.
printf 'admin first\nstats second\n' | put cc1 /etc/cmonha-ui/stats.passwords
exits 0 cc1 cmonha-ui apply
did cc1 reload haproxy
eventually "HAProxy's previous worker ends" has_one_worker cc1
exits 0 cc1 curl -fs -o /dev/null -u stats:second "http://10.0.0.101:9602/;csv"
exits 22 cc1 curl -fs -o /dev/null -u stats:first "http://10.0.0.101:9602/;csv"

# A service that fails takes the others back to the former files.
alone cc1 ui.stats=9603
: | put cc1 /run/systemd/fail.reload.cmonha-ui-keepalived.service
exits 69 cc1 cmonha-ui apply
says err "rolled back"
says err 'see "journalctl -u cmonha-ui-keepalived.service"'
exits 0 cc1 curl -s -o /dev/null http://10.0.0.101:9602/
exits 0 cc1 grep -q "^stats = 9602" /var/lib/cmonha-ui/cluster.conf
exits 69 cc1 cmonha-ui rollback
says err 'the last change was to the passwords'
exits 0 cc1 cmonha-ui rollback --list
advised="cmonha-ui rollback $(awk '/stats = 9601/ { print $1 }' out)"
: | put cc1 /run/systemd/fail.reload.cmonha-ui-keepalived.service
exits 69 cc1 sh -c "$advised"
has_failed rollback
exits 0 cc1 sh -c "$advised"
exits 0 cc1 curl -s -o /dev/null http://10.0.0.101:9601/

# A failed automatic apply speaks of an upgrade only if there is one.
exits 0 cc1 sed -i '1i {{bogus}}' /usr/share/cmonha-ui/templates/watch.conf
exits 78 cc1 cmonha-ui hook refresh
says err 'the automatic apply has failed, the applied files stay in use'
lacks err upgraded
exits 0 cc1 cmonha-ui hook installed
says err 'the automatic apply has failed, the applied files stay in use'
exits 0 cc1 sed -i 1d /usr/share/cmonha-ui/templates/watch.conf

# An upgrade leaves alone what the administrator has stopped and disabled; an apply does not.
# shellcheck disable=SC2016 # for the inner shell
host exec cc1 sh -c 'systemctl stop cmonha-ui-keepalived; systemctl disable cmonha-ui-keepalived cmonha-ui-haproxy
	for name in haproxy.cfg keepalived.conf; do echo "# newer" >>/usr/share/cmonha-ui/templates/$name; done'
events cc1 >/dev/null
exits 0 cc1 cmonha-ui apply --upgrade
did cc1 reload haproxy
exits 0 cc1 grep -q "^# newer" /etc/cmonha-ui/keepalived.conf
alone cc1 ui.stats=9601
exits 0 cc1 cmonha-ui apply
did cc1 enable keepalived start keepalived
host exec cc1 systemctl enable cmonha-ui-haproxy
events cc1 >/dev/null

# What the cluster file no longer wants is stopped and disabled.
alone cc1 ui.follow=no
exits 0 cc1 cmonha-ui apply
did cc1 stop leader disable leader reload "haproxy keepalived"
host exec cc1 sed -i '/^address = 10.0.0.101/a roles = controller' $CONF
exits 0 cc1 cmonha-ui apply --force
did cc1 stop "haproxy keepalived" disable "haproxy keepalived"
is_not "the virtual IP leaves cc1" holds cc1

alone cc1
exits 0 cc1 cmonha-ui apply
events cc1 >/dev/null
exits 0 cc1 cmonha-ui remove
did cc1 stop "$all" disable "$all"
is_not "the virtual IP leaves cc1" holds cc1
exits 0 cc1 systemctl is-active cmon
exits 0 cc1 find /etc/cmonha-ui /etc/systemd/system /var/lib/cmonha-ui ! -type d ! -name cmon.service ! -name lock ! -path '*/events/*' ! -name 's9s-*'
is "beside the records, only the cluster file and the passwords are left" test "$(sort out | xargs)" = "$CONF /etc/cmonha-ui/stats.passwords"
