# shellcheck shell=bash
# What the web-ui-* cases share, on nodes with ClusterControl's web UI server. end-to-end sources it for them.
# shellcheck source=common.sh
. "$LAB_DIR/cases/common.sh"

YAML=/usr/share/ccmgr/ccmgr.yaml
SITE=https://$LAB_VIP

# with_keys [LINE...]: applies the README's file with these lines in [ui], on all nodes.
with_keys() {
	cluster_file | sed "s|^forward = .*|follow = yes$(printf '\\n%s' "$@")|" >"$LAB_RUN/cluster.conf"
	apply_at_once "$LAB_RUN/cluster.conf" >/dev/null
}

# curl 7.88 reads its cookies again before it saves them, which would bring deleted ones back; a pipe is empty by then.
browser() { from_network "${BROWSER_ON:-client}" curl -sk -m "${LAB_BROWSER_SECONDS:-8}" --compressed -b <(cat "$LAB_RUN/cookies" 2>/dev/null) -c "$LAB_RUN/cookies" -H 'Content-Type: application/json' "$@"; }
ui_is_old() { [ "${LAB_UI_RELEASE:-}" = 2.3.4 ]; }
log_in() {
	if ui_is_old; then
		browser -f -d '{"operation":"authenticateWithPassword","user_name":"dba","password":"secret"}' "$1/single/v2/auth" "${@:2}" |
			jq -e -n 'input | .request_status == "Ok"' >/dev/null
	else
		browser -f -d '{"username":"dba","password":"secret"}' "$1/proxy/auth/login" "${@:2}" >/dev/null
	fi
}
# data_from SITE: prints whose controller answers there.
data_from() { browser -d '{"operation":"getAllClusterInfo"}' "$1/single/v2/clusters" "${@:2}" | jq -r '.answered_by // empty' 2>/dev/null; }
# Logs in again if it must, but rarely: failed logins count against a limit.
has_data() {
	[ "$(data_from "$2" "${@:3}")" != "$1" ] || return 0
	log_in "${@:2}" || sleep 1
	[ "$(data_from "$2" "${@:3}")" = "$1" ]
}
# shows NODE [SITE [OPTION...]]
shows() { wait_until 5 has_data "$1" "${2:-$SITE}" "${@:3}" || wrong "${2:-$SITE} shows \"$(data_from "${2:-$SITE}" "${@:3}")\", not $1"; }
site_of() { echo "https://$(node_address "$1")"; }

plugin() { node_exec "${ASKED:-cc1}" cmonha-ui status --cluster --monitoring || true; }
plugin_has() { plugin | grep -qE -- "$1"; }
await_plugin() { wait_until 8 plugin_has "$1" || wrong "no \"$1\" in: $(plugin)"; }
all_well() { await_plugin '^CMONHA OK'; }

move_address() {
	local active
	active=$(holder)
	node_exec "$active" cmonha-ui drain >/dev/null
	node_exec "$active" cmonha-ui undrain >/dev/null
	wait_until 5 holder_is_not "$active" || wrong "the virtual IP stays on $active"
}

# refusing NODE MATCH COMMAND...: meanwhile the node's outgoing packets that match are rejected.
refusing() {
	local status=0
	node_exec "$1" nft "add table inet test; add chain inet test out { type filter hook output priority 0; };
		add rule inet test out $2 reject with tcp reset"
	("${@:3}") || status=$?
	node_exec "$1" nft delete table inet test
	return "$status"
}

# like_s9s NODE ADDRESS:PORT PATH OPERATION: HAProxy would refuse this request as HTTP. Prints the beginning of the reply.
like_s9s() {
	local body="{\"operation\":\"$4\"}"
	printf 'POST %s HTTP/1.0\r\nUser-Agent: s9s-tools/1.0\r\nTransfer-Encoding: identity\r\nContent-Length: %d\r\n\r\n%s' "$3" "${#body}" "$body" |
		node_exec "$1" timeout 3 openssl s_client -quiet -connect "$2" 2>/dev/null | head -c 600
}

# serves_s9s NODE ADDRESS:PORT
serves_s9s() {
	[[ $(like_s9s "$@" /v2/controller ping) = *CmonControllerLeader* ]] || wrong "$2 does not pass a request of s9s"
	[[ $(like_s9s "$@" /v2/subscribe_events subscribe) = $'\x1e'*'"leader"'* ]] || wrong "$2 does not pass the event stream"
}

serves_alone() { status_has "$(holder)" "[.haproxy.servers[] | select(.state == \"up\") | .name] | unique == [\"$1\"]"; }
# Only the leader's own web UI serves. The user's address was last sent to another one.
first_login_after_a_move() {
	local node
	for node in cc3 cc2; do
		make_leader "$node"
		wait_until 5 serves_alone "$node" || wrong "the users are not sent to $node: $(plugin)"
		log_in "$SITE" -m 60 || wrong "the first login at $node fails"
		[ "$(data_from "$SITE" -m 60)" = "$node" ] || wrong "the first login at $node is lost"
		browser -f -m 60 -d '{"username":"dba"}' "$SITE/proxy/auth/apply-controller-session" >/dev/null ||
			wrong "the web UI of $node does not get the controller's cookie"
	done
	all_well
}
