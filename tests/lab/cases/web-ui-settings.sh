# shellcheck shell=bash
# ccmgr as people run it, and that it works as before when the package is gone. See web-ui.sh.
# shellcheck source=common.sh
. "$LAB_DIR/cases/common.sh"

NAME=cc.lab.test
PEM=/etc/cmonha-ui/ui.pem

# set_yaml NODE KEY VALUE...: edits ccmgr.yaml while ccmgr is stopped, since ccmgr writes back what it has read.
set_yaml() {
	local node=$1
	node_exec "$node" systemctl stop cmon-proxy
	for (( ; $# > 1; )); do
		# shellcheck disable=SC2016 # for the node's shell
		node_exec "$node" sh -c 'sed "/^$2:/,/^[a-z]/{/^$2:/d; /^ /d}" "$1" >/run/yaml; printf "%s:%b\n" "$2" "$3" >>/run/yaml; cat /run/yaml >"$1"' set "$YAML" "$2" "$3"
		shift 2
	done
	node_exec "$node" systemctl start cmon-proxy
}
has_url() { node_exec "$1" grep -qE "^ +(- )?url: \"?$2\"?\$" "$YAML"; }
change_url() { node_exec "$1" sh -c "sed 's/url: $2/url: $3/' $YAML >/run/yaml; cat /run/yaml >$YAML"; }

no_start() {
	node_exec cc1 cmonha-ui remove
	shows cc2 "$(site_of cc2)"
	node_exec cc1 cmonha-ui apply --no-start 2>/dev/null
	has_url cc1 127.0.0.1:9501 || wrong "the web UI is pointed at a port that is not open"
	node_exec cc1 systemctl start cmonha-ui.target
	node_exec cc1 systemctl reload xinetd
	shows cc2 "$(site_of cc1)"
	node_exec cc1 cmonha-ui apply >/dev/null
	all_well
}

host_name() {
	node_exec cc1 sh -c "echo '$(node_address cc1) first.lab.test' >>/etc/hosts"
	change_url cc1 127.0.0.1:10001 first.lab.test:9501
	await_plugin '^CMONHA WARNING: cc1: the web UI does not follow the leader \(it uses the controller at first.lab.test:9501'
	node_exec cc1 cmonha-ui apply >/dev/null
	shows cc2 "$(site_of cc1)"
	all_well
}

failed_change() {
	node_exec cc1 sh -c 'sed -i "s/^follow = yes/follow = no/" /etc/cmonha-ui/cluster.conf; echo "listen bad" >/run/bad; echo " bind 192.0.2.1:1" >>/run/bad
		cat /usr/share/cmonha-ui/templates/haproxy.cfg /run/bad >/etc/cmonha-ui/templates/haproxy.cfg'
	node_exits 69 cc1 cmonha-ui apply
	has_url cc1 127.0.0.1:10001 || wrong "the rollback has left the web UI with its own controller"
	shows cc2 "$(site_of cc1)"
	node_exec cc1 rm /etc/cmonha-ui/templates/haproxy.cfg
	with_keys
}

other_ports() {
	local node
	for node in "${NODES[@]}"; do set_yaml "$node" http_port ' 8081'; done
	shows cc2
	all_well
	for node in "${NODES[@]}"; do set_yaml "$node" port ' 19051'; done
	wait_until 5 prints 19051 cc1 ss -Hltn
	node_exits 78 cc1 cmonha-ui apply
	said 'listens on port 19051, to which no forward leads: write "forward = 81:19051"'
	with_keys 'forward = 81:19051'
	shows cc2
	all_well
	for node in "${NODES[@]}"; do set_yaml "$node" port ' 443' http_port ' 80'; done
	for node in "${NODES[@]}"; do wait_until 5 prints ':443 ' "$node" ss -Hltn; done
	with_keys
}

# The certificate is in ccmgr's cache, so ccmgr asks no authority.
lets_encrypt() {
	local node
	openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90 -subj "/CN=$NAME" -addext "subjectAltName=DNS:$NAME" \
		-keyout "$LAB_RUN/ui.key" -out "$LAB_RUN/ui.crt" 2>/dev/null
	cat "$LAB_RUN/ui.key" "$LAB_RUN/ui.crt" >"$LAB_RUN/ui.pem"
	for node in "${NODES[@]}"; do
		"$LAB" copy "$LAB_RUN/ui.pem" "$node:/usr/share/ccmgr/autocert-cache/$NAME"
		"$LAB" copy "$LAB_RUN/ui.pem" "$node:$PEM"
		node_exec "$node" chown -R s9s_cc /usr/share/ccmgr/autocert-cache
		set_yaml "$node" acme_enabled ' true' acme_domains "\n    - $NAME" acme_directory_url ' http://127.0.0.1:1/'
	done
	shows cc2 "https://$NAME" --resolve "$NAME:443:$LAB_VIP"
	! node_exec client curl -sk -m 2 "$(site_of cc1)" >/dev/null || wrong "the web UI answers without its name"
	all_well
	node_exits 0 cc1 cmonha-ui verify
	# ccmgr's reload needs the name too, and so does the check without follow.
	sed -i 's/^follow = yes/follow = no/' "$LAB_RUN/cluster.conf"
	apply_at_once "$LAB_RUN/cluster.conf" >/dev/null 2>&1
	shows cc2 "https://$NAME" --resolve "$NAME:443:$LAB_VIP"
	challenges_arrive
	with_keys "certificate = $PEM"
	shows cc2
	all_well
	challenges_arrive
}

# Each node has ordered a certificate, and keeps the answer to its challenge in a file.
challenges_arrive() {
	local node
	for node in "${NODES[@]}"; do
		node_exec "$node" sh -c "echo proof-$node >/usr/share/ccmgr/autocert-cache/$node+http-01"
		wait_until 2 prints "proof-$node" client curl -s -m 10 -H "Host: $NAME" "http://$LAB_VIP/.well-known/acme-challenge/$node" ||
			wrong "the challenge of $node is not answered"
	done
}

headers() {
	local node
	node_exec client curl -skf -m 5 -o /dev/null --http1.1 -H "Cookie: large=$(printf '%040000d' 0)" "$SITE/" || wrong "a cookie of 40 kB is refused"
	log_in "$SITE" -H 'X-Forwarded-For: 10.0.0.77'
	for node in "${NODES[@]}"; do node_exec "$node" sh -c 'cat /var/log/ccmgr/* 2>/dev/null || true'; done >"$LAB_RUN/audit"
	! grep -q '10\.0\.0\.77' "$LAB_RUN/audit" || wrong "the client has chosen its logged address"
	grep -q "source $LAB_NET.10\b" "$LAB_RUN/audit" || wrong "the client's address is not logged"
	! node_exec cc1 runuser -u nobody -- python3 -c 'import socket; socket.socket(socket.AF_UNIX).connect("/run/cmonha-ui/chroot/81-secure.sock")' 2>"$LAB_RUN/said" ||
		wrong "another account can open HAProxy's inner socket"
	said PermissionError
	for node in "${NODES[@]}"; do set_yaml "$node" acme_enabled ' false'; done
}

several_controllers() {
	node_exec cc3 sh -c "sed 's/^instances:/& # both\n    - xid: other\n      url: $LAB_NET.10:9501/' $YAML >/run/yaml; cat /run/yaml >$YAML"
	set_yaml cc3 single_controller ' ""'
	wait_until 5 prints ':443 ' cc3 ss -Hltn
	serves cc3
	[ "$(check_answer cc3 /ui)" = 200 ] || wrong "cc3 gets no users"
}

# The nodes are purged in the manual's order, with the leader last.
purged() {
	local node
	for node in cc3 cc1; do
		node_exits 0 "$node" apt-get purge -y -q cmonha-ui
		! grep -q 'this node is the leader' "$LAB_RUN/said" || wrong "$node is taken for the leader"
		! has_url "$node" 127.0.0.1:10001 || wrong "$node still uses the leader port"
		shows cc2
	done
	has_url cc3 127.0.0.1:9501 && has_url cc3 "$LAB_NET.10:9501" && has_url cc1 first.lab.test:9501 || wrong "a URL is not as it was"
	node_exits 0 cc2 apt-get purge -y -q cmonha-ui
	shows cc2 "$(site_of cc2)"
}

leader_is_removed() {
	node_exits 0 cc2 cmonha-ui remove
	said 'this node is the leader, and the others \(cc1, cc3\) cannot find it'
	shows cc2 "$(site_of cc2)"
	node_exec cc2 cmonha-ui apply >/dev/null
	all_well
}

t_run "apply --no-start, and a later start: the web UI follows only then, and really" no_start
t_run "a host name as the controller's URL" host_name
t_run "a change to follow = no that fails is undone whole" failed_change
t_run "ccmgr on other ports: apply prints the line to write" other_ports
t_run "ccmgr with Let's Encrypt: without a certificate of ours, without follow, and with one" lets_encrypt
t_run "large headers pass, and nobody chooses the address that is logged" headers
t_run "a second controller in ccmgr: the node keeps its users" several_controllers
t_run "remove on the leader says what users lose" leader_is_removed
t_run "purged, the leader last: users lose nothing, and every URL is back" purged
