# shellcheck shell=bash
# Users stay logged in when the virtual IP moves and, with shared_login, when their node fails. See web-ui.sh.
# tests/hosts/cases/login.sh has what needs neither systemd nor a firewall.
# shellcheck source=common.sh
. "$LAB_DIR/cases/common.sh"

LOGIN='{"username":"dba","password":"secret"}'
DATA='{"operation":"getAllClusterInfo"}'

# fetch PATH [OPTION...]: sends a request as a page does. Prints the final status and the number of redirects; the body is in
# $LAB_RUN/body.
fetch() { browser -L -H 'Sec-Fetch-Mode: cors' -o "$LAB_RUN/body" -w '%{http_code} %{num_redirects}' -m 60 "$SITE$1" "${@:2}"; }
# gets "STATUS REDIRECTS" PATH [OPTION...]: the first argument is a pattern.
gets() {
	local got
	got=$(fetch "${@:2}") || true
	[[ $got =~ ^$1$ ]] || wrong "$2: \"$got\", not \"$1\": $(head -c 200 "$LAB_RUN/body")"
}
new_browser() { rm -f "$LAB_RUN/cookies"; }
cookie() { awk -v name="$1" '$6 == name { print $7 }' "$LAB_RUN/cookies"; }
sessions() { cookie sid | grep -o '~[^:]*' | tr -d '~' | sort | xargs; }
session_of() { cookie sid | tr '~' '\n' | sed -n "s/^$1://p"; }
has_sessions() { [ "$(sessions)" = "$1" ] || wrong "the browser has sessions of \"$(sessions)\", not \"$1\""; }
is_user() { jq -e .user "$LAB_RUN/body" >/dev/null || wrong "the page gets no user: $(cat "$LAB_RUN/body")"; }
knows() { node_exec client curl -sfk -m 60 -o /dev/null -H "Cookie: sid=$2" "$(site_of "$1")/proxy/auth/check"; }
is_logged_in() { [ "$(data_from "$SITE" -m 60)" = "$(leader)" ]; }
all_up() { all_well && wait_until 5 no_server_is_down; }
no_server_is_down() { status_has "$(holder)" '.haproxy.answers and all(.haproxy.servers[]; .state != "down")'; }
is_down() { status_has "$(holder)" "any(.haproxy.servers[]; .name == \"$1\" and .state == \"down\")"; }
# Unless HAProxy has noticed the stop, "up" could be its state from before, and the node go down afterwards.
stop_ui() {
	node_exec "$1" systemctl stop cmon-proxy
	wait_until 5 is_down "$1" || wrong "HAProxy does not notice that the web UI of $1 has stopped"
}
start_ui() { node_exec "$1" systemctl start cmon-proxy && all_up; }
restart_ui() { stop_ui "$1" && start_ui "$1"; }

# The user comes while the first node is down, and so is not where a HAProxy without a memory would send them.
logs_in_elsewhere() {
	stop_ui cc1
	new_browser
	shows cc2
	start_ui cc1
	is_logged_in || wrong "the return of cc1 has logged the user out"
}

moves_cost_no_login() {
	logs_in_elsewhere
	for _ in 1 2 3 4; do
		move_address
		is_logged_in || wrong "the user is logged out"
	done
}

# The browser of the case before is still logged in, at cc2.
earlier_logins_stay() {
	make_certificate
	with_keys "$CERTIFICATE" 'shared_login = yes'
	all_up
	gets '200 0' /single/v2/clusters -d "$DATA"
	gets '200 0' /proxy/auth/logout
	gets '401 0' /proxy/auth/check
}

shared() {
	local node
	new_browser
	gets '200 0' /proxy/auth/login -d "$LOGIN"
	is_user
	has_sessions "${NODES[*]}"
	for node in "${NODES[@]}"; do knows "$node" "$(session_of "$node")" || wrong "$node does not know its session"; done
}

