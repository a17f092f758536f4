# shellcheck shell=bash
# Sites whose proxies are held at the files of 0.17.0 or older, until the administrator finishes the upgrade. Sourced by run.
# shellcheck disable=SC2034,SC2154 # ABOUT is the associative array of nodes.sh

# Prints the generated files, and the rules that are loaded from them.
in_force() { files_in_force "$1" && node_exec "$1" nft --stateless list ruleset; }
# defaults.conf is stored data, which the upgrade may convert.
files_in_force() {
	node_exec "$1" sh -c 'cd /etc/cmonha-ui && ls ./*.pem 2>/dev/null; cd generations/current && pwd -P && cksum ./*.*' | grep -v defaults.conf
}
remember() { in_force "$1" >"$LAB_RUN/$1.in-force"; }
is_unchanged() { in_force "$1" | diff "$LAB_RUN/$1.in-force" - || wrong "$1 has changed"; }

# Monitoring has one warning, which is that of the hold.
monitoring_names_the_hold() {
	local status=0
	node_exec cc1 cmonha-ui status --cluster --monitoring >"$LAB_RUN/said" || status=$?
	[ $status = 1 ] && grep -qF "$(finishing_command)" "$LAB_RUN/said" &&
		node_exec cc1 cmonha-ui status --cluster --json |
		jq -e '(.problems | length) == 3 and all(.nodes[]; [.status.problems[].kind] == ["not-upgraded"]) and .service.served != false'
}
monitoring_is_well() { node_exec cc1 cmonha-ui status --cluster --monitoring >"$LAB_RUN/said"; }

# These count only while clients poll.
FROM='' STEPS=0

# hold CASE: all nodes get the new package, and keep their files.
hold() {
	local node
	on_all remember
	for node in "${NODES[@]}"; do
		mark "$node" "$NEW"
		get_held "$node"
		STEPS=$((STEPS + 1))
		is_unchanged "$node"
		"look_$1" "$node" held
	done
	wait_until 20 monitoring_names_the_hold >/dev/null || wrong "monitoring says: $(cat "$LAB_RUN/said")"
	exits 1 cc2 cmonha-ui status
	said "$(finishing_command)"
	exits 1 cc2 cmonha-ui verify
	! grep ^critical "$LAB_RUN/said" || wrong "verify reports an outage"
}

# finish_all CASE
finish_all() {
	local node
	for node in "${NODES[@]}"; do
		mark "$node" "$NEW"
		finish "$node"
		STEPS=$((STEPS + 1))
		serves "$node"
		"look_$1" "$node" "$NEW"
	done
	FROM=$NEW
	wait_until 30 monitoring_is_well || wrong "monitoring says: $(cat "$LAB_RUN/said")"
}

ABOUT[firewall]="rules for ports 10002 to 10004; and back"
STRANGER=$LAB_NET.66
# Other packages of the same upgrade. Their names sort before and after cmonha-ui.
NEIGHBOURS=(a-neighbour z-neighbour)

file_firewall() { cluster_file; }
before_firewall() {
	put "$1" /etc/site.nft <<<"table inet site { chain input { type filter hook input priority 0;
		ip saddr $STRANGER tcp dport { 81, 10002-10004 } reject with tcp reset; }; }"
	unit "$1" other.service '[Service]' Type=oneshot 'ExecStart=/usr/sbin/nft -f /etc/site.nft' '[Install]' 'WantedBy=multi-user.target'
}
do_the_step() { node_exec "$1" nft add rule inet site input ip saddr "$STRANGER" tcp dport '{ 80, 443, 9501 }' reject with tcp reset; }

reaches() { node_exec client curl -sfkL -m 10 -o /dev/null --interface "$1" "http://$LAB_VIP/"; }
look_firewall() {
	wait_until 5 reaches "$LAB_NET.10" || wrong "the user is locked out after $1 has got version $2"
	! reaches "$STRANGER" || wrong "the stranger gets in after $1 has got version $2"
}

