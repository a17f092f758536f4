# shellcheck shell=bash
# Two things happen on a node at once, in ways that need systemd or nftables. See web-ui.sh.
# shellcheck source=partial.sh
. "$LAB_DIR/cases/partial.sh"

STOP='systemctl stop cmonha-ui.target cmonha-ui-haproxy cmonha-ui-keepalived cmonha-ui-watch'

# New users go to the first node, which is a follower.
begin() { with_shared_login && make_leader cc2 && all_well; }
is_idle() { [ "$(node_exec cc1 systemctl show -p ActiveState --value cmonha-ui-follow.service)" = inactive ]; }
point_back() {
	wait_until 15 is_idle || wrong "the follow service keeps running"
	node_exec cc1 sh -ec "sed s/:10001/:9501/ $YAML >/run/yaml; cat /run/yaml >$YAML
		curl -sk -m 10 https://127.0.0.1/proxy/admin/reload >/dev/null"
}
is_avoided() { [ "$(check_answer cc1 /ui)" = 503 ]; }
new_user_has_data() { rm -f "$LAB_RUN/cookies" && has_data cc2 "$SITE"; }
avoided_until_an_apply() {
	within 60 is_avoided || wrong "the check of cc1 still attracts users: $(plugin)"
	wait_until 5 new_user_has_data || wrong "a new user gets no data"
	node_exec cc1 grep -q 127.0.0.1:9501 "$YAML" || wrong "the edit was undone without an apply"
	node_exits 0 cc1 cmonha-ui apply
	all_well
}

changed_while_stopped() {
	node_exec cc1 sh -c "$STOP"
	point_back
	avoided_until_an_apply
}

# No inspection runs without the watcher, and the lock outlasts the follow service's TimeoutStartSec= of 45 s.
changed_while_locked() {
	node_exec cc1 sh -c "$STOP"
	wait_until 15 is_idle || wrong "the follow service keeps running"
	node_exec cc1 flock /var/lib/cmonha-ui/lock sh -c ': >/run/locked; while [ -e /run/locked ]; do sleep 0.5; done' &
	wait_until 5 node_exec cc1 test -e /run/locked || wrong "the lock is not taken"
	point_back
	sleep 50
	node_exec cc1 rm /run/locked
	wait $!
	avoided_until_an_apply
}

changed_unnoticed() {
	node_exec cc1 systemctl stop cmonha-ui-follow.path
	point_back
	node_exec cc1 systemctl start cmonha-ui-inspect.service
	avoided_until_an_apply
}

# Each inspection finds the change that the unit has failed to note.
failing_follow_rests() {
	local unit=/run/systemd/system/cmonha-ui-follow.service.d
	wait_until 15 is_idle || wrong "the follow service keeps running"
	node_exec cc1 sh -ec "mkdir $unit; cat >$unit/test.conf; systemctl daemon-reload; echo '# changed' >>$YAML" <<-'END'
		[Service]
		ExecStartPre=/bin/sh -c 'echo >>/run/cmonha-ui/starts; sleep 2; exit 1'
	END
	await_plugin '^CMONHA WARNING: cc1: cmonha-ui-follow.service has failed'
	for _ in 1 2 3; do node_exec cc1 systemctl start cmonha-ui-inspect.service; done
	plugin_has 'cmonha-ui-follow.service has failed' || wrong "the failure is no longer reported: $(plugin)"
	prints '^1$' cc1 grep -c '' /run/cmonha-ui/starts || wrong "the unit was started again"
	node_exec cc1 sh -ec "rm -r $unit /run/cmonha-ui/starts; systemctl daemon-reload; systemctl restart cmonha-ui-follow.service"
	all_well
}

