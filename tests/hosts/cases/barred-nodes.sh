# shellcheck shell=sh
# Each node's firewall admits everybody at the virtual IP, except the other nodes. No user is there.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"
# shellcheck source=../switch.sh
. "$repository/tests/hosts/switch.sh"

has_filters || return 0
create_nodes
for node in $NODES; do
	is "$node bars the other nodes" host join "$node" nft "add table inet site; add chain inet site in { type filter hook input priority 0; }
		add rule inet site in iifname eth1 ip saddr 10.0.0.101-10.0.0.103 ip daddr $VIP meta l4proto tcp drop"
done
record_moves
apply_all
eventually "the holder warns" warns cc1 'unless users fail to connect'
# A holder that gives the address away does so 10 s after its first warning, once a standby has been healthy for as long.
sleep 20
is "the virtual IP has not moved" has_moved cc1
is "a user is served" is_served
