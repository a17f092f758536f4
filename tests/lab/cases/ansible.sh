# shellcheck shell=bash
# The role of conf/provisioning/ansible in a playbook with "serial", against three new machines
# whose web UI has no TLS. route-ansible.sh follows a cluster through its life.
# shellcheck source=common.sh
. "$LAB_DIR/cases/common.sh"
# shellcheck source=playing.sh
. "$LAB_DIR/cases/playing.sh"

follow() { probe follow --all --seconds 600 >"$LAB_RUN/history" & history=$!; }
follow_end() { kill "$history"; wait "$history" || true; [ -s "$LAB_RUN/history" ] || wrong "nothing was asked"; }
# In a row at most, in ms: from the first to the last try that was not answered with the leader's page, 0 for none.
longest_outage() {
	awk '/status=200/ && !/role=follower/ { bad = 0; next } { if (!bad) bad = $1; if ($2 - bad > longest) longest = $2 - bad }
		END { printf "%d\n", longest }' "$LAB_RUN/history"
}
outages() { awk '/status=200/ { bad = 0; next } !bad { bad = 1; n++ } END { print n + 0 }' "$LAB_RUN/history"; }

dry_run() {
	local node before
	for node in "${NODES[@]}"; do
		node_exec "$node" sh -c 'DEBIAN_FRONTEND=noninteractive apt-get purge -y -q cmonha-ui' >/dev/null 2>&1
	done
	before=$(snapshot cc1)
	played --check --diff
	[ "$(grep -c 'would be installed' "$ANSIBLE/log")" = 3 ] || wrong "it does not say what it would do"
	[ "$(snapshot cc1)" = "$before" ] || wrong "a dry run has changed the node"
	# As from an image: the package, and no cluster file.
	"$LAB" install cc1
	played --check --limit cc1
	node_exec cc1 sh -c 'DEBIAN_FRONTEND=noninteractive apt-get purge -y -q cmonha-ui' >/dev/null 2>&1
}

first_run() {
	local node since
	sed -i 's/^  become: true/&\n  serial: 1/' "$ANSIBLE/site.yml"
	now_us
	since=$NOW_US
	played
	now_us
	printf '      three nodes, one after the other: %d ms\n' $(((NOW_US - since) / 1000))
	node_exec client curl -sfkL -m 60 -o /dev/null "http://$LAB_VIP/" || wrong "the web UI on port 80 is not served"
	[ "$(on_all node_exec md5sum /etc/cmonha-ui/{certificate.pem,stats.passwords} | sort -u | wc -l)" = 2 ] || wrong "the nodes have different secrets"
	# The later plays do not set this variable, and must not bring the certificate back.
	played --extra-vars cmonha_ui_certificate=
	page_of_leader
	for node in "${NODES[@]}"; do
		recap "$node" | grep -q 'failed=0' || wrong "$node: $(recap "$node")"
		node_exec "$node" apt-cache policy cmonha-ui | grep -q "$WEB_URL/good/apt" || wrong "$node: not from the signed repository"
	done
	[ "$(for node in "${NODES[@]}"; do node_exec "$node" md5sum /etc/cmonha-ui/cluster.conf; done | sort -u | wc -l)" = 1 ] ||
		wrong "the nodes have different files"
}

# Another interval of the checks and a second forward, node by node, while a client asks all the time.
change_rolls() {
	local node history
	page_of_leader
	follow
	played --extra-vars '{"cmonha_ui_forward": "81:80, 82:80", "cmonha_ui_settings": {"check": {"interval": "300ms"}}}'
	follow_end
	for node in "${NODES[@]}"; do
		recap "$node" | grep -q 'changed=2 .*failed=0' || wrong "$node: $(recap "$node")"
		node_exec "$node" ss -Htln 'sport = :82' | grep -q . || wrong "$node does not listen on port 82"
	done
	printf '      interrupted %s times, %s ms at most\n' "$(outages)" "$(longest_outage)"
	! grep -q 'role=follower' "$LAB_RUN/history" || wrong "a follower was shown"
	[ "$(outages)" -le 1 ] || wrong "more than one failover"
	[ "$(longest_outage)" -le 1500 ] || wrong "a failover took too long"
	wait_until 5 one_holder || wrong "the VIP is on: $(vip_holders | xargs)"
}

