# shellcheck shell=sh
# "apply --cluster" says "verified" only if a controller's data reaches users, and an election undoes nothing.
# shellcheck source=../functions.sh disable=SC2154 # the variables are those of tests/cli/one
. "$repository/tests/hosts/functions.sh"
# shellcheck source=../s9s.sh
. "$repository/tests/hosts/s9s.sh"

to_all() { exits "${1:-0}" cc1 env PATH="$here/own:/usr/bin" cmonha-ui apply --cluster; }

NODES='cc1 cc2 cc3'
LAB_UI=ccmgr HOSTS_ELECTIONS=no host up cc1 cc2 cc3
give_ssh cc1 cc2 cc3
start_controllers "$NODES"
initialize cc1 --vip $VIP --node cc1=10.0.0.101,cc2=10.0.0.102,cc3=10.0.0.103 --certificate self-signed

# New web UIs show their page while they wait for a leader.
habit ping=no-role follower-login=redirect
to_all 69
says out 'applied: 3 nodes'
lacks out verified
says err "cc1 says: The controller's reply contains no role."
says err 'the nodes keep the new configuration; run "cmonha-ui verify"'
exits 1 cc3 cmonha-ui verify
says out 'make "s9s controller --list" work for root'

install_s9s
for node in $NODES; do run_unit "$node"; done
to_all
says out 'verified: 3 nodes'
is "the role has come from s9s" reports cc1 '.role == "leader" and .source == "s9s"'

# This election takes as long as CMON's longest, counted from the last node's apply.
habit reset
exits 0 cc1 sh -c "sed -i '/^\[ui\]/a request_timeout = 11s' $CONF && systemctl stop cmon"
elect() {
	eventually "all nodes get the change" sh -c "[ \$(grep -c 'applied generation' out) = 3 ]"
	sleep 7.5
	lacks out verified
	eventually "cc2 is elected" host lead cc2
}
elect &
to_all
wait $!
says out 'verified: 3 nodes'
