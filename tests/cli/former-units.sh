# shellcheck shell=sh disable=SC2034,SC2154 # tests/cli/one sets and reads these variables
# The units of 0.9.0 start three services through "cmonha-ui hook", and an administrator may have copies of them.
# Needs: hosts
# shellcheck source=../hosts/functions.sh
. "$repository/tests/hosts/functions.sh"

main_pid() { host exec cc1 systemctl show --property=MainPID --value "cmonha-ui-$1.service"; }
runs() { [ "$(ps -o comm= -p "$(main_pid "$1")")" = "$2" ]; }

host up cc1
for hook in login pinned-relay; do
	exits 71 cc1 cmonha-ui hook $hook
	says err "standard input is not a listening socket"
done
exits 0 cc1 cmonha-ui hook history
for program in login relay hist; do exits 64 cc1 /usr/libexec/cmonha-ui-$program now; done

for hook in login pinned-relay history; do
	unit=cmonha-ui-${hook%-relay}.service
	sed "s|^ExecStart=.*|ExecStart=/usr/sbin/cmonha-ui hook $hook|" "$repository/conf/units/$unit" | put cc1 "/etc/systemd/system/$unit"
done
put cc1 /var/lib/cmonha-ui/cluster.conf <good.conf
exits 0 cc1 mkdir -p /run/cmonha-ui/chroot
exits 0 cc1 systemctl start cmonha-ui-login.socket cmonha-ui-pinned.socket cmonha-ui-history.service
for socket in login pinned; do
	exits 0 cc1 curl -si -m 60 --unix-socket /run/cmonha-ui/chroot/$socket.sock http://localhost/
done
label="started by its hook"
is "the unit's main process is the login service" runs login cmonha-ui-login
is "the unit's main process is the relay" runs pinned cmonha-ui-relay
eventually "the unit's main process is the history service" runs history cmonha-ui-hist
