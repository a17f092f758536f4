# shellcheck shell=bash
# Users stay logged in when the virtual IP moves and, with shared_login, when their node fails. See web-ui.sh.
# shellcheck source=common.sh
. "$LAB_DIR/cases/common.sh"

LOGIN='{"username":"dba","password":"secret"}'
DATA='{"operation":"getAllClusterInfo"}'

# fetch PATH [OPTION...]: as a page does it. Prints the final status and the number of redirects; the body is in $LAB_RUN/body.
fetch() { browser -L -H 'Sec-Fetch-Mode: cors' -o "$LAB_RUN/body" -w '%{http_code} %{num_redirects}' -m 20 "$SITE$1" "${@:2}"; }
# gets "STATUS REDIRECTS" PATH [OPTION...]: the first is a pattern.
gets() {
	local got
	got=$(fetch "${@:2}") || true
	[[ $got =~ ^$1$ ]] || wrong "$2: \"$got\", not \"$1\": $(head -c 200 "$LAB_RUN/body")"
}
new_browser() { rm -f "$LAB_RUN/cookies"; }
cookie() { awk -v name="$1" '$6 == name { print $7 }' "$LAB_RUN/cookies"; }
sessions() { awk '$6 ~ /^sid/ { print $6 }' "$LAB_RUN/cookies" | sort | xargs; }
has_sessions() { [ "$(sessions)" = "$1" ] || wrong "the browser has \"$(sessions)\", not \"$1\""; }
is_user() { jq -e .user "$LAB_RUN/body" >/dev/null || wrong "the page gets no user: $(cat "$LAB_RUN/body")"; }
knows() { node_exec client curl -sfk -m 5 -o /dev/null -H "Cookie: sid=$2" "$(site_of "$1")/proxy/auth/check"; }
is_logged_in() { [ "$(data_from "$SITE")" = "$(leader)" ]; }
all_up() { all_well && wait_until 5 no_server_is_down; }
no_server_is_down() { ! prints '"state": "down"' "$(holder)" curl -s http://127.0.0.1:9201/status; }
restart_ui() { node_exec "$1" systemctl restart cmon-proxy && wait_until 5 node_exec client curl -sfk "$(site_of "$1")/node.txt" && all_up; }

# The user comes while the first node is away, and so is not where a HAProxy without a memory would send them.
logs_in_elsewhere() {
	node_exec cc1 systemctl stop cmon-proxy
	new_browser
	shows cc2
	restart_ui cc1
	is_logged_in || wrong "the return of cc1 has logged the user out"
}

# moves_cost MOST: four moves of the virtual IP cost at most so many logins.
moves_cost() {
	local logins=0
	logs_in_elsewhere
	for _ in 1 2 3 4; do
		move_address
		is_logged_in || { logins=$((logins + 1)) && shows cc2; }
	done
	[ "$logins" -le "$1" ] || wrong "$logins logins"
}

with_a_certificate() {
	make_certificate
	with_keys "$CERTIFICATE"
	all_up
	moves_cost 0
}

# The browser of the case before is still logged in, at cc2.
earlier_logins_stay() {
	with_keys "$CERTIFICATE" 'shared_login = yes'
	all_up
	gets '200 0' /single/v2/clusters -d "$DATA"
	has_sessions sid
	gets '200 0' /proxy/auth/logout
	gets '401 0' /proxy/auth/check
	new_browser
	log_in "$SITE"
	has_sessions sid
	is_logged_in || wrong "a program is not logged in"
}

# shared_by PATH BODY
shared_by() {
	local node
	gets '200 2' "$1" -d "$2"
	is_user
	has_sessions 'sid.cc1 sid.cc2 sid.cc3'
	for node in "${NODES[@]}"; do knows "$node" "$(cookie "sid.$node")" || wrong "$node does not know its session"; done
}
shared() { new_browser && shared_by /proxy/auth/login "$LOGIN"; }
second_path() { new_browser && shared_by /single/v2/auth '{"operation":"authenticateWithPassword","user_name":"dba","password":"secret"}'; }

wrong_password() {
	new_browser
	gets '40[13] 0' /proxy/auth/login -d '{"username":"dba","password":"wrong"}'
	has_sessions ''
}

later_node_refuses() {
	new_browser
	refusing cc3 'tcp dport 10001 meta skuid s9s_cc' gets '200 [23]' /proxy/auth/login -d "$LOGIN"
	is_user
	[[ $(sessions) = sid.cc[12]* && $(sessions) != *cc3 ]] || wrong "the browser has $(sessions)"
}

later_node_dies() {
	local first victim
	shared
	first=$(cookie cmonha.node)
	for victim in "${NODES[@]}"; do
		[ "$victim" != "$first" ] || continue
		new_browser
		refusing "$(holder)" "ip daddr $(node_address "$victim") tcp dport 443 meta skuid haproxy" gets '200 [23]' /proxy/auth/login -d "$LOGIN"
		is_user
		has_sessions "$(printf 'sid.%s\n' "${NODES[@]}" | grep -v "$victim" | xargs)"
	done
}

# The second login reaches one node alone, as one of a user whom only that node knows would.
next_login_drops_the_former() {
	local former
	shared
	former=$(cookie "sid.$(cookie cmonha.node)")
	gets '307 0' /proxy/auth/login -d "$LOGIN" --no-location
	has_sessions "sid.$(cookie cmonha.node)"
	[ "$(cookie "$(sessions)")" != "$former" ] || wrong "the former session goes on"
}

sessions_are_lost_one_by_one() {
	local node
	shared
	for _ in 1 2 3; do gets '200 0' /single/v2/clusters -d "$DATA"; done
	for _ in 1 2; do
		node=$(cookie cmonha.node)
		restart_ui "$node"
		gets '200 [12]' '/single/v2/clusters?a=b' -d "$DATA"
		[ "$(cookie cmonha.node)" != "$node" ] || wrong "the browser stays with $node"
		gets '200 0' /single/v2/clusters -d "$DATA"
	done
	restart_ui "$(cookie cmonha.node)"
	gets '401 2' /single/v2/clusters -d "$DATA"
	[[ $(fetch //example.invalid/../proxy/auth/check --path-as-is -w '%{url_effective}') = "$SITE"/* ]] || wrong "a redirect leaves the site"
}

every_node_is_used() {
	local node
	shared
	for _ in "${NODES[@]}"; do gets '200 0' /single/v2/clusters -d "$DATA"; done
	for node in "${NODES[@]}"; do [ "$(cookie "cmonha.used.$node")" ] || wrong "the session of $node would expire"; done
}

not_allowed() {
	shared
	gets '401 2' /proxy/auth/elevate-session -d '{"username":"nobody","password":"wrong"}'
	has_sessions 'sid.cc1 sid.cc2 sid.cc3'
	gets '200 0' /proxy/auth/check
}

# logs_out COMMAND...: the browser is logged out afterwards; sets FORMER to the cookies that it had.
logs_out() {
	local node
	declare -gA FORMER
	for node in "${NODES[@]}"; do FORMER[$node]=$(cookie "sid.$node"); done
	"$@"
	gets '401 0' /proxy/auth/check
}
forgotten_by() {
	local node
	has_sessions ''
	for node; do ! knows "$node" "${FORMER[$node]}" || wrong "$node still has the session"; done
}

logout() {
	local victim
	shared
	logs_out gets '200 2' /proxy/auth/logout
	forgotten_by "${NODES[@]}"
	for victim in cc1 cc3; do
		shared
		logs_out refusing "$(holder)" "ip daddr $(node_address "$victim") tcp dport 443 meta skuid haproxy" gets '200 [23]' /proxy/auth/logout
		# shellcheck disable=SC2046 # a list
		forgotten_by $(printf '%s\n' "${NODES[@]}" | grep -v "$victim")
	done
}

interrupted_logout() {
	shared
	logs_out gets '307 0' /proxy/auth/logout --no-location
	has_sessions ''
	# The page is gone before the first response, so the browser keeps all its cookies.
	shared
	logs_out gets '307 0' /proxy/auth/logout --no-location -c /dev/null
	has_sessions 'sid.cc1 sid.cc2 sid.cc3'
	shared_by /proxy/auth/login "$LOGIN"
	gets '200 0' /proxy/auth/check
}

in_a_pool() {
	local node
	for node in "${NODES[@]}"; do sim "$node" fault pool >/dev/null; done
	for node in "${NODES[@]}"; do shows "$node" "$(site_of "$node")"; done
	all_up
	shared
	restart_ui "$(cookie cmonha.node)"
	for _ in 1 2 3 4; do gets '200 [0-2]' /single/v2/clusters -d "$DATA"; done
	for node in "${NODES[@]}"; do sim "$node" fault none >/dev/null; done
	make_leader cc2
	with_keys
	all_well
}

t_run "without a certificate, four moves of the virtual IP cost one login at most" moves_cost 1
t_run "with a certificate they cost none" with_a_certificate
t_run "shared_login: programs, and browsers that were logged in before, keep their plain session" earlier_logins_stay
t_run "a login is made on every node" shared
t_run "so is one by the second path" second_path
t_run "a wrong password stops at the first node" wrong_password
t_run "a later node refuses the login: the first success counts" later_node_refuses
t_run "a later node fails during the login: the others get it" later_node_dies
t_run "a new login drops the sessions of the former one" next_login_drops_the_former
t_run "the user stays logged in until the last node has lost its session, and no redirect loops" sessions_are_lost_one_by_one
t_run "every node gets a request now and then" every_node_is_used
t_run "a request that is not allowed costs no session" not_allowed
t_run "a logout ends the session on every node that can be reached" logout
t_run "an interrupted logout ends it for the browser" interrupted_logout
t_run "a pool shares logins too" in_a_pool