# From a vault: a password that works on every node, is nowhere to be read, and is left alone by the next run.
same_passwords() {
	local node password='pa ss"w#rd'
	printf '{"cmonha_ui_passwords": {"admin": "%s", "stats": "view-it"}}' "${password//\"/\\\"}" >"$ANSIBLE/vault.json"
	played --extra-vars @vault.json --diff
	! grep -qF -e 'pa ss' -e view-it "$ANSIBLE/log" || wrong "the output shows a password"
	for node in "${NODES[@]}"; do
		[ "$(node_exec "$node" stat -c '%a %U' /etc/cmonha-ui/stats.passwords)" = '600 root' ] || wrong "$node: others may read the passwords"
		node_exec client curl -sf -u "admin:$password" "http://$(node_address "$node"):9600/" | grep -q "<h1" ||
			wrong "$node refuses the password"
	done
	played --extra-vars @vault.json
	for node in "${NODES[@]}"; do recap "$node" | grep -q 'changed=0 .*failed=0' || wrong "$node: $(recap "$node")"; done
}

# all_serve CERTIFICATE: a client that trusts it alone opens cc.example.com on every node.
all_serve() {
	local node
	for node in "${NODES[@]}"; do
		node_exec client curl -sS -m 5 -o /dev/null --cacert "$1" --resolve "cc.example.com:81:$(node_address "$node")" \
			https://cc.example.com:81/ || wrong "$node does not serve $1"
	done
	! grep -q 'PRIVATE KEY' "$ANSIBLE/log" || wrong "the output shows a key"
}

self_signed_certificate() {
	local node variables='{"cmonha_ui_certificate": "self-signed", "cmonha_ui_certificate_names": ["cc.example.com"],
		"cmonha_ui_shared_login": true}'
	played --diff -v --extra-vars "$variables"
	node_exec cc1 sed -n '/BEGIN CERT/,/END CERT/p' /etc/cmonha-ui/certificate.pem >"$ANSIBLE/made.crt"
	all_serve "$ANSIBLE/made.crt"
	node_exec cc3 grep -qx 'shared_login = yes' /etc/cmonha-ui/cluster.conf || wrong "the login is not shared"
	# A node that has lost it gets that of the others, and no new one.
	node_exec cc1 rm /etc/cmonha-ui/certificate.pem
	played --extra-vars "$variables"
	recap cc2 | grep -q 'changed=0 .*failed=0' || wrong "cc2: $(recap cc2)"
	node_exec cc1 sed -n '/BEGIN CERT/,/END CERT/p' /etc/cmonha-ui/certificate.pem | cmp - "$ANSIBLE/made.crt" || wrong "cc1 has another"
}

# The first expires soon, which must not stop the play. The second is a renewal, with the same cluster file.
given_certificate() {
	local days
	for days in 9 90; do
		quietly env -C "$ANSIBLE" "$LAB_DIR/issue-certificate" given "$days days"
		played --diff --extra-vars 'cmonha_ui_certificate=given.crt cmonha_ui_certificate_key=given.key'
		all_serve "$ANSIBLE/given.crt"
	done
}

# An authority's certificate replaces the self-signed one, but the way back needs the variable.
given_up_certificate() {
	local new=(env -C "$ANSIBLE" openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90)
	local given='cmonha_ui_certificate=given.crt cmonha_ui_certificate_key=given.key'
	quietly "${new[@]}" -subj /CN=root -keyout root.key -out root.crt
	quietly "${new[@]}" -subj /CN=issued -addext subjectAltName=DNS:cc.example.com -CA root.crt -CAkey root.key -keyout issued.key -out issued.crt
	played --extra-vars "${given//given/issued}"
	not_played 'is self-signed.*add --force' "$given"
	all_serve "$ANSIBLE/root.crt"
	played --extra-vars "$given cmonha_ui_force_certificate=yes"
	all_serve "$ANSIBLE/given.crt"
}

