# shellcheck shell=sh disable=SC2154 # the variables are those of tests/cli/one
# Other commands run on a node while its drain waits for a job.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"
# shellcheck source=../drains.sh
. "$repository/tests/hosts/drains.sh"

PROXY=https://10.0.0.101:81/single LEADER_PORT=https://127.0.0.1:10001

# begin URL: the active node's drain waits for a job at that API.
begin() {
	proxies_serve
	eventually "cc1 has the virtual IP" holds cc1
	start_job "$1"
	start_drain first
	awaits_requests first
}

serve_with "$VIP/24" cluster.preempt=yes

# Another command keeps the lock, which it has taken after the beginning of the drain.
proxies_serve
put cc1 /usr/sbin/systemctl <<'END'
#!/bin/sh
if [ -n "${HURRY_REPORT:-}" ] && [ ! -e /run/locker ] && command exec 9</var/lib/cmonha-ui/lock && flock --nonblock 9; then
	LD_PRELOAD= sleep infinity >/dev/null 2>&1 &
	echo $! >/run/locker
fi
LD_PRELOAD= exec /usr/bin/systemctl "$@" 9<&-
END
exits 0 cc1 chmod +x /usr/sbin/systemctl
hurried 75 cc1 cmonha-ui drain
says err 'waiting up to 60 s for another command'
lacks err 'will be interrupted'
exits 1 cc1 test -e /var/lib/cmonha-ui/drain
exits 0 cc1 sh -c 'rm /usr/sbin/systemctl && xargs kill </run/locker'

# An undrain ends the drain that waits for the job, and the one that waits for that drain.
begin $PROXY
lock_is_free
first=$drain
start_drain second
eventually "a second drain waits for the first" grep -q 'for the drain of cc1' second
exits 0 cc1 cmonha-ui undrain
drain_exits 69 "$first"
drain_exits 69
for name in first second; do says $name 'has ended this drain'; done
is "cc1 keeps the virtual IP" holds cc1
exits 1 cc1 test -e /var/lib/cmonha-ui/drain
end_job

# An apply reloads both HAProxys, and leaves the job to an old worker.
for api in $PROXY $LEADER_PORT; do
	begin "$api"
	exits 0 cc1 sh -c 'cd /usr/share/cmonha-ui/templates && echo "# newer" | tee -a haproxy.cfg leader.cfg'
	exits 0 cc1 cmonha-ui apply
	# The drain looks for requests fifty times in this second.
	sleep 1
	is "the drain still waits for the job at $api" reports cc1 '.drain == null and .drain_turn == "claimed"'
	end_job
	drain_exits 0
	is "cc2 has the virtual IP" holds cc2
	exits 0 cc1 cmonha-ui undrain
done

# An apply adds a node before the others, and so changes their places in the cluster file.
begin $PROXY
exits 0 cc1 sed -i 's/^\[node cc1\]/[node cc0]\naddress = 10.0.0.100\nroles = proxy\n&/' "$CONF"
exits 0 cc1 cmonha-ui apply --force
end_job
drain_exits 0
says first 'the virtual IP is on cc2'
says first 'the controller of cc1 leads'
exits 0 cc1 sed -i '/^\[node cc0\]/,+2d' "$CONF"
exits 0 cc1 sh -c 'cmonha-ui apply && cmonha-ui undrain'

# The first drain is suspended, as by Ctrl-Z. No later one hides it from the other nodes.
begin $PROXY
first=$drain
kill -STOP "$first"
end_job
exits 0 cc1 cmonha-ui drain --force
start_drain second --for 2h
eventually "a second drain waits for the first" grep -q 'for the drain of cc1' second
host exec cc2 cmonha-ui drain >peer 2>&1 &
peer=$!
eventually "the drain of cc2 waits too" grep -q 'for the drain of cc1' peer
is "cc1 still has the turn" reports cc1 '.drain_turn == "claimed"'
kill -CONT "$first"
drain_exits 0 "$first"
drain_exits 0
drain_exits 69 "$peer"
says peer 'no other proxy is healthy'
is "the second drain has run last" reports cc1 '.drain.until - .drain.since == 7200'
exits 0 cc1 cmonha-ui undrain

begin $PROXY
exits 0 cc1 cmonha-ui remove
drain_exits 69
says first 'has ended this drain'
exits 1 cc1 test -e /var/lib/cmonha-ui/drain
