# shellcheck shell=sh disable=SC2154 # the variables are those of tests/cli/one
# The manuals' commands for two clusters in one network, the password of the cluster page, a preferred node, and a ping without a role.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"
# shellcheck source=../s9s.sh
. "$repository/tests/hosts/s9s.sh"

NODES='cc1 cc2 cc3' OTHERS='cc4 cc5 cc6'
OPERATORS_PATH=$here/own:/usr/sbin:/usr/bin:/sbin:/bin
TASKS=conf/man/cmonha-ui-tasks.7.md

# types STATUS HOST COMMANDS: runs them in this directory, as an operator who has ssh to all hosts.
types() { exits "$1" "$2" env -C "$here" PATH="$OPERATORS_PATH" sh -c "$3"; }
is_well() { host exec cc1 cmonha-ui status --cluster >out 2>err; }

# shellcheck disable=SC2086 # lists
LAB_UI=ccmgr HOSTS_ELECTIONS=no host up $NODES $OTHERS && give_ssh $NODES $OTHERS && give_sudo
for node in $OTHERS; do
	exits 0 "$node" sed -i 's/--peers [^ ]* --leader [^ ]*/--peers 10.0.0.104,10.0.0.105,10.0.0.106 --leader 10.0.0.104/' \
		/etc/systemd/system/cmon.service
	exits 0 "$node" systemctl start cmon cmon-proxy
done
start_controllers "$NODES"
for node in $OTHERS; do await_web_ui "$node"; done

# Like the real one, this ssh passes its standard input on. The hosts have only one user, and no sudo.
mkdir workstation
cat >workstation/ssh <<-END
	#!/bin/sh
	cat | PATH=$OPERATORS_PATH ssh -- "\${1#root@}" sh -c "sudo() { \"\\\$@\"; }; \$2"
END
chmod +x workstation/ssh
install_all() {
	example conf/man/cmonha-ui.7.md 'Install many clusters without prompts' 'while read'
	types "$1" client "PATH=$here/workstation:\$PATH; . ./example"
}
example conf/man/cmonha-ui.7.md 'Install many clusters without prompts' cc4=
mv example clusters.txt

mv pid.cc1 unreachable
install_all 255
exits 1 cc4 test -e "$CONF"
mv unreachable pid.cc1
install_all 0
is "both clusters are verified" test "$(grep -c '^verify: OK' out)" = 2
for node in $OTHERS; do host power-off "$node" >/dev/null; done

# opens_page NODE USER FILE: with that user's password in the file.
opens_page() {
	host exec client curl -fsk -m 20 -o /dev/null -u "$2:$(sed -n "s/^$2 //p" "$3")" "https://10.0.0.10${1#cc}:9600/"
}
host exec cc2 cat /etc/cmonha-ui/stats.passwords >old
is "the first password opens the page" opens_page cc1 admin old
example "$TASKS" "Change the cluster page's password" 1
types 0 cc2 '. ./example'
host exec cc2 cat /etc/cmonha-ui/stats.passwords >new
for node in $NODES; do
	for user in admin stats; do
		eventually "$node refuses the old password of $user" not opens_page "$node" "$user" old
		is "$node accepts the new one" opens_page "$node" "$user" new
	done
	exits 0 "$node" stat -c %a /etc/cmonha-ui/stats.passwords
	says out 600
done

eventually "cc1 has the virtual IP at first" holds cc1
example "$TASKS" 'Prefer a node' 1
while read -r section && read -r key; do exits 0 cc1 sed -i "/^\\$section/a $key" "$CONF"; done <example
types 0 cc1 'cmonha-ui apply --cluster'
eventually "the preferred node takes the virtual IP" holds cc2
exits 0 cc2 cmonha-ui drain
eventually "cc1 has it during a drain" holds cc1
exits 0 cc2 cmonha-ui undrain
eventually "it returns to the preferred node" holds cc2
eventually "the cluster has no problem" is_well
is "the leader is still cc1" test "$(host leader)" = cc1

is_served() { is_well; grep -q '^users: served' out; }
has_no_roles() { ! is_well && [ "$(grep -c '^cc. .* no-status ' out)" = 3 ] && grep -q '^users: NOT served' out; }
habit ping=no-role
eventually "nobody is served, for the reason that the manual names" has_no_roles
install_s9s
example conf/man/cmonha-ui-troubleshooting.7.md 'The controller does not report its role' 1
types 0 cc1 '. ./example'
says out 10.0.0.103
for node in $NODES; do run_unit "$node"; done
eventually "cc1 leads without an apply" leads cc1
eventually "a follower whose controller refuses s9s says so" reports cc2 '.reason == "s9s-failed"'
eventually "users are served all the same" is_served
habit follower-login=redirect
eventually "there is no problem where the followers accept s9s" is_well
exits 0 cc2 cmonha-ui verify
is "verify says by s9s for each controller" test "$(grep -c '^ok: controller of cc.: CMON HA, .* by s9s' out)" = 3