service_is_gone() { [ -z "$(node_exec "$1" sh -c 'systemctl list-units --no-legend "cmonha-ui-login.*"; find /run -name login.sock')" ]; }
service_is_confined() {
	local active pid
	active=$(holder)
	pid=$(node_exec "$active" systemctl show --value --property=MainPID cmonha-ui-login.service)
	[ "$(node_exec "$active" stat -c '%U %a' /run/cmonha-ui/chroot/{login,81-nodes}.sock | xargs)" = 'haproxy 600 haproxy 600' ] ||
		wrong "others can open its sockets"
	[ "$(node_exec "$active" ps -o user= -p "$pid")" = haproxy ] || wrong "it does not run as haproxy"
	node_exec "$active" kill -KILL "$pid"
	shared
	node_exec "$active" cmonha-ui remove >/dev/null
	wait_until 10 service_is_gone "$active" || wrong "it outlives the removal"
	node_exec "$active" cmonha-ui apply >/dev/null
	node_exec "$active" systemctl is-active --quiet cmonha-ui-login.socket || wrong "its socket does not start with HAProxy"
	all_up
	gets '200 [0-2]' /single/v2/clusters -d "$DATA"
}

later_node_refuses() {
	new_browser
	refusing cc3 'tcp dport 10001 meta skuid s9s_cc' gets '200 0' /proxy/auth/login -d "$LOGIN" -H 'Cookie: cmonha.node=cc1'
	is_user
	# If cc3 is asked second, its refusal looks like that of a one-time password, which no further node may get.
	[ "$(sessions)" = cc1 ] || has_sessions 'cc1 cc2'
	gets '200 0' /single/v2/clusters -d "$DATA"
}

# unreachable NODE COMMAND...: meanwhile its web UI refuses HAProxy's connections, but its check passes.
unreachable() { refusing "$(holder)" "ip daddr $(node_address "$1") tcp dport 443 meta skuid haproxy" "${@:2}"; }
all_but() { printf '%s\n' "${NODES[@]}" | grep -v "$1" | xargs; }

node_dies() {
	local victim
	for victim in cc1 cc3; do
		new_browser
		unreachable "$victim" gets '200 0' /proxy/auth/login -d "$LOGIN"
		is_user
		has_sessions "$(all_but "$victim")"
	done
}

request_goes_on() {
	shared
	restart_ui "$(cookie cmonha.node)"
	gets '200 [12]' '/single/v2/clusters?a=b' -d "$DATA"
	move_address
	gets '200 [01]' /single/v2/clusters -d "$DATA"
	restart_ui "$(cookie cmonha.node)"
	[[ $(fetch //example.invalid/../proxy/auth/check --path-as-is -w '%{url_effective}') = "$SITE"/* ]] || wrong "a redirect leaves the site"
}

logout_misses_a_node() {
	local node
	local -A former
	shared
	for node in "${NODES[@]}"; do former[$node]=$(session_of "$node"); done
	unreachable cc1 gets '503 0' /proxy/auth/logout
	grep -q 'not every node has confirmed it' "$LAB_RUN/body" || wrong "it says: $(cat "$LAB_RUN/body")"
	has_sessions ''
	gets '401 0' /proxy/auth/check
	for node in cc2 cc3; do ! knows "$node" "${former[$node]}" || wrong "$node still has the session"; done
}

in_a_pool() {
	local node
	for node in "${NODES[@]}"; do node_sim "$node" fault pool >/dev/null; done
	for node in "${NODES[@]}"; do shows "$node" "$(site_of "$node")"; done
	all_up
	shared
	restart_ui "$(cookie cmonha.node)"
	for _ in 1 2 3 4; do gets '200 [0-2]' /single/v2/clusters -d "$DATA"; done
	for node in "${NODES[@]}"; do node_sim "$node" fault none >/dev/null; done
	make_leader cc2
	with_keys
	all_well
}

t_run "four moves of the virtual IP cost no login" moves_cost_no_login
t_run "shared_login: browsers that were logged in before keep their plain session" earlier_logins_stay
t_run "a login is made on every node" shared
t_run "the login service is unprivileged, comes back when it is killed, and is removed" service_is_confined
t_run "a later node refuses the login: the first success counts" later_node_refuses
t_run "a node fails during the login: the others get it" node_dies
t_run "the user stays logged in when their web UI restarts and the virtual IP moves" request_goes_on
t_run "a logout ends the session on every node that can be reached, and says that one cannot" logout_misses_a_node
t_run "a pool shares logins too" in_a_pool