# publish_neighbours VERSION
publish_neighbours() {
	local name top=$LAB_RUN/neighbours-$1
	for name in "${NEIGHBOURS[@]}"; do
		install -d "$top/$name/DEBIAN"
		if [ "$MANAGER" = apt ]; then
			printf 'Package: %s\nVersion: %s\nArchitecture: all\nMaintainer: none\nDescription: none\n' "$name" "$1" >"$top/$name/DEBIAN/control"
			quietly dpkg-deb --build "$top/$name" "$top"
		else
			printf 'Name: %s\nVersion: %s\nRelease: 1\nSummary: none\nLicense: MIT\n%%description\n%%files\n' "$name" "$1" >"$top/spec"
			quietly rpmbuild -bb --define "_topdir $top" --define "_rpmdir $top" --define "_rpmfilename $name-$1.rpm" "$top/spec"
		fi
	done
	"$LAB" publish "$top"/*."${PACKAGE##*.}"
	case $MANAGER in
	apt) manager cc1 update ;;
	dnf) manager cc1 clean expire-cache ;;
	esac
}

neighbours_are_upgraded() {
	# shellcheck disable=SC2016 # dpkg's variables
	case $MANAGER in
	apt) node_exec cc1 dpkg-query --show --showformat '${Version}:${db:Status-Status} ' "${NEIGHBOURS[@]}" ;;
	dnf) node_exec cc1 rpm --query --queryformat '%{VERSION}:installed ' "${NEIGHBOURS[@]}" ;;
	esac | grep -qx '2:installed 2:installed '
}

# cc1 upgrades all its packages in one run.
upgrade_with_neighbours() {
	publish_neighbours 1
	manager cc1 install "${NEIGHBOURS[@]}"
	publish_neighbours 2
	remember cc1
	manager cc1 upgrade
	STEPS=$((STEPS + 1))
	version_is cc1 "$NEW" || wrong "cc1 is not upgraded"
	neighbours_are_upgraded || wrong "the other packages are not upgraded"
	is_unchanged cc1
	manager cc1 reinstall cmonha-ui
	is_unchanged cc1
	get cc1 "$1"
}

# The first is what the manual gives Puppet and Salt.
programs_change_nothing() {
	exits 78 cc2 sh -c 'cmonha-ui diff >/dev/null || cmonha-ui apply'
	said "$(finishing_command)"
	exits 78 cc2 cmonha-ui apply --force
	exits 0 cc2 systemctl start cmonha-ui-refresh.service
	ssh_between_nodes
	exits 0 cc1 cmonha-ui apply --cluster --dry-run
	exits 0 cc1 touch /etc/cmonha-ui/ready-for-0.18
	exits 78 cc1 cmonha-ui apply --cluster
	exits 0 cc1 rm /etc/cmonha-ui/ready-for-0.18
	on_all is_unchanged
}

holder_reboots() {
	local node files
	node=$(holder)
	files=$(files_in_force "$node")
	"$LAB" shutdown "$node"
	make_leader "$(other "$node")"
	wait_until 10 one_holder || wrong "the virtual IP is on: $(vip_holders | xargs)"
	wait_until 15 reaches "$LAB_NET.10" || wrong "the user is not served without $node"
	look_firewall "$(holder)" held
	"$LAB" boot "$node"
	make_leader "$LEADER"
	wait_until 30 monitoring_names_the_hold >/dev/null || wrong "monitoring says: $(cat "$LAB_RUN/said")"
	node_exec "$node" nft list ruleset | grep -q 'table inet cmonha_ui' || wrong "$node has not loaded its table"
	[ "$(files_in_force "$node")" = "$files" ] || wrong "the boot has changed the files"
}

hold_behind_firewall() {
	upgrade_with_neighbours "$1"
	hold firewall
	programs_change_nothing
}
finish_and_go_back() {
	on_all do_the_step
	finish_all firewall
	step firewall "$1"
}

upgraded_firewall() {
	node_exec client ip address add "$STRANGER/24" dev eth1
	old_serves firewall "$1"
	look_firewall cc1 "$1"
	under_load firewall "$1" "http://$LAB_VIP/" hold_behind_firewall "$1"
	holder_reboots
	under_load firewall "$1" "http://$LAB_VIP/" finish_and_go_back "$1"
	on_all node_exec nft delete table inet site
	reaches "$STRANGER" || wrong "it was not the rules that barred the stranger"
	node_exec client ip address delete "$STRANGER/24" dev eth1
}

ABOUT[authority]="an authority's certificate outside ccmgr's directory"
SITE_PEM=/etc/ssl/site

file_authority() { cluster_file | sed 's/^forward = .*/forward = 81:8443/'; }
before_authority() {
	cat "$LAB_RUN"/{site,authority}.crt | put "$1" $SITE_PEM.crt
	put "$1" $SITE_PEM.key <"$LAB_RUN/site.key"
	unit "$1" web.service '[Service]' "ExecStart=/usr/bin/python3 /opt/service relay 8443 80 $SITE_PEM" '[Install]' 'WantedBy=multi-user.target'
}
is_trusted() { node_exec client curl -sf -m 10 --cacert "$LAB_RUN/authority.crt" "https://$(node_address "$1"):81/"; }
look_authority() { wait_until 5 is_trusted "$1" || wrong "$1 does not show the site's certificate with version $2"; }

issue_site_certificate() {
	local new=(openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90)
	quietly env -C "$LAB_RUN" "${new[@]}" -subj /CN=authority -keyout authority.key -out authority.crt
	quietly env -C "$LAB_RUN" "${new[@]}" -subj /CN=site -keyout site.key -out site.crt -CA authority.crt -CAkey authority.key \
		-addext "subjectAltName=IP:$LAB_VIP$(printf ",IP:$LAB_NET.%s" 101 102 103)"
}

# set_in_ui NODE LINE...
set_in_ui() { printf '%s\n' "${@:2}" | node_exec "$1" sed -i '/^\[ui\]/r /dev/stdin' /etc/cmonha-ui/cluster.conf; }

upgraded_authority() {
	local files
	local -x PROBE_URL=https://$LAB_VIP:81/
	issue_site_certificate
	old_serves authority "$1"
	hold authority
	files=$(files_in_force cc2)
	exits 78 cc2 sh -c "$(finishing_command)"
	said 'set "certificate" in section'
	# The restart has loaded the table again.
	[ "$(files_in_force cc2)" = "$files" ] || wrong "cc2 has changed"
	remember cc2
	make_pem
	node_exec cc2 sh -c 'umask 077; cat >/etc/ssl/cc.pem' <"$LAB_RUN/cc.pem"
	set_in_ui cc2 'certificate = /etc/ssl/cc.pem'
	exits 78 cc2 cmonha-ui apply
	is_unchanged cc2
	look_authority cc2 held
	put cc2 /etc/cmonha-ui/cluster.conf <"$LAB_RUN/cluster.conf"
	on_all set_in_ui "certificate = $SITE_PEM.crt" "key = $SITE_PEM.key"
	finish_all authority
}

ABOUT[port_80]="the default forward, and port 80 alone"

# The separate proxy has no web UI of its own to ask.
file_port_80() { cluster_file | sed '/^forward = /d; /^\[node cc3\]/a roles = proxy'; }
before_port_80() { [ "$1" != cc3 ] || node_exec "$1" systemctl disable --now -q cmon.service; }
look_port_80() {
	probe until "node=$LEADER" --url "http://$(node_address "$1"):81/" >/dev/null || wrong "$1 does not serve with version $2"
}

# An edit ends the kept value, so it is refused until it names the forward. A rollback finds that value again.
after_port_80() {
	node_exec cc2 sed -i '/^\[ui\]/a request_timeout = 7s' /etc/cmonha-ui/cluster.conf
	exits 78 cc2 cmonha-ui apply
	said 'write "forward = 81:80"'
	node_exec cc2 sed -i '/^\[ui\]/a forward = 81:80' /etc/cmonha-ui/cluster.conf
	exits 0 cc2 cmonha-ui apply
	exits 0 cc2 cmonha-ui rollback 1
	put cc2 /etc/cmonha-ui/cluster.conf <"$LAB_RUN/cluster.conf"
	look_port_80 cc2 "$NEW"
}
upgraded_port_80() {
	old_serves port_80 "$1"
	hold port_80
	finish_all port_80
	after_port_80
}

ABOUT[smallest]="the smallest cluster file, and ccmgr's own certificates; and back"

file_smallest() { cluster_file | sed '/^forward = /d'; }
page_smallest() { page_follow; }
look_smallest() {
	look_following "$@"
	[ "$(certificate_at "$(node_address "$1"):81")" = "$(certificate_at "$(node_address "$1"):443")" ] || [ "$2" != "$NEW" ] ||
		wrong "$1 does not show the certificate of its web UI"
}
certificate_at() { node_exec client timeout 20 openssl s_client -connect "$1" </dev/null 2>/dev/null | openssl x509; }

smallest_and_back() {
	hold smallest
	finish_all smallest
	step smallest "$1"
}
upgraded_smallest() {
	old_serves smallest "$1"
	wait_until 5 user_logs_in || wrong "version $1 accepts no login"
	under_load smallest "$1" "$PAGE" smallest_and_back "$1"
}
