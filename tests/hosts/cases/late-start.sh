# shellcheck shell=sh disable=SC2154 # the variables are those of tests/cli/one
# An administrator starts services during an upgrade that has found them stopped.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

SERVICES='cmonha-ui-leader cmonha-ui-haproxy cmonha-ui-watch cmonha-ui-keepalived'
LOADED=/run/keepalived-cmonha-ui/loaded.conf

# upgrade STATUS "TEMPLATE…" COMMAND: these templates change, and the command runs while HAProxy tests the new file.
upgrade() {
	exits 0 cc1 sh -c "cd /usr/share/cmonha-ui/templates && echo '# newer' | tee -a $2"
	echo "$3" | put cc1 /run/meanwhile
	events cc1 >/dev/null
	exits "$1" cc1 cmonha-ui apply --upgrade
	is "the command has run" host exec cc1 test ! -e /run/meanwhile
}
stop() { exits 0 cc1 sh -c "systemctl stop $*"; }

HOSTS_ELECTIONS=no host up cc1
exits 0 cc1 systemctl start cmon
alone cc1
exits 0 cc1 cmonha-ui apply
put cc1 /usr/local/sbin/haproxy <<'END'
#!/bin/sh
case $* in */generations/*) ! mv /run/meanwhile /run/command || sh /run/command ;; esac >/dev/null 2>&1
exec /usr/sbin/haproxy "$@"
END
exits 0 cc1 chmod +x /usr/local/sbin/haproxy

stop "$SERVICES"
exits 0 cc1 sh -c 'printf "listen earlier\n bind :8099\n" >>/etc/cmonha-ui/haproxy.cfg'
upgrade 0 'haproxy.cfg leader.cfg watch.conf keepalived.conf' "systemctl start $SERVICES"
says err 'cmonha-ui-haproxy.service has loaded other files meanwhile'
did cc1 start 'leader haproxy watch keepalived' reload 'leader haproxy watch keepalived'
eventually "the port of the earlier file is closed" not host exec cc1 sh -c 'ss -Hltn sport = 8099 | grep .'
exits 0 cc1 cmp $LOADED /etc/cmonha-ui/keepalived.conf

# A service whose files stay the same is not reloaded, and one that stays stopped is not started.
stop cmonha-ui-keepalived cmonha-ui-haproxy
upgrade 0 haproxy.cfg 'systemctl start cmonha-ui-keepalived'
did cc1 start keepalived
exits 0 cc1 cmp $LOADED /etc/cmonha-ui/keepalived.conf

# HAProxy starts with the new files just before the run fails, and must get the previous ones back.
echo 'ExecReload=/bin/sh /run/fails-once' | host exec cc1 sh -c 'cat >>/usr/lib/systemd/system/cmonha-ui-keepalived.service'
put cc1 /run/fails-once <<'END'
if [ ! -e /run/has-failed ]; then
	touch /run/has-failed
	systemctl start cmonha-ui-haproxy
	exit 1
fi
END
upgrade 69 'haproxy.cfg keepalived.conf' :
says err 'rolled back'
did cc1 start haproxy reload 'keepalived haproxy'

exits 0 cc1 sed -i '/^address = 10.0.0.101/a roles = controller' $CONF
exits 0 cc1 cmonha-ui apply --force
exits 1 cc1 test -e $LOADED