# The drain is suspended, so its wait has no end.
holder_fails_during_drain() {
	local node drain api=https://127.0.0.1:10001/v2 curl=(curl -sfk -m 120 -o /dev/null -b /run/jar -c /run/jar)
	node=$(holder)
	new_login
	node_exec "$node" "${curl[@]}" $api/auth -d '{"operation":"authenticateWithPassword","user_name":"dba","password":"secret"}'
	node_exec "$node" "${curl[@]}" $api/jobs -d '{"operation":"createJobInstance","title":"held","takes":600}' &
	wait_until 5 node_exec cc2 grep -q '"held"' /run/cmon-sim/events.jsonl || wrong "the job does not arrive"
	# shellcheck disable=SC2016 # for the node's shell
	node_exec "$node" sh -c 'cmonha-ui drain & echo $! >/run/drain.pid; wait $!' >"$LAB_RUN/drain" 2>&1 &
	drain=$!
	wait_until 5 grep -q 'in progress' "$LAB_RUN/drain" || wrong "the drain does not wait: $(cat "$LAB_RUN/drain")"
	node_exec "$node" pkill -STOP -F /run/drain.pid
	rule "$node" input 'iifname eth1 tcp dport { 81, 443 } drop'
	relieved holder_is_not "$node"
	node_sim cc2 finish-jobs >/dev/null
	node_exec "$node" pkill -CONT -F /run/drain.pid
	wait "$drain" || wrong "the drain fails: $(cat "$LAB_RUN/drain")"
	grep -q "^the virtual IP is on $(holder)" "$LAB_RUN/drain" || wrong "the drain says: $(cat "$LAB_RUN/drain")"
	node_exits 0 "$node" cmonha-ui undrain
	repair
}

# HAProxy reads the earlier file while the upgrade tests the new one, and its start ends only after the switch.
started_during_upgrade() {
	local unit=/run/systemd/system/cmonha-ui-haproxy.service.d
	node_exec cc3 sh -ec "$STOP; printf 'listen earlier\n bind :8099\n' >>/etc/cmonha-ui/haproxy.cfg; mkdir $unit
		cat >$unit/test.conf; systemctl daemon-reload" <<-'END'
		[Service]
		ExecStartPost=/bin/sh -c 'while grep -q :8099 /etc/cmonha-ui/haproxy.cfg; do sleep 0.1; done; sleep 5'
	END
	node_exec cc3 sh -c 'cat >/usr/local/sbin/haproxy; chmod +x /usr/local/sbin/haproxy' <<-'END'
		#!/bin/sh
		case $* in */generations/*)
			systemctl start --no-block cmonha-ui.target
			until ss -Hltn sport = 8099 | grep -q .; do sleep 0.1; done ;;
		esac
		exec /usr/sbin/haproxy "$@"
	END
	node_exits 0 cc3 cmonha-ui apply --upgrade
	said 'cmonha-ui-haproxy.service has loaded other files meanwhile'
	node_exec cc3 sh -ec "rm -r /usr/local/sbin/haproxy $unit; systemctl daemon-reload"
	wait_until 5 node_exec cc3 sh -c '! ss -Hltn sport = 8099 | grep -q .' || wrong "HAProxy runs the earlier file"
	all_well
}

# Without follow, the service that the path unit is part of does not run.
removed_while_stopped() {
	node_exec cc3 sh -ec "sed '/^follow/s/yes/no/; /^shared_login/d' /etc/cmonha-ui/cluster.conf >/run/plain.conf
		cmonha-ui apply --config /run/plain.conf; $STOP" >/dev/null
	node_exits 3 cc3 systemctl is-active cmonha-ui-leader.service
	node_exits 0 cc3 systemctl is-active cmonha-ui-follow.path
	node_exits 0 cc3 cmonha-ui remove
	node_exits 3 cc3 systemctl is-active cmonha-ui-follow.path
	apply_on cc3 "$LAB_RUN/cluster.conf" >/dev/null
	all_well
}

t_run "the README's cluster serves" begin
t_run "ccmgr.yaml changes while the target is stopped: users avoid that web UI" changed_while_stopped
t_run "the same while the lock is busy for a long time" changed_while_locked
t_run "the inspection finds a change that no event has reported" changed_unnoticed
t_run "a follow service that fails is reported, and the inspection does not start it again at once" failing_follow_rests
t_run "a waiting drain does not delay a failover" holder_fails_during_drain
t_run "a HAProxy that is still starting at the end of an upgrade gets the new file" started_during_upgrade
t_run "remove stops the path unit that the target leaves running" removed_while_stopped