# Each by its own name, before any node is changed; what the role does not know is refused by the package's own program.
wrong_is_named() {
	local variable before
	before=$(for node in "${NODES[@]}"; do node_exec "$node" md5sum /etc/cmonha-ui/cluster.conf; done)
	not_played 'cmonha_ui_vip: the virtual IP' '{"cmonha_ui_vip": "the address"}'
	not_played 'cmonha_ui_forward: must be LISTEN:PORT' '{"cmonha_ui_forward": "81"}'
	not_played 'cmonha_ui_settings: may have the sections' '{"cmonha_ui_settings": {"clutser": {"virtual_router_id": 7}}}'
	not_played 'cmonha_ui_passwords: must have the users' '{"cmonha_ui_passwords": {"admin": "x"}}'
	not_played 'cmonha_ui_certificate_key: needs a file' '{"cmonha_ui_certificate_key": "given.key"}'
	not_played 'Could not find or access .absent.crt' cmonha_ui_certificate=absent.crt
	not_played 'cmonha_ui_certificate: the file has no certificate' cmonha_ui_certificate=inventory.ini
	not_played 'cmonha_ui_hosts: the inventory does not have cc4' cmonha_ui_hosts=cc1,cc2,cc3,cc4
	not_played 'cmonha_ui_hosts: .* does not have cc1' '{"cmonha_ui_hosts": ["cc2", "cc3"]}'
	not_played 'virtual_router: unknown setting' '{"cmonha_ui_settings": {"cluster": {"virtual_router": 7}}}'
	for variable in cmonha_ui_key cmonha_ui_repository; do
		sed -i.kept "/^$variable=/d" "$ANSIBLE/inventory.ini"
		not_played "$variable: the .* is required" ''
		mv "$ANSIBLE/inventory.ini.kept" "$ANSIBLE/inventory.ini"
	done
	[ "$(for node in "${NODES[@]}"; do node_exec "$node" md5sum /etc/cmonha-ui/cluster.conf; done)" = "$before" ] || wrong "a node was changed"
	page_of_leader
}

names_in_the_inventory() {
	local name
	sed -i.kept 's/^cc2 .*/cc2 ansible_host=cc2/; s/^\(cc[13]\) .*/\1/' "$ANSIBLE/inventory.ini"
	second_run_changes_nothing
	for name in unknown both itself; do
		sed -i "s/^cc3.*/cc3 ansible_host=$name/" "$ANSIBLE/inventory.ini"
		not_played "$name .*: set cmonha_ui_address of cc3" ''
	done
	mv "$ANSIBLE/inventory.ini.kept" "$ANSIBLE/inventory.ini"
}

no_hidden_reason() {
	node_exec cc1 sh -c 'mkdir -p /etc/cmonha-ui/templates && echo "{{misspelt}}" >/etc/cmonha-ui/templates/haproxy.cfg'
	not_played 'haproxy.cfg:1: .*misspelt' ''
	node_exec cc1 rm /etc/cmonha-ui/templates/haproxy.cfg
}

t_run "a signed repository is served" signed_repository
t_run "three machines with ssh" nodes_have_ssh
t_run "ansible: a dry run works on new machines" dry_run
t_run "ansible: installs from the signed repository, the leader is at the VIP" first_run
t_run "ansible: the second run changes nothing" second_run_changes_nothing
t_run "ansible: names in the inventory make the same file; one without a clear address is refused" names_in_the_inventory
t_run "ansible: a task that hides its output shows why it failed" no_hidden_reason
t_run "ansible: a changed cluster file rolls node by node, under load" change_rolls
t_run "ansible: passwords from a vault are the same on every node, and shown nowhere" same_passwords
t_run "ansible: wrong variables are refused, each by its own name" wrong_is_named
t_run "ansible: one self-signed certificate is made for all nodes, and kept" self_signed_certificate
t_run "ansible: a given certificate and its key are distributed, and renewed" given_certificate
t_run "ansible: an authority's certificate is given up only with the variable" given_up_certificate
signed_end
