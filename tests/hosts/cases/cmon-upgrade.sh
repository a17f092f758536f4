# shellcheck shell=sh disable=SC2154 # the variables are those of tests/cli/one
# The controllers go from 2.4 to 2.6, which has another port, while a user works. cmon-ports.sh has the unusual sites.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"
# shellcheck source=../setups.sh
. "$repository/tests/hosts/setups.sh"

NODES='cc1 cc2 cc3'

LAB_UI=ccmgr HOSTS_ELECTIONS=no host up cc1 cc2 cc3
give_ssh cc1 cc2 cc3
start_controllers "$NODES"
exits 0 cc1 cmonha-ui init --vip $VIP --certificate self-signed --node cc1=10.0.0.101,cc2=10.0.0.102,cc3=10.0.0.103
types 0 cc1 'cmonha-ui apply --cluster'
eventually "a user works" works $VIP
keep_reading $VIP

# upgrade FOLLOWER: the new release also refuses an unknown session with another status.
upgrade() {
	exits 0 "$1" sed -i '/^ExecStart/s/$/ --habit refusal-status=403/' $CMON_UNIT
	restart_as "$1" 2.6
	eventually "the check of $1 finds the new port" reports "$1" '.role == "follower" and .controller.port == 9500'
}
reaches_both() { reports "$1" '.role == "leader" and .quorum.reachable == 3'; }

upgrade cc3
eventually "the old leader reaches a new follower" reaches_both cc1
upgrade cc2
eventually "cc2 is elected" host lead cc2
eventually "the new leader reaches an old follower" reaches_both cc2
eventually "the cluster has no problem with two releases" is_well cc1
upgrade cc1
eventually "the cluster has no problem on 2.6" is_well cc1
: >enough
wait $!
is "no read has failed, and the user has stayed logged in" test "$(sort -u results)" = true
exits 0 cc1 cmonha-ui pins

exits 0 cc3 systemctl stop cmon
exits 0 cc3 cmonha-ui remove
is "remove knows the port of a stopped controller" has_url cc3 127.0.0.1:9500
