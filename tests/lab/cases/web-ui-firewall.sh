# shellcheck shell=bash
# The nodes' firewalls are closed, and open only port 443 to the users, as before the installation. A ban comes first, as
# fail2ban's does. See web-ui.sh.
# shellcheck source=partial.sh
. "$LAB_DIR/cases/partial.sh"

USER_ADDRESS=$LAB_NET.10 STRANGER=$LAB_NET.11 BANNED=$LAB_NET.12

# The simulated controllers vote on a port of their own.
close_firewall() {
	local from_nodes
	from_nodes="ip saddr $(node_address cc1)-$(node_address cc3)"
	node_exec "$1" nft "table inet partial { chain input { type filter hook input priority 0; policy drop
		ip saddr $BANNED tcp dport 443 drop
		ct state established,related accept; ct state invalid drop; iif lo accept
		$from_nodes tcp dport { 80, 81, 443, 9201, 9501 } accept; $from_nodes meta l4proto vrrp accept; udp dport 9502 accept
		ip saddr $USER_ADDRESS tcp dport 443 accept; ip saddr $BANNED tcp dport { 81, 443 } accept; }; }"
}

opens() { node_exec client curl -skL -m 1 -o /dev/null --interface "$1" "$2"; }
others_stay_out() {
	local source url
	for source in "$STRANGER" "$BANNED"; do
		for url in "$SITE"{,:81}/ "$(site_of "$(holder)"):10002/"; do
			! opens "$source" "$url" || wrong "$source opens $url"
		done
	done
}

only_the_user_gets_in() {
	local source
	with_shared_login
	for source in "$STRANGER" "$BANNED"; do
		node_exec client ip address add "$source/24" dev eth1
		wait_until 5 opens "$source" "$SITE:81/" || wrong "$source does not get in without a firewall"
	done
	on_all close_firewall
	new_login
	others_stay_out
	! opens "$USER_ADDRESS" "$SITE:81/" || wrong "port 81 is open without a rule"
	node_exits 0 cc1 cmonha-ui verify
}

failover() {
	local active source
	active=$(holder)
	make_leader "$(other "$active")"
	new_login
	"$LAB" power-off "$active"
	relieved holder_is_not "$active"
	others_stay_out
	"$LAB" boot "$active"
	serves "$active" 60
	for source in "$STRANGER" "$BANNED"; do node_exec client ip address delete "$source/24" dev eth1; done
	repair
	with_keys
}

t_run "rules for port 443 admit the user at the virtual IP, and neither a stranger nor a banned host" only_the_user_gets_in
t_run "they hold after a failover, and the user stays logged in" failover
