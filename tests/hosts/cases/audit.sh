# shellcheck shell=sh disable=SC2154 # the variables are those of tests/cli/one
# What reaches syslog: one line for each change on each node that it changes, and nothing else. history.sh has the common
# cases for CI, and the lab's route-hardened.sh follows the lines through the real journal to a central log.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

ETC=/etc/cmonha-ui UNIT=/usr/lib/systemd/system/cmonha-ui-haproxy.service

# types STATUS HOST COMMANDS: runs them as the administrator op1.
types() { exits "$1" "$2" env PATH="$here/own:$PATH" SUDO_USER=op1 sh -ec "$3"; }
limit_connections() { types 0 "$1" "sed -i '/^client_connections =/d; /^\[ui\]/a client_connections = $2' $CONF"; }
both_logged() { for node in cc1 cc2; do logged_changes $node "$@"; done; }
# spoil HOST: the next start or reload of its HAProxy fails, which no check foresees.
spoil() {
	printf '%s\n' ': >/run/spoiled' 'exit 1' | put "$1" /run/spoiled
	types 0 "$1" "grep -q spoiled $UNIT || sed -i '/^Type=notify/a ExecStartPre=/bin/sh /run/spoiled\nExecReload=/bin/sh /run/spoiled' $UNIT"
}

HOSTS_ELECTIONS=no host up cc1 cc2
give_ssh cc1 cc2
give_certificate cc1
for node in cc1 cc2; do types 0 $node 'systemctl start cmon'; done
eventually "cc1 becomes the leader" host lead cc1
configure cc1 'cc1 cc2' ui.follow=no ui.certificate=$CERTIFICATE cluster.advert_interval=100ms cluster.lost_adverts=20

# A first apply that is given up leaves both nodes without the services.
spoil cc2
types 69 cc1 'cmonha-ui apply --cluster'
logged_changes cc1 '.kind == "apply"' '.kind == "remove" and .node == "cc1" and .reason == "apply --cluster was given up"'
logged_changes cc2 '.kind == "apply-failed" and .author == "op1 on cc1"'

types 0 cc1 'cmonha-ui apply --cluster'
both_logged '.kind == "apply" and .author == "op1 on cc1" and .generation == 1 and .change == "first apply" and
	.settings["[node cc2] address"] == "10.0.0.102"'
lacks err syslog

# Dry runs, an apply without a change and the work on an image log nothing.
types 0 cc1 'cmonha-ui apply --cluster'
limit_connections cc1 300
types 0 cc1 'cmonha-ui apply --dry-run; cmonha-ui apply --cluster --dry-run'
image
types 0 cc1 "cmonha-ui apply --root $here/image --node cc1; cmonha-ui remove --root $here/image"
lacks err syslog
both_logged

types 0 cc1 'cmonha-ui apply --cluster'
both_logged '.change == "client_connections" and .settings == {"[ui] client_connections": "300"}'
types 0 cc2 'CMONHA_UI_AUTHOR=op2 cmonha-ui rollback --cluster'
both_logged '.kind == "rollback" and .author == "op2 on cc2" and .settings == {"[ui] client_connections": null}'

# The node that is applied first returns to its former settings if the last one fails.
last=$(host vip) first=cc1
[ "$last" = cc2 ] || first=cc2
limit_connections cc1 10
spoil "$last"
types 69 cc1 'cmonha-ui apply --cluster'
logged_changes $first '.kind == "apply" and .settings == {"[ui] client_connections": "10"}' \
	'.kind == "rollback" and .reason == "apply --cluster was given up" and .settings == {"[ui] client_connections": null}'
logged_changes "$last" '.kind == "apply-failed" and .settings == null'

types 0 cc1 "printf 'admin first-secret\nstats second-secret\n' >$ETC/stats.passwords; cmonha-ui apply --cluster"
both_logged '.change == "client_connections, passwords"'

# The command that replaces a certificate names its author. The node that loads it by itself names the cause.
types 0 cc1 'cmonha-ui certificate --output /run/other.pem; cmonha-ui certificate --force'
logged_changes cc1 '.kind == "certificate" and .author == "op1" and .change == "replaced '$CERTIFICATE'"'
types 0 cc1 'cmonha-ui apply --cluster'
both_logged '.kind == "apply" and .change == "certificate" and .author == "op1 on cc1"'
for loader in 'start cmonha-ui-inspect' 'reload cmonha-ui-haproxy'; do
	types 0 cc2 "cmonha-ui certificate --force; systemctl $loader"
	logged_changes cc2 '.kind == "certificate"' '.change == "certificate" and .trigger == "its file was replaced"'
