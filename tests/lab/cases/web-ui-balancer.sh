# shellcheck shell=bash
# "vip = none" in three subnets, with the cluster file, the commands and the load balancer of the manual.
# Needs: nodes with the dependencies
# shellcheck source=zones.sh
. "$LAB_DIR/cases/zones.sh"

healthy() {
	local node password
	all_well
	password=$(node_exec cc1 sed -n 's/^stats *//p' /etc/cmonha-ui/stats.passwords)
	{
		node_exec cc3 sh -ec 'cmonha-ui status; cmonha-ui status --cluster; cmonha-ui verify; cmonha-ui history; curl -s localhost:9201/metrics | grep -v "^#"'
		node_exec client curl -s -u "stats:$password" "http://$(node_address cc1):9600/"
	} >>"$LAB_RUN/said" 2>&1 || wrong "$(cat "$LAB_RUN/said")"
	said 'proxy +takes users' 'TAKES USERS' '^cc3 .* yes ' '>Takes users<' 'not the load balancer' '^cmonha_takes_users 1'
	! grep -i 'virtual IP' "$LAB_RUN/said" || wrong "the output speaks of a virtual IP"
	checks_are '200 200 200' http -0 -H Host: && checks_are '200 200 200' https && checks_are '200 200 200' https -0 --no-alpn -H Host: ||
		wrong "one form of the check fails"
	for node in "${NODES[@]}"; do
		! node_exec "$node" sh -c 'pgrep -l keepalived; nft list tables; ss -H0wap | grep cmonha' | grep . || wrong "$node has that"
	done
	prints 'packets 0 ' client nft list table ip zones || wrong "a node has sent VRRP"
}

shows_no_leader_page() { browser "$SITE/" | grep -q 'too few of its servers are running'; }
stay_in() { for _ in 1 2 3 4 5 6 7 8; do checks_are '200 200 200' && sleep 1 || return; done; }

shared_fault() {
	node_exec cc2 systemctl stop cmon
	node_exec cc3 systemctl stop cmon
	wait_until 20 shows_no_leader_page || wrong "users get: $(browser "$SITE/")"
	stay_in || wrong "the checks answer $(checks)"
	on_all node_exec systemctl start cmon
	make_leader cc2
	shows cc2
	all_well
	! prints 'stopped taking' cc1 cmonha-ui history || wrong "$(node_exec cc1 cmonha-ui history)"
}

# job NODE TITLE SECONDS: a script starts it through that proxy.
job() { browser -m 60 -f -o /dev/null -d "{\"operation\":\"createJobInstance\",\"title\":\"$2\",\"takes\":$3}" --connect-to "::$(node_address "$1"):81" "$SITE/single/v2/jobs"; }

drained() {
	local drain late kept
	# This client keeps an HTTP/2 connection, and ends with it.
	printf 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0\0\0\6\1\5\0\0\0\1\202\207\204\1\1x' |
		node_exec client timeout 120 openssl s_client -quiet -alpn h2 -connect "$(node_address cc1):81" >/dev/null 2>&1 &
	kept=$!
	node_exits 0 cc1 cmonha-ui drain &
	drain=$!
	wait_until 5 checks_are '503 200 200' https || wrong "the checks answer $(checks https)"
	job cc1 late 22 &
	late=$!
	wait_until 5 balancer_uses cc2 cc3 || wrong "the load balancer still uses cc1"
	kill -0 "$kept" || wrong "the kept connection has ended before the load balancer could notice"
	wait "$drain"
	said 'requests that are in progress' "cc. passes the load balancer's check"
	wait_until 2 process_is_gone "$kept" || wrong "a client keeps its connection to the drained proxy"
	node_exec cc1 sh -ec 'systemctl stop cmonha-ui-watch; systemctl restart cmonha-ui-haproxy'
	wait "$late" || wrong "the job that began during the drain has failed"
	checks_are '503 200 200' || wrong "after a restart without the watcher the checks answer $(checks)"
	node_exec cc1 systemctl start cmonha-ui-watch
	shows cc2
	all_well
	node_exits 0 cc1 cmonha-ui undrain
	checks_are '200 200 200' || wrong "after the drain the checks answer $(checks)"
	wait_until 5 balancer_uses cc1 cc2 cc3
}

isolated() {
	route "ip saddr $(node_address cc3) drop; ip daddr $(node_address cc3) drop;"
	wait_until 20 balancer_uses cc1 cc2 || wrong "the checks answer $(checks)"
	checks_are '200 200 503' || wrong "the checks answer $(checks)"
	shows cc2
	prints 'impaired, and takes no users' cc3 cmonha-ui status || wrong "$(node_exec cc3 cmonha-ui status)"
	route
	wait_until 20 balancer_uses cc1 cc2 cc3 || wrong "the checks answer $(checks)"
	node_exits 0 cc1 cmonha-ui history
	said 'cc3 was lost.*unknown how long the users of cc3 waited' 'none \(planned\) +cc1 was drained'
}

no_proxy() {
	make_leader cc2
	node_exec cc1 systemctl stop cmonha-ui-haproxy
	node_exec cc3 systemctl stop cmonha-ui-haproxy
	wait_until 8 balancer_uses cc2 || wrong "the checks answer $(checks)"
	shows cc2
	node_exits 69 cc2 cmonha-ui drain
	said 'no other proxy is healthy'
	node_exec cc2 systemctl stop cmonha-ui-haproxy
	await_plugin '^CMONHA CRITICAL.*no proxy that answers takes users'
	wait_until 5 prints '^users: NOT served.*No proxy takes users' cc1 cmonha-ui status --cluster
}

t_run "the manual's example serves through its load balancer" set_up_cloud
t_run "everything is OK, without a word or a trace of a virtual IP" healthy
t_run "without a leader all proxies stay in, and show the no-leader page" shared_fault
t_run "a drain lets a late job finish, ends kept connections, and outlasts a restart" drained
t_run "an isolated proxy leaves and returns, and the history does not know what that has cost" isolated
t_run "the last proxy refuses a drain, and without it the cluster is critical" no_proxy
