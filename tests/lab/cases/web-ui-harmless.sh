# shellcheck shell=bash
# The nodes' probes fail while users are served. Nothing may take that service away.
# shellcheck source=partial.sh
. "$LAB_DIR/cases/partial.sh"

USERS_PORTS='iifname eth1 tcp dport { 81, 10002, 10003 }'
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
	for node in $(node_names | grep -vx "$active"); do rule "$node" input "$USERS_PORTS ip saddr != $FROM_NODES drop"; done
	rule "$active" input "$USERS_PORTS ip saddr != $LAB_NET.10 drop"
	within 30 is_impaired "$active" 'unless users try in vain' || wrong "the holder does not warn"
	! within 15 holder_is_not "$active" || wrong "the virtual IP has moved"
}

taken_back() {
	local active
	active=$(holder)
	node_exec client ip address add "$STRANGER/24" dev eth1
	within 40 stranger_tries is_impaired "$active" 'has taken the virtual IP back' || wrong "no handover was taken back"
	! within 25 stranger_tries holder_is_not "$active" || wrong "the virtual IP has moved again"
	works || wrong "the user is not served"
	node_exec client ip address delete "$STRANGER/24" dev eth1
	repair
}

t_run "the README's cluster serves" with_shared_login
t_run "a healthy cluster sends no frames that its neighbours drop" no_broadcasts
t_run "a holder that bars only the nodes stays, and warns" unequal_firewalls
t_run "a handover that a stranger has caused is taken back, and not repeated" taken_back
