# shellcheck shell=bash
# The nodes' probes fail while users are served. Nothing may take that service away.
# shellcheck source=partial.sh
. "$LAB_DIR/cases/partial.sh"

# The rules for HAProxy's ports are in prerouting, where they can spare the nodes' own web UIs.
USERS_PORTS="iifname eth1 ip daddr . tcp dport { 0.0.0.0/0 . 81, 0.0.0.0/0 . 10002-10003, $LAB_VIP . 80, $LAB_VIP . 443 }"
FROM_NODES="$LAB_NET.96/28" STRANGER=$LAB_NET.11

is_impaired() { status_has "$1" "any(.problems[]; .kind == \"impaired\" and (.text | contains(\"$2\")))"; }
stranger_tries() { ! node_exec client curl -sk -m 2 --interface "$STRANGER" "$SITE/" && "$@"; }

dropped_frames() { node_exec client cat /proc/net/dev | awk '$1 == "eth1:" { print $5 }'; }
is_quiet() {
	local before
	before=$(dropped_frames) && [ -n "$before" ] && sleep 5 && [ "$(dropped_frames)" = "$before" ]
}
no_broadcasts() { within 20 is_quiet || wrong "the client keeps dropping frames"; }

# The holder admits only the user, and the other nodes only each other.
unequal_firewalls() {
	local active node
	active=$(holder)
	new_login
	for node in $(node_names | grep -vx "$active"); do rule "$node" prerouting "$USERS_PORTS ip saddr != $FROM_NODES drop"; done
	rule "$active" prerouting "$USERS_PORTS ip saddr != $LAB_NET.10 drop"
	within 30 is_impaired "$active" 'unless users fail to connect' || wrong "the holder does not warn"
	! within 15 holder_is_not "$active" || wrong "the virtual IP has moved"
}

taken_back() {
	local active
	active=$(holder)
	node_exec client ip address add "$STRANGER/24" dev eth1
	within 40 stranger_tries is_impaired "$active" 'has taken the virtual IP back' || wrong "no handover was taken back"
	! within 25 stranger_tries holder_is_not "$active" || wrong "the virtual IP has moved again"
	user_works || wrong "the user is not served"
	node_exec client ip address delete "$STRANGER/24" dev eth1
	repair
}

exceeds_limit() { node_exec client curl -sk -m 1 "$SITE/" >/dev/null; "$@"; }
is_served() { status_has "$1" .service.served; }
limit_has_dropped() { node_exec "$1" nft list chain inet partial input | grep -o 'counter packets [0-9]*'; }
fits_limit() {
	local before
	before=$(limit_has_dropped "$1") && sleep 40 && [ "$(limit_has_dropped "$1")" = "$before" ]
}

shared_limit() {
	local active
	on_all node_exec systemctl restart cmonha-ui-watch cmonha-ui-history
	all_well
	active=$(holder)
	on_all rule input "iifname eth1 ip daddr $LAB_VIP tcp dport 443 tcp flags == syn meter sources { ip saddr limit rate over 12/minute } counter drop"
	! within 60 exceeds_limit holder_is_not "$active" || wrong "the virtual IP has moved"
	[ "$(limit_has_dropped "$active")" != 'counter packets 0' ] || wrong "the limit has barred nobody"
	within 120 fits_limit "$active" || wrong "the nodes keep exceeding the limit"
	all_well
	is_served "$active" || wrong "the measurement does not pass"
	repair
}

t_run "the README's cluster serves" with_shared_login
t_run "a healthy cluster sends no frames that its neighbours drop" no_broadcasts
t_run "a holder that bars only the nodes stays, and warns" unequal_firewalls
t_run "a handover that a stranger has caused is taken back, and not repeated" taken_back
t_run "a connection limit on all nodes moves nothing, and the nodes adapt to it" shared_limit
