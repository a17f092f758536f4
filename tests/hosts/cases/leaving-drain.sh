# shellcheck shell=sh disable=SC2154 # the variables are those of tests/cli/one
# Other commands run on a node while its drain waits for the load balancer, and then for a job that has arrived meanwhile.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"
# shellcheck source=../drains.sh
. "$repository/tests/hosts/drains.sh"

PROXY=https://10.0.0.101:81/single

is_suspended() { grep -q '^State:.T' "/proc/$drain/status"; }
# begin [OPTION…]: cc1 is drained, and the command is suspended at the beginning of its wait for the load balancer.
begin() {
	proxies_serve
	eventually "cc2 takes users" reports cc2 .takes_users
	start_drain said "$@"
	eventually "the drain is suspended" is_suspended
	events cc1 >/dev/null
}

serve_with none cluster.balancer_delay=1s
put cc1 /usr/sbin/systemctl <<'END'
#!/bin/sh
case ${DRAIN:+drain}:$* in drain:is-active*haproxy.service)
	if [ -e /var/lib/cmonha-ui/drain ] && mkdir "/run/suspended.$DRAIN"; then kill -STOP "$DRAIN"; fi 2>/dev/null ;;
drain:*reload*haproxy.service) if rm /run/suspend-at-reload; then kill -STOP "$DRAIN"; fi 2>/dev/null ;;
esac
exec /usr/bin/systemctl "$@"
END
exits 0 cc1 chmod +x /usr/sbin/systemctl

# An undrain before the reload. The drain does not take a later one for itself.
begin
lock_is_free
exits 0 cc1 cmonha-ui undrain
exits 0 cc1 cmonha-ui drain --force
events cc1 >/dev/null
kill -CONT "$drain"
drain_exits 69
is_not "HAProxy is not reloaded" host exec cc1 grep 'reload.*haproxy' /run/systemd/events
exits 0 cc1 cmonha-ui undrain

# An undrain after the reload leaves the old worker's connections alone.
begin
start_job $PROXY
kill -CONT "$drain"
awaits_requests said
lock_is_free
exits 0 cc1 cmonha-ui undrain
drain_exits 69
says said 'has ended this drain'
end_job

# An apply has replaced the worker that has the job, before the drain replaces the next one.
begin
start_job $PROXY
exits 0 cc1 sh -c 'echo "# newer" >>/usr/share/cmonha-ui/templates/haproxy.cfg && cmonha-ui apply'
kill -CONT "$drain"
awaits_requests said
end_job
drain_exits 0
eventually "no old worker is left" has_one_worker cc1
exits 0 cc1 cmonha-ui undrain

# A forced drain does not wait for jobs, but tells their clients before the old worker ends. The body of the second job
# comes after the reload, so that the old worker passes it through the new one.
begin --force
start_job $PROXY
body='{"operation": "createJobInstance", "title": "late", "takes": 600}'
{
	until [ -e reloaded ]; do sleep 0.1; done
	printf %s "$body"
} | host exec cc1 curl -vsSfk --compressed -m 240 -b "$here/jar" -X POST -T - -H "Content-Length: ${#body}" \
	$PROXY/v2/jobs >late 2>&1 &
late=$!
eventually "the second job has sent its header" grep -q '^> POST' late
exits 0 cc1 touch /run/suspend-at-reload
kill -CONT "$drain"
eventually "the worker is replaced" reports cc1 '.haproxy.old_workers > 0'
: >reloaded
eventually "the second job arrives" host exec cc1 grep -q '"late"' /run/cmon-sim/events.jsonl
kill -CONT "$drain"
drain_exits 0
wait "$job" "$late"
for client in reply late; do says $client 'error: 501'; done
sim cc1 finish-jobs >/dev/null
exits 0 cc1 cmonha-ui undrain

# lock_for SECONDS: another command takes the lock, and the suspended drain goes on.
lock_for() {
	host exec cc1 sh -c "exec 9</var/lib/cmonha-ui/lock && flock 9 && : >/run/locked && exec sleep $1" &
	holder=$!
	eventually "the lock is taken" host exec cc1 rm /run/locked
	kill -CONT "$drain"
}

# The lock is busy when the drain wants to reload HAProxy: first for longer than other commands wait, and then for good.
begin
lock_for 20
drain_exits 0
exits 0 cc1 cmonha-ui undrain
begin
lock_for infinity
drain_exits 75
says said 'run the drain again'
is "the node stays drained" reports cc1 .drain
kill "$holder"
exits 0 cc1 cmonha-ui drain
exits 0 cc1 cmonha-ui undrain

begin --for 1s
eventually "the drain expires" reports cc1 '.drain == null'
kill -CONT "$drain"
drain_exits 0
says said 'the drain has expired'
