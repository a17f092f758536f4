# shellcheck shell=bash
# apt's questions, answered by conf/provisioning/preseed.cfg and then at a terminal.
# Needs: new nodes
# shellcheck source=routes.sh
. "$LAB_DIR/cases/routes.sh"

purge() { node_exec "$1" env DEBIAN_FRONTEND=noninteractive apt-get purge -y -q cmonha-ui >/dev/null 2>&1; }

answer() {
	purge "$1"
	node_exec "$1" apt-get update -qq
	"$LAB_DIR/typed" "$LAB" exec "$1" env DEBIAN_FRONTEND=teletype TERM=dumb apt-get install -y -q cmonha-ui >"$LAB_RUN/typed.$1" <<-END
		$LAB_VIP/24
		cc1=10.0.0.101, cc2=10.0.0.102, cc3=10.0.0.103
	END
}

answered() {
	on_all answer || wrong "$(tail "$LAB_RUN"/typed.*)"
	finish_as_printed cc3 "$LAB_RUN/typed.cc3"
}

preseed() {
	node_exec "$1" debconf-set-selections <"$LAB_DIR/../../conf/provisioning/preseed.cfg"
	"$LAB" install "$1"
}

# On cc3 another tool has made the package's user, but not its group, which the check needs.
preseeded() {
	local since=$SECONDS took
	node_exec cc3 useradd --system --gid nogroup --no-create-home cmonha-ui
	on_all preseed
	shows "$(settled_leader)"
	took=$((SECONDS - since))
	echo "      from apt install to the leader at the virtual IP, three nodes at once: $took s"
	[ "$took" -le 60 ] || wrong "more than 60 s"
	on_all serves
	on_all node_exec cmonha-ui check
	finish_as_printed cc1 "$(node_dir cc1)/install.log"
}

# On the new node itself, the step would replace the certificate that the users have accepted.
replaced() {
	local step='cmonha-ui certificate --enable && cmonha-ui apply --cluster' before
	before=$(node_exec cc1 md5sum /etc/cmonha-ui/{certificate.pem,stats.passwords})
	purge cc3
	preseed cc3
	node_exits 78 cc3 sh -c "$step"
	node_exits 0 cc2 sh -c "$step"
	[ "$(node_exec cc3 md5sum /etc/cmonha-ui/{certificate.pem,stats.passwords})" = "$before" ] || wrong "the cluster has other secrets"
}

t_run "three new machines are preseeded and serve within 60 s, and the printed step is run" preseeded
t_route preseed
t_run "a node that is replaced from the preseed gets the secrets of the cluster" replaced
t_run "the questions are answered on three nodes, and the printed step is run" answered
t_route debconf
