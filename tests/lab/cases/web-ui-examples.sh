# shellcheck shell=bash
# The examples of cmonha-ui(7) with a virtual IP, and the tasks that restrict TLS, make a backup, send mail and switch to a load balancer.
# LAB_UI_RELEASE=2.3.4 leaves out the example for 2.4.
# Needs: nodes with the dependencies
# shellcheck source=common.sh
. "$LAB_DIR/cases/common.sh"
# shellcheck source=ssh.sh
. "$LAB_DIR/cases/ssh.sh"
# shellcheck source=manual-steps.sh
. "$LAB_DIR/cases/manual-steps.sh"

# example HEADING: writes its cluster file on cc1, and runs its commands there.
example() {
	manual_block 7 "$1" 1 | node_exec cc1 sh -c 'cat >/etc/cmonha-ui/cluster.conf'
	manual_run cc1 "$1" 2
}

# Each example begins on nodes that have only the package.
start_again() {
	local node
	for node in "${NODES[@]}"; do
		quietly node_exec "$node" cmonha-ui remove
		node_exec "$node" rm -rf /etc/cmonha-ui/{cluster.conf,certificate.pem,stats.passwords}
	done
}

# The lab's repository has the package.
install_without_prompts() {
	node_exec "$1" apt-get update -qq
	node_exec "$1" sh -c "$(manual_block 7 'Install many clusters without prompts' 1)" >"$LAB_RUN/install.$1" 2>&1 </dev/null ||
		wrong "$1: $(tail "$LAB_RUN/install.$1")"
}

uses_leader_port() { node_exec "$1" grep -q :10001 /usr/share/ccmgr/ccmgr.yaml; }

with_2_3_4() {
	quietly ssh_between_nodes
	on_all install_without_prompts
	make_leader cc2
	example 'CMON HA with ClusterControl 2.3.4'
	said '^verify: OK'
	if ui_is_old; then
		! uses_leader_port cc2 || wrong "ccmgr.yaml was edited"
	else
		uses_leader_port cc2 || wrong "a later release does not follow the leader"
	fi
	shows cc2
	make_leader cc3
	shows cc3
}

offered() {
	local version
	for version in 1 1_1 1_2 1_3; do
		! node_exec client env OPENSSL_CONF=/dev/null openssl s_client -connect "$LAB_VIP:443" "-tls$version" -cipher ALL:@SECLEVEL=0 \
			</dev/null >/dev/null 2>&1 || echo $version
	done | xargs
}
offers() { [ "$(offered)" = "$1" ]; }

tls_versions() {
	offers '1_2 1_3' || wrong "the versions of TLS are: $(offered)"
	node_exec cc1 sed -i "/^\[ui\]/a $(manual_block 7 'Restrict the TLS versions' 1)" /etc/cmonha-ui/cluster.conf
	node_exits 0 cc1 cmonha-ui apply --cluster
	wait_until 5 offers 1_3 || wrong "the versions of TLS are: $(offered)"
	shows cc3
}

with_certificate_of_site() {
	local new_key=(openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90)
	start_again
	node_exec cc1 sh -ec "umask 077; mkdir /etc/ssl/cc; cd /etc/ssl/cc
		${new_key[*]} -subj /CN=authority -keyout /run/authority.key -out authority.pem
		${new_key[*]} -subj /CN=cc.example.com -addext subjectAltName=DNS:cc.example.com -addext basicConstraints=CA:FALSE \
			-CA authority.pem -CAkey /run/authority.key -keyout privkey.pem | cat - authority.pem >fullchain.pem" 2>/dev/null
	example "ClusterControl 2.4 with the site's certificate"
	said '^verify: OK'
	node_exec cc1 cat /etc/ssl/cc/authority.pem >"$LAB_RUN/authority.pem"
	move_address
	shows cc3 https://cc.example.com --resolve "cc.example.com:443:$LAB_VIP" --no-insecure --cacert "$LAB_RUN/authority.pem"
}

restored() {
	manual_run cc1 'Back up and restore' 1
	prints '^600$' cc1 stat -c %a backup.tar || wrong "others can read the backup"
	node_exec cc1 sed -i /^tls_min_version/d /etc/cmonha-ui/cluster.conf
	node_exits 0 cc1 cmonha-ui apply --cluster
	wait_until 5 offers '1_2 1_3' || wrong "the versions of TLS are: $(offered)"
	manual_run cc1 'Back up and restore' 2
	wait_until 5 offers 1_3 || wrong "the versions of TLS are: $(offered)"
}

