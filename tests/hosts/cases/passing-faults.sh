# shellcheck shell=sh disable=SC2034,SC2154 # the variables are those of tests/cli/one
# A failed read, a failed call of systemctl or a failed write leaves no damage once its cause is gone.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

STATE=/var/lib/cmonha-ui
SETTINGS=/etc/cmonha-ui/watch.conf
FITNESS=/run/keepalived-cmonha-ui/fault
YAML=/usr/share/ccmgr/ccmgr.yaml
# As in the watcher's sandbox, root is then bound by the modes of files.
BOUND='/usr/bin/setpriv --bounding-set=-dac_override,-dac_read_search'

run() { exits 0 cc1 sh -ec "$1"; }
has_happened() { host exec cc1 grep -Eqx "$1" /run/systemd/events; }
has_logged() { host exec cc1 grep -aqF "$1" /run/systemd/journal; }
forget() { run ': >/run/systemd/events; : >/run/systemd/journal'; }
watcher_reports() { host exec cc1 cat /run/cmonha-ui/watch.json | jq -e -n "input | $1"; }
# The watcher acts on most findings in their second or third second.
let_watcher_act() { eventually "the watcher goes on" watcher_reports ".updated > $(($(date +%s) + 3))"; }

# cc1 leads, and is the only proxy.
LAB_UI=ccmgr HOSTS_ELECTIONS=no host up cc1 cc2 cc3
start_controllers "cc1 cc2 cc3"
run "sed -i 's|^ExecStart=|&$BOUND |' /usr/lib/systemd/system/cmonha-ui-watch.service"
run 'touch /run/systemd/fail.start.cmonha-ui-active.target /run/systemd/fail.start.cmonha-ui-leader.target'
for node in cc2 cc1; do
	alone "$node" ui.forward=81:443
	exits 0 "$node" sed -i '/^\[node cc[23]\]/a roles = controller' "$CONF"
	exits 0 "$node" cmonha-ui apply
done
for name in active leader; do
	eventually "the failed start of the $name target is repeated" has_happened "queue cmonha-ui-$name.target"
done
is "space is reserved for the result of s9s" host exec cc1 test -s /run/cmonha-ui/s9s.json

FILES="$FITNESS $STATE/cluster.conf $STATE/node /run/keepalived-cmonha-ui/loaded.conf /etc/cmonha-ui/keepalived.conf"
forget
run "chmod u-r $FITNESS"
let_watcher_act
run "chmod u-r $FILES; touch $STATE /run/keepalived-cmonha-ui/loaded.conf"
label="while the watcher cannot read its files"
let_watcher_act
is "it says so" has_logged "$STATE/cluster.conf: cannot read it, and will try again: Permission denied"
is "it still knows the leader and the state" watcher_reports '.leader.name == "cc1" and .vrrp.state == "master"'
is_not "it leaves keepalived alone" has_happened '.* cmonha-ui-keepalived.service'
exits 78 cc1 sh -c "install -m 0 $CONF /run/closed.conf; $BOUND cmonhachk --config /run/closed.conf"

run "systemctl stop cmonha-ui-watch; chmod u-r /run/cmonha-ui/watch.json"
forget
host exec cc1 systemctl start cmonha-ui-watch &
label="when the watcher starts without being able to read its files"
eventually "it waits for its earlier report" has_logged "watch.json: cannot read"
host exec cc1 chmod u+r /run/cmonha-ui/watch.json
is "it starts" wait $!
let_watcher_act
run "chmod u+r $FILES"
eventually "it finds that its node leads" has_happened "queue cmonha-ui-leader.target"
eventually "it knows the state, and has no problem" watcher_reports '.vrrp.state == "master" and .problems == []'
is_not "it has left keepalived alone" has_happened '.* cmonha-ui-keepalived.service'

run "cp $SETTINGS /run/settings; echo 'peer = nonsense' >>$SETTINGS; chmod u-r $SETTINGS; systemctl reload cmonha-ui-watch"
eventually "the reload fails" has_logged "$SETTINGS: cannot read"
exits 75 cc1 sh -c "$BOUND /usr/libexec/cmonha-ui-watch"
run "chmod u+r $SETTINGS"
eventually "the file is read without another reload" has_logged '"nonsense"'
exits 78 cc1 /usr/libexec/cmonha-ui-watch
run "cat /run/settings >$SETTINGS"

echo '{"until": 4102444800}' | put cc1 $STATE/drain
eventually "a drain releases the virtual IP" not holds cc1
run "chmod u-w $FITNESS; rm $STATE/drain"
eventually "its end cannot be passed on to keepalived" has_logged "fault: cannot write"
run "chmod u+w $FITNESS"
eventually "the virtual IP returns" holds cc1

# A keepalived that is killed reports nothing, so the state stays MASTER.
eventually "the watcher knows that" watcher_reports '.vrrp.state == "master"'
run "kill -KILL \$(cat /run/keepalived-cmonha-ui/vrrp.pid); cmonha-ui hook keepalived-stopped"
forget
run 'touch /run/systemd/fail.start.cmonha-ui-active.target; systemctl restart cmonha-ui-watch'
eventually "the start of the active target fails" has_logged "Job for cmonha-ui-active.target failed"
let_watcher_act
is_not "it is not repeated without the virtual IP" has_logged 'active.target" has failed: trying again'

# A mount point cannot be replaced.
run "mount -n --bind $YAML $YAML"
exits 70 cc1 cmonha-ui remove
says err "this node is the leader"
is "the remedy is printed once" test "$(grep -c 'so the web UI may still use the leader port' err)" -eq 1
lacks err "own web UI keeps working"
run "umount -n $YAML; cmonha-ui apply"
eventually "cc1 leads" reports cc1 '.claim == "leader"'
exits 0 cc1 cmonha-ui remove
says err "there too. This node's own web UI keeps working"
