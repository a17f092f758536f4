# shellcheck shell=sh disable=SC2154 # the variables are those of tests/cli/one
# CMON 2.6 with API clients, without follow, as a pool and as a single controller. cmon-upgrade.sh has the usual site.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"
# shellcheck source=../setups.sh
. "$repository/tests/hosts/setups.sh"

NODES='cc1 cc2 cc3'

api_client_reaches() { host exec client curl -sk -m 20 -d '{"operation":"ping"}' "https://$VIP:9501/v2/controller" | grep "$1"; }
# becomes RELEASE: all controllers restart with it.
becomes() { for node in $NODES; do restart_as "$node" "$1"; done; }
# changes SCRIPT: edits the cluster file with sed, and applies it.
changes() { types 0 cc1 "sed -i '$1' $CONF && cmonha-ui apply --cluster"; }

LAB_UI=ccmgr HOSTS_ELECTIONS=no host up cc1 cc2 cc3
give_ssh cc1 cc2 cc3
give_nft cc1 cc2 cc3
USERS_PORT=443
start_controllers "$NODES"
exits 0 cc1 cmonha-ui init --vip $VIP --certificate self-signed --node cc1=10.0.0.101,cc2=10.0.0.102,cc3=10.0.0.103 --set ui.rpc_address=yes
types 0 cc1 'cmonha-ui apply --cluster'
becomes 2.6
eventually "cc2 leads" host lead cc2
eventually "users are served" works $VIP
eventually "API clients reach the leader at the port that they know" api_client_reaches CmonControllerLeader

example conf/man/cmonha-ui-tasks.7.md 'API clients' user_name
mv example login.json
host exec cc1 openssl x509 -in /etc/cmonha-ui/certificate.pem >ca.pem
example conf/man/cmonha-ui-tasks.7.md 'API clients' curl
types 0 client '. ./example'
is "the manual's curl logs in and gets the clusters" jq -es 'map(.request_status) == ["Ok", "Ok"]' out
is "only its owner can read the session" test "$(stat -c %a cookies)" = 600

types 0 cc1 'cmonha-ui report --output report.tar && tar -xf report.tar --strip-components=1'
is "the report has the ping of the node's own controller" grep 'role follower' pings/own-*-9500-controller.txt
is "and that of the leader" grep 'role leader' pings/cc2-*-9500-controller.txt

exits 0 cc1 sed -i '/^\[node cc1/a pin = sha256//XrCAf+WdZU8TwdiMs6EZV4K64F22W+5MppekGzKqEu4=' $CONF
exits 78 cc1 cmonha-ui apply
says err "this node's controller has a different key"
exits 0 cc1 sed -i '/^pin = /d' $CONF

label="follow = no"
changes 's/^follow = yes/follow = no/; /^shared_login/d'
for node in $NODES; do is "the web UI of $node gets the new port" has_url "$node" 127.0.0.1:9500; done
eventually "users are served by the leader's web UI" works_at cc2
changes 's/^follow = no/follow = yes/'

label="a pool"
for node in $NODES; do
	echo 'EXTRA_OPTS="--pool"' | put "$node" /etc/default/cmon
	exits 0 "$node" sed -i '/^ExecStart/s/$/ --no-ha/' $CMON_UNIT
done
for release in 2.4 2.6; do
	becomes $release
	eventually "the cluster has no problem with $release" is_well cc1
	eventually "users are served with $release" works $VIP
done

label="a single controller"
for node in $NODES; do exits 0 "$node" rm /etc/default/cmon; done
for node in cc2 cc3; do exits 0 "$node" cmonha-ui remove; done
changes '/^\[node cc2/,$d'
for release in 2.4 2.6; do
	restart_as cc1 $release
	eventually "the node has no problem with $release" is_well cc1
	eventually "users are served with $release" works $VIP
done
