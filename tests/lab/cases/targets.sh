# shellcheck shell=bash
# The administrator's units on the leader and on the active node: the packaged examples, with stand-ins for what they call.
# shellcheck source=changing.sh
. "$LAB_DIR/cases/changing.sh"

EXAMPLES=(leader-mail.service leader-job.timer active-webhook.service active-cloud-address.service)
STAND_INS=(/usr/sbin/sendmail /usr/local/bin/aws /usr/local/sbin/nightly-job)

runs_only_on() {
	local node
	[ "$(for node in "${NODES[@]}"; do ! node_exec "$node" systemctl is-active --quiet "$1" || echo "$node"; done)" = "$2" ]
}
leader_units_on() { wait_until 5 runs_only_on cmonha-ui-leader.target "$1" || wrong "cmonha-ui-leader.target does not run on $1 alone"; }
called() { wait_until 5 prints "$1" cc3 cat /run/called || wrong "no \"$1\" in: $(node_exec cc3 cat /run/called)"; }

enable_examples() {
	local program
	begin_with ''
	leader_units_on cc2
	for program in "${STAND_INS[@]}"; do
		# shellcheck disable=SC2016 # for that script
		printf '#!/bin/sh\n{ echo "$0 $*"; cat; } >>/run/called\n' | node_exec cc3 install /dev/stdin "$program"
	done
	printf 'url = "http://127.0.0.1:80/"\ntrace-ascii = /run/posted\n' | node_exec cc3 install -m 600 /dev/stdin /etc/active-webhook.curl
	node_exec cc3 sh -c 'cp /usr/share/cmonha-ui/examples/* /run/systemd/system'
	node_exec cc3 systemctl enable -q --runtime "${EXAMPLES[@]}"
	node_exec cc3 systemctl start leader-job.service
	node_exec cc3 test ! -e /run/called || wrong "the job runs on a follower"
}

follows_the_leader() {
	make_leader cc3
	leader_units_on cc3
	called '^Subject: cc3 is the ClusterControl leader now$'
	runs_only_on leader-job.timer cc3
	node_exec cc3 systemctl start leader-job.service
	called nightly-job
	wait_until 3 prints '^ +since .* UTC; before: cc2$' cc1 cmonha-ui status || wrong "$(node_exec cc1 cmonha-ui status)"
	node_exec cc3 systemctl restart cmonha-ui-watch
	leader_units_on cc3
	[ "$(node_exec cc3 grep -c sendmail /run/called)" = 1 ] || wrong "a restart of the watcher is a transition"
}

follows_the_address() {
	local node
	all_stand_by
	for node in cc2 cc1; do node_exits 0 "$node" cmonha-ui drain; done
	for node in cc2 cc1; do node_exits 0 "$node" cmonha-ui undrain; done
	called "aws ec2 assign-private-ip-addresses .* --private-ip-addresses $LAB_VIP"
	wait_until 5 prints '\{"text": "cc3 has the virtual IP' cc3 cat /run/posted || wrong "nothing was posted"
}

# The former leader is cut off, and so cannot report that it was the leader.
ends_when_cut_off() {
	trap '"$LAB" heal >/dev/null' EXIT
	"$LAB" cut cc3 silent >/dev/null
	wait_until 5 runs_only_on leader-job.timer '' || wrong "the timer runs on"
	wait_until 15 prints '^leader: cc[12] since .* UTC; before: cc3$' cc1 cmonha-ui status --cluster || wrong "$(node_exec cc1 cmonha-ui status --cluster)"
}

without_proxy() {
	node_exec cc3 systemctl disable -q --runtime --now "${EXAMPLES[@]}"
	node_exec cc3 sh -c "cd /run/systemd/system && rm leader-job.service ${EXAMPLES[*]} ${STAND_INS[*]} /etc/active-webhook.curl; systemctl reset-failed"
	begin_with '/node cc3/a roles = controller'
	make_leader cc3
	leader_units_on cc3
	node_exits 0 cc3 cmonha-ui remove
	leader_units_on ''
	begin_with ''
}

t_run "the examples are enabled on a follower, and nothing runs" enable_examples
t_run "the leader's units start on the new leader, and status says who led before" follows_the_leader
t_run "the active node's units start with the virtual IP" follows_the_address
t_run "the leader's units stop on one that is cut off" ends_when_cut_off
t_run "they run on a leader that is no proxy too, and end with remove" without_proxy
