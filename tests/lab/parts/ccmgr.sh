# shellcheck shell=bash
#
# The web UI server of ClusterControl 2.x on a node (LAB_UI=ccmgr): the simulated one, or the program that LAB_CCMGR names,
# laid out as the vendor's package and `ccmgradm init --local-cmon` do it. Sourced by ../lab.
#
# Each node has a certificate and logins of its own. User dba, password secret; a controller does not know the sessions of
# another one. It is not known how CMON refuses such a session: that of cc2 does it with HTTP status 200 and AuthRequired,
# the others with status 401 (LAB_SIM_OPTIONS='--own-sessions 401': all of them).
#
# LAB_UI_RELEASE=2.3.4: the simulated server has the habits of that release, and the tests log in as its users do.

CCMGR_PAGE=/var/www/html/clustercontrol-mcc

has_ccmgr() {
	case ${LAB_UI:-} in
	'') return 1 ;;
	ccmgr) ;;
	*) die "LAB_UI: ccmgr, or empty for the page of the simulated controller" ;;
	esac
}

# ccmgr_sim_options NODE: prints the options for the node's simulated controller.
ccmgr_sim_options() {
	has_ccmgr || return 0
	printf '%s' '--ui-port off --user dba=secret --own-sessions '
	if [ "$1" = cc2 ]; then printf 200; else printf 401; fi
}

# write_ccmgr NODE DISK ROOT: DISK is what the node has on top of ROOT.
write_ccmgr() {
	local node=$1 disk=$2 root=$3 id=900 file
	for file in passwd group; do [ -e "$disk/etc/$file" ] || cp "$root/etc/$file" "$disk/etc/$file"; done
	echo "s9s_cc:x:$id:$id::/nonexistent:/usr/sbin/nologin" >>"$disk/etc/passwd"
	echo "severalnines:x:$id:" >>"$disk/etc/group"
	mkdir -p "$disk"/usr/{bin,share/ccmgr} "$disk/var/log/ccmgr" "$disk$CCMGR_PAGE"
	if [ -n "${LAB_CCMGR:-}" ]; then install -m 0755 "$LAB_CCMGR" "$disk/usr/bin/ccmgr"; else ln -s /opt/cmon-sim/ccmgr "$disk/usr/bin/ccmgr"; fi
	cp "$LAB_DIR/../sim/ccmgrsim/page/index.html" "$disk$CCMGR_PAGE/"
	echo "$node" >"$disk$CCMGR_PAGE/node.txt"
	write_ccmgr_yaml "$node" >"$disk/usr/share/ccmgr/ccmgr.yaml"
	chmod -R u=rwX,go=rX "$disk/usr" "$disk/var"
	chmod 750 "$disk/usr/share/ccmgr" "$disk/var/log/ccmgr"
	chown -R "$id:$id" "$disk/usr/share/ccmgr" "$disk/var/log/ccmgr"
	write_ccmgr_unit >"$disk/etc/systemd/system/cmon-proxy.service"
	ln -s /etc/systemd/system/cmon-proxy.service "$disk/etc/systemd/system/multi-user.target.wants/cmon-proxy.service"
}

write_ccmgr_yaml() {
	local xid
	xid=$(printf 'ccmgr %s' "$1" | md5sum | cut -c1-20)
	cat <<-EOF
		instances:
		    - xid: $xid
		      url: 127.0.0.1:9501
		      name: local
		      frontend_url: localhost
		      cmon_ssh_host: 127.0.0.1:9511
		logfile: /var/log/ccmgr/ccmgr.log
		frontend_path: $CCMGR_PAGE
		port: 443
		single_controller: $xid
	EOF
}

write_ccmgr_unit() {
	cat <<-EOF
		[Unit]
		Description=ClusterControl's web UI server
		After=network.target

		[Service]
		User=s9s_cc
		Group=severalnines
		AmbientCapabilities=CAP_NET_BIND_SERVICE
		Environment=LAB_UI_RELEASE=${LAB_UI_RELEASE:-}
		EnvironmentFile=-/etc/default/cmon-proxy.env
		ExecStart=/usr/bin/ccmgr --basedir=/usr/share/ccmgr/
		ExecReload=/bin/kill -HUP \$MAINPID
		Restart=always

		[Install]
		WantedBy=multi-user.target
	EOF
}
