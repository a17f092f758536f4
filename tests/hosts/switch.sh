# shellcheck shell=sh
# Filters in the switch of the hosts $NODES, and a record of the virtual IP's moves. Sourced after functions.sh.

# has_filters: creates the switch's chains, or reports a skipped test and fails.
has_filters() {
	nft 'add table bridge switch; add set bridge switch allowed { type ifname . ipv4_addr; }
		add chain bridge switch ports { type filter hook prerouting priority 0; }
		add chain bridge switch site { type filter hook forward priority 0; }' 2>err && return
	skip "filters in the network: nft does not work in this namespace"
	return 1
}

# switch_drops RULE: the switch drops those frames until `switch_passes`.
switch_drops() { is "the switch drops: $1" nft "add rule bridge switch site $1 drop"; }
switch_passes() { nft flush chain bridge switch site; }

# port_security: a node's port passes only IPv4 and ARP, from its own address or the virtual IP, as with libvirt's clean-traffic.
port_security() {
	for each in $NODES; do nft "add element bridge switch allowed { $each . 10.0.0.10${each#cc}, $each . $VIP }"; done
	is "the switch has port security" nft 'add rule bridge switch ports iifname . ip saddr @allowed accept
		add rule bridge switch ports iifname . arp saddr ip @allowed accept; add rule bridge switch ports iifname "cc*" drop'
}
# withhold NODE…: their ports may not use the virtual IP. allow NODE…: they may again.
withhold() { for each; do nft "delete element bridge switch allowed { $each . $VIP }"; done; }
allow() { for each; do nft "add element bridge switch allowed { $each . $VIP }"; done; }

# create_nodes: creates cc1 to cc3 with their controllers and web UIs.
create_nodes() {
	NODES='cc1 cc2 cc3'
	HOSTS_ELECTIONS=no LAB_UI=ccmgr host up cc1 cc2 cc3
	start_controllers "$NODES"
}
# apply_all [SECTION.KEY=VALUE…]: applies a cluster file with these settings. Afterwards cc1 has the virtual IP.
apply_all() {
	for node in $NODES; do
		configure "$node" "$NODES" ui.forward=81:443 "$@"
		exits 0 "$node" cmonha-ui apply
		eventually "cc1 has the virtual IP" holds cc1
	done
}

is_served() { host exec client curl -fsk -m 2 "https://$VIP:81/node.txt"; }
has_one_holder() { [ "$(for each in $NODES; do holds "$each" && echo; done | wc -l)" -eq 1 ]; }
# warns HOST TEXT: it reports that it is impaired, in these words.
warns() { reports "$1" "any(.problems[]; .kind == \"impaired\" and (.text | contains(\"$2\")))"; }

# record_moves: from now on `moves` prints each node that takes the virtual IP, until `forget_moves` empties that list.
record_moves() {
	for each in $NODES; do
		host exec "$each" ip -o -ts monitor address >>"addresses.$each" &
		eventually "the addresses of $each are recorded" records_addresses "$each" "addresses.$each"
	done
}
forget_moves() { for each in $NODES; do : >"addresses.$each"; done; }
takeovers() { grep -aH "] [0-9]*: eth1 .* $VIP/" addresses.cc? | sed 's/^addresses.\(cc.\):\[\([^]]*\)\].*/\2 \1/' | sort; }
moves() { takeovers | cut -d ' ' -f 2 | xargs; }
has_moved() { moves && [ "$(moves)" = "$1" ]; }
# held_for: prints for how many milliseconds the first node of that list had the virtual IP.
held_for() { takeovers | head -n 2 | cut -d ' ' -f 1 | date -f - +%s%3N | awk '{ ms = $1 - ms } END { print ms }'; }
