# shellcheck shell=bash
# A login reaches only a controller with the pinned key, whatever certificate carries that key. See web-ui.sh.
# shellcheck source=common.sh
. "$LAB_DIR/cases/common.sh"

KEYS=/run/cmon-sim

pin_all() {
	local node pin
	cluster_file | sed 's/^forward = .*/follow = yes\nrpc_address = yes/' >"$LAB_RUN/cluster.conf"
	for node in "${NODES[@]}"; do
		pin=$(node_exec "$node" openssl pkey -in $KEYS/key.pem -pubout -outform DER | openssl dgst -sha256 -binary | base64)
		sed -i "/^\[node $node\]/a pin = sha256//$pin" "$LAB_RUN/cluster.conf"
	done
	# A peer that is down meanwhile needs no apply of its own later.
	node_exec cc3 systemctl stop cmon
	apply_at_once "$LAB_RUN/cluster.conf" >/dev/null
	node_exec cc3 systemctl start cmon
	make_leader cc3
	shows cc3
	shows cc3 "$(site_of cc3)"
	serves_s9s client "$LAB_VIP:9501"
	all_well
	# The kernel gives root the memory of a process that cannot dump core.
	prints root cc1 stat -c %U "/proc/$(node_exec cc1 systemctl show -p MainPID --value cmonha-ui-pinned.service)/mem" ||
		wrong "the relay can dump core"
}

# A request of s9s always gets a new connection.
slow_handshake() {
	node_sim cc3 habit handshake-delay=4000 >/dev/null
	prints CmonControllerLeader cc1 curl -sk -m 8 -A s9s-tools/1.0 'https://127.0.0.1:10001/v2/controller?operation=ping' ||
		wrong "the relay gives up on a handshake of 4 s"
	node_sim cc3 habit reset >/dev/null
}

expired_certificate() {
	node_exec cc2 sh -ec "cd $KEYS; openssl req -new -key key.pem -subj /CN=reissued | openssl x509 -req -signkey key.pem -days -1 -out cert.pem
		! openssl x509 -checkend 0 -in cert.pem; systemctl restart cmon" >/dev/null 2>&1 || wrong "no expired certificate was made"
	make_leader cc2
	shows cc2
	all_well
}

# The attacker is between cc1 and the leader, whose own check sees nothing wrong.
man_in_the_middle() {
	node_exec cc3 sh -ec 'cd /run; openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=cc2 -keyout middle.pem -out middle.pem
		systemd-run -q --unit middle sh -c "sleep 600 | openssl s_server -quiet -accept 9502 -cert /run/middle.pem >/run/overheard"' 2>/dev/null
	node_exec cc1 nft "add table ip test; add chain ip test out { type nat hook output priority -100; };
		add rule ip test out ip daddr $(node_address cc2) tcp dport 9501 meta skuid haproxy dnat to $(node_address cc3):9502"
	# The connections that are kept have been verified.
	node_exec cc1 systemctl restart cmonha-ui-leader.service
	! log_in "$(site_of cc1)" -m 2 || wrong "the login has succeeded"
	await_plugin 'cc1: the web UI does not reach the leader'
	"$LAB" logs cc1 -q -u cmonha-ui-pinned.service | grep -q 'cc2: its key does not match its pin' || wrong "the reason is not logged"
	! node_exec cc3 grep -a . /run/overheard || wrong "the man in the middle has got a request"
	node_exec cc1 nft delete table ip test
	node_exec cc3 systemctl stop middle
	all_well
}

another_key_leads() {
	node_exec cc3 sh -c "rm $KEYS/cert.pem $KEYS/key.pem; systemctl restart cmon"
	make_leader cc3
	await_plugin '^CMONHA CRITICAL.*cmon on cc3 is not usable .wrong-pin.'
	# For a moment the former leader is still used.
	wait_until 3 prints '^(000|503)$' cc1 curl -sk -m 2 -o /dev/null -w '%{http_code}' https://127.0.0.1:10001/v2/controller -d '{"operation":"ping"}' ||
		wrong "the leader port still leads to a controller"
	! node_exec client curl -sfk -m 2 "https://$LAB_VIP:9501/v2/controller" -d '{"operation":"ping"}' || wrong "rpc_address leads there"
	! log_in "$(site_of cc1)" -m 2 || wrong "a login has gone to the controller with another key"
	make_leader cc2
	with_keys
	all_well
}

t_run "all controllers are pinned, one of them while it is down" pin_all
t_run "a pinned controller may be slow to shake hands" slow_handshake
t_run "a reissued, expired certificate with the pinned key needs no apply" expired_certificate
t_run "a man in the middle gets no byte" man_in_the_middle
t_run "a leader with another key gets no login, and is reported" another_key_leads
