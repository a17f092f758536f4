# shellcheck shell=sh
# How long the commands and hooks wait before they give up, by a clock that skips their pauses, and how long things last.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

host up cc1
alone cc1
exits 0 cc1 cmonha-ui apply --force
eventually "cc1 gets the virtual IP" holds cc1

# The key of the port that leads to the leader must not expire while the host runs.
exits 0 cc1 openssl x509 -noout -checkend $((10 * 365 * 86400)) -in /run/cmonha-ui/leader.pem

# The poller of cmonha-ui-stragglers.service looks every five seconds.
hurried 0 cc1 cmonha-ui hook stragglers
waited 5

# keepalived starts without the other nodes when it has reached none, but not without the node's address.
host exec cc1 ip route add unreachable 10.0.0.102/31
hurried 0 cc1 cmonha-ui hook keepalived-starting
says err "starting without them"
waited 5
host exec cc1 ip route del unreachable 10.0.0.102/31

# The file of a web UI that is starting is left alone until it listens.
hurried 0 cc1 cmonha-ui hook ui-changed
waited 0
printf '[Service]\nExecStart=/bin/sleep infinity\n' | put cc1 /etc/systemd/system/cmon-proxy.service
printf '[Socket]\nListenStream=443\n' | put cc1 /etc/systemd/system/cmon-proxy.socket
exits 0 cc1 systemctl start cmon-proxy
hurried 0 cc1 cmonha-ui hook ui-changed
waited 10
exits 0 cc1 systemctl start cmon-proxy.socket
hurried 0 cc1 cmonha-ui hook ui-changed
waited 0
exits 0 cc1 systemctl stop cmon-proxy.socket cmon-proxy

# The watcher cannot be woken, or keepalived does not yield: the drain is undone.
exits 0 cc1 systemctl stop cmonha-ui-watch
exits 69 cc1 cmonha-ui drain --force
says err "the watcher does not run"
exits 0 cc1 systemctl start cmonha-ui-watch
watcher=$(host exec cc1 systemctl show --property=MainPID --value cmonha-ui-watch)
eventually "cc1 is reported as the master" reports cc1 '.vrrp.state == "master"'
kill -STOP "$watcher"
hurried 69 cc1 cmonha-ui drain --force
says err "the virtual IP has not moved"
waited 8
exits 1 cc1 test -e /var/lib/cmonha-ui/drain
kill -CONT "$watcher"

# Another instance has the lock.
host exec cc1 sh -c 'exec 9</var/lib/cmonha-ui/lock && flock 9 && : >/run/locked && exec sleep infinity' &
eventually "the lock is taken" host exec cc1 test -e /run/locked
events cc1 >/dev/null
for words in "apply --force" "apply --upgrade" remove drain undrain; do
	# shellcheck disable=SC2086 # words
	hurried 75 cc1 cmonha-ui $words
	waited 10
done
hurried 75 cc1 cmonha-ui hook programs-replaced
waited 30
hurried 0 cc1 cmonha-ui hook recover
waited 0
did cc1
kill $!

# A service that does not show the new file is given five seconds. This unit's reload does nothing.
host exec cc1 sed -i '/^ExecReload=/d' /usr/lib/systemd/system/cmonha-ui-haproxy.service
printf 'admin first\nstats second\n' | put cc1 /etc/cmonha-ui/stats.passwords
hurried 69 cc1 cmonha-ui apply --force
says err "cmonha-ui-haproxy.service does not serve the new configuration"
waited 5

host exec cc1 ip address flush dev eth1
hurried 75 cc1 cmonha-ui hook keepalived-starting
waited 60