done
is "the inspection's line has a priority that its unit admits" grep -q '^<27>cmonha-ui\[.*"trigger":"its file was replaced"' "$HOSTS/cc2/syslog"

# The history cuts a long list of changes, but the log must name every setting.
for number in 3 4 5 6 7; do
	printf '[node a-controller-at-the-other-site-%s]\naddress = 10.0.0.10%s\nroles = controller\n' $number $number
done >more-nodes
types 0 cc2 "cat $here/more-nodes >>$CONF; cmonha-ui apply --no-start --force"
logged_changes cc2 '(.change | length > 200 and endswith("site-7 added")) and (.settings | length == 10)'

# The link is what an apply leaves that is interrupted after its switch.
types 0 cc2 "cd $ETC/generations; ln -s \$((\$(readlink current) - 1)) previous; cmonha-ui hook recover"
logged_changes cc2 '.kind == "rollback" and .trigger == "an apply or a removal was interrupted" and (.settings | length == 10)'

types 0 cc1 'systemctl stop cmonha-ui-check.socket cmonha-ui-check.service; cmonha-ui apply'
logged_changes cc1 '.kind == "apply" and .change == "started cmonha-ui-check.socket"'

# A user's text stays inside its member and its line.
forged=$(printf 'x","author":"root"}\n<29>cmonha-ui[1]: {"kind":"remove"}\r\033[2K\377')
exits 0 cc2 env SUDO_USER="op1$forged" cmonha-ui drain --force --reason "$forged"
logged_changes cc2 '.kind == "drain" and .author == "op1" + .reason and
	.reason == "x\",\"author\":\"root\"}?<29>cmonha-ui[1]: {\"kind\":\"remove\"}??[2K?"'

# A journal that hangs has a full socket. The command goes on, and shows the line.
syslogd=$(cat "$HOSTS/cc2/pid")
kill -STOP "$syslogd"
exits 0 cc2 /usr/bin/python3 -IS -c '
import contextlib, socket
with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as log, contextlib.suppress(BlockingIOError):
    while True:
        log.sendto(b"filler", socket.MSG_DONTWAIT, "/dev/log")'
types 0 cc2 'cmonha-ui undrain'
says err 'warning: this change is missing from syslog (/dev/log: Resource temporarily unavailable): {"kind":"undrain","node":"cc2"'
says out 'cc2 is no longer drained'
kill -CONT "$syslogd"

# The operator of "apply --cluster" hears of another node that has no syslog.
types 0 cc2 "mv /dev/log /dev/log.away; cp /var/lib/cmonha-ui/cluster.conf $CONF"
limit_connections cc2 400
types 0 cc2 'cmonha-ui apply --cluster; mv /dev/log.away /dev/log'
says err 'cc2: warning: this change is missing from syslog (/dev/log: No such file or directory): {"kind":"apply"'
logged_changes cc1 '.settings == {"[ui] client_connections": "400"}'

# A command whose terminal hangs up in the middle finishes its change, and logs it before it ends. systemctl sends that signal here.
# shellcheck disable=SC2016 # for that script
printf '%s\n' '#!/bin/sh' 'case " $* " in *" reload"* | *" stop "*) kill -HUP "$(cat /run/command.pid)" ;; esac' 'exec systemctl.whole "$@"' >hangs-up
types 0 cc2 "cd /usr/bin; cp systemctl systemctl.whole; install $here/hangs-up systemctl.new; mv systemctl.new systemctl"
hung_up() { types 129 cc2 "sh -c 'echo \$\$ >/run/command.pid; exec cmonha-ui $1' || exit"; }
limit_connections cc2 500
hung_up apply
hung_up 'drain --force'
logged_changes cc2 '.settings == {"[ui] client_connections": "500"}' '.kind == "drain"'
hung_up remove
types 0 cc2 'cmonha-ui remove'
logged_changes cc2 '. == {kind: "remove", node: "cc2", author: "op1"}'

cat "$HOSTS"/cc?/syslog >all
# shellcheck disable=SC2016 # the beginning of a hash
is_not "no line has a password, a hash or a key" grep -e -secret -e '\$6\$' -e PRIVATE all
