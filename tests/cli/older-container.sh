# shellcheck shell=sh
# Unprivileged containers with version 0.17.0 get new files at the upgrade, and serve users after one restart of HAProxy.
# Hosts in a user namespace are such containers. They have no package manager, so the files are unpacked and the packages' scripts
# are run by hand.
# Needs: hosts
# shellcheck source=../hosts/functions.sh
. "$repository/tests/hosts/functions.sh"

old=$(find "$repository/build/old" -name 'cmonha-ui_0.17.0_*.deb' 2>/dev/null)
if ! uses_nat || [ -z "$old" ]; then
	skip "a container's upgrade: make check-long ONLY=cli/older-container builds the old version, and provides the containers"
	return
fi

NODES='cc1 cc2 cc3'
is_served() { host exec client curl -sfk -m 5 -o /dev/null "https://$VIP/"; }

# firewalld admits whatever NAT has changed. This firewall does too, and otherwise admits only the nodes.
give_firewall() {
	exits 0 "$1" nft 'table inet site { chain input { type filter hook input priority 10; policy drop;
		iif lo accept; ct state established accept; ct status dnat accept; ip saddr 10.0.0.101-10.0.0.103 accept; }; }'
}

HOSTS_ELECTIONS=no host up cc1 cc2 cc3
give_nft cc1 cc2 cc3
give_certificate cc1 cc2 cc3
for node in $NODES; do
	dpkg-deb --fsys-tarfile "$old" | host exec "$node" tar -x --keep-directory-symlink -C /
	# The unit of 0.17.0 denies HAProxy the capabilities for a transparent listener, but the hosts apply no sandbox.
	exits 0 "$node" sed -i 's,^ExecStart=,&/usr/bin/setpriv --bounding-set=-net_raw\,-net_admin ,' \
		/usr/lib/systemd/system/cmonha-ui-haproxy.service
	give_firewall "$node"
	exits 0 "$node" systemctl start cmon
	configure "$node" "$NODES" "ui.certificate=$CERTIFICATE"
	exits 0 "$node" cmonha-ui apply
	# The leader port's unit wants this socket, but the hosts follow no Wants=.
	exits 0 "$node" systemctl start cmonha-ui-pinned.socket
done
exits 0 cc1 cmonha-ui version
says out 0.17.0
eventually "the old version serves the user past the firewall" is_served

for node in cc3 cc2 cc1; do
	exits 0 "$node" nft add rule inet site input ip saddr 10.0.0.50 tcp dport '{ 80, 443 }' accept
	tar -c -C "${tool%/*}/installed" usr | host exec "$node" tar -x --keep-directory-symlink -C /
	exits 0 "$node" systemctl daemon-reload
	exits 0 "$node" cmonha-ui hook installed
	is "$node has new files" host exec "$node" grep -q tproxy /etc/cmonha-ui/address.nft
	# systemd would start the services again that have exited for their replaced programs, and load the table with HAProxy.
	exits 0 "$node" systemctl start cmonha-ui-watch cmonha-ui-history
	exits 0 "$node" systemctl reload cmonha-ui-address
	eventually "$node redirects by tproxy" host exec "$node" sh -c 'nft list table inet cmonha_ui | grep -q tproxy'
done
is_not "the HAProxy that the old unit has started does not serve the user" is_served
for node in cc3 cc2 cc1; do exits 0 "$node" systemctl restart cmonha-ui-haproxy; done
eventually "the user is served after the restarts" is_served
eventually "the upgraded cluster has no problem" host exec cc2 cmonha-ui status --cluster

for node in $NODES; do exits 0 "$node" nft insert rule inet site input ip saddr 10.0.0.50 ct state new tcp dport 443 drop; done
is_not "the firewall's rule for port 443 decides now" is_served