mailed() { wait_until 5 prints "^dba@example.com: Subject: $1 $2\$" "$1" cat /run/mail || wrong "$1 has sent: $(node_exec "$1" cat /run/mail)"; }
mail_on_failover() {
	local node next
	for node in "${NODES[@]}"; do
		# shellcheck disable=SC2016 # for that script
		printf '#!/bin/sh\necho "$1: $(head -n 1)" >>/run/mail\n' | node_exec "$node" install /dev/stdin /usr/sbin/sendmail
		manual_run "$node" 'Send mail on a failover' 1
	done
	make_leader cc2
	mailed cc2 'is the ClusterControl leader now'
	move_address
	next=$(holder)
	mailed "$next" 'has the virtual IP now'
	[ "$(on_all node_exec sh -c 'cat /run/mail 2>/dev/null; true' | wc -l)" = 2 ] || wrong "there are further mails"
	on_all node_exec bash -ec 'systemctl disable -q --now {leader,active}-mail.service; rm /etc/systemd/system/{leader,active}-mail.service /usr/sbin/sendmail'
	make_leader cc3
}

plain_setup() {
	start_again
	example "The vendor's plain setup"
	said '^verify: OK'
	! uses_leader_port cc2 || wrong "ccmgr.yaml was edited"
	shows cc3 "$SITE:81"
	make_leader cc2
	shows cc2 "$SITE:81"
	[ "$(certificate_at "$LAB_VIP:81")" = "$(certificate_at "$(node_address cc2):443")" ] || wrong "users get another certificate"
}
certificate_at() { node_exec client openssl s_client -connect "$1" </dev/null 2>/dev/null | openssl x509 -noout -fingerprint; }

stays_on() {
	local active
	active=$(holder)
	prints ':9600 ' "$active" ss -Hltn || wrong "there is no cluster page"
	node_exits 0 "$active" grep ^cmonhachk /etc/services
	node_exec "$active" sed -i -e '/^\[ui\]/a stats = off' -e '$a [check]\nquorum = no\nservices_line = no' /etc/cmonha-ui/cluster.conf
	node_exits 0 "$active" cmonha-ui apply --cluster
	node_exits 1 "$active" grep ^cmonhachk /etc/services
	wait_until 5 lacks_page "$active" || wrong "the cluster page stays"
	node_exits 0 "$active" systemctl is-active cmonha-ui-watch
	node_exits 0 "$active" nft list table inet cmonha_ui
	prints 'cmonha-ui-watch' "$active" ss -H0ap || wrong "the watcher captures no packets"
	wait_until 5 prints '^users: served' "$active" cmonha-ui status --cluster || wrong "nothing is measured: $(plugin)"
}
lacks_page() { ! prints ':9600 ' "$1" ss -Hltn; }

set_vip() { node_exec cc1 sed -i "s/^vip.*/vip = $1/" /etc/cmonha-ui/cluster.conf && node_exits 0 cc1 cmonha-ui apply --cluster; }
traces() {
	node_exec "$1" sh -c "pgrep -l keepalived; nft list tables; ss -H0wap | grep cmonha; ss -Hltn sport :10002
		ip -o address | grep -F $LAB_VIP; systemctl --failed --no-legend; ls /etc/cmonha-ui | grep -E 'keepalived|nft'" || true
}
has_no_traces() { [ -z "$(traces "$1")" ]; }

without_vip_and_back() {
	local node
	set_vip none
	for node in "${NODES[@]}"; do
		wait_until 10 has_no_traces "$node" || wrong "$node keeps: $(traces "$node")"
		shows cc3 "$(site_of "$node"):81"
	done
	all_well
	set_vip "$LAB_VIP"
	shows cc3
	all_well
	status_has cc2 'has("takes_users") | not' || wrong "cc2 still reports to a load balancer"
	move_address
	shows cc3
}

t_run "the example for 2.3.4 serves the leader's web UI" with_2_3_4
t_run "TLS 1.2 and 1.3 are offered, and after the manual's command only 1.3" tls_versions
t_run "the restore accepts the backup, and brings that setting back" restored
t_run "a new leader and a new holder of the virtual IP each send one mail" mail_on_failover
ui_is_old || t_run "the example with the site's certificate is trusted, also on the next node" with_certificate_of_site
t_run "the cluster gives its virtual IP up without a trace, and gets it back" without_vip_and_back
t_run "the vendor's plain setup serves the leader's own web UI and certificate" plain_setup
t_run "the keys that it names turn their parts off, and the rest stays on" stays_on
