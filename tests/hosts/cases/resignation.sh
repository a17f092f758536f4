# shellcheck shell=sh
# When keepalived is killed, its unit resigns in its place, and the real keepalived of the other node must accept that.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

HOSTS_ELECTIONS=no host up cc1 cc2
for node in cc1 cc2; do
	host exec $node systemctl start cmon
	host exec $node ip address add "fd00::10${node#cc}/64" dev eth1 nodad
done
record_addresses cc1

# applies NODE INTERVAL [LOST]: applies the cluster of $VIP, with that time between two advertisements.
applies() {
	initialize "$1" --vip "$VIP/$length" --node "cc1=${network}101,cc2=${network}102" --forward 81:80 \
		--set ui.follow=no --set "cluster.advert_interval=$2" --set "cluster.lost_adverts=${3:-20}" ${version:+--set "cluster.vrrp_version=$version"}
	exits 0 "$1" cmonha-ui apply
}

# prepare NETWORK LENGTH [VRRP-VERSION]
prepare() {
	network=$1 length=$2 VIP=${1}200 version=${3:-}
	if [ "$version" = 2 ]; then applies cc1 1s 2; else applies cc1 50ms; fi
	eventually "cc1 gets the virtual IP" holds cc1
	# Without a resignation cc2 would now wait for 42 s.
	applies cc1 2s
	applies cc2 2s
	eventually "cc2 is ready" reports cc2 '.vrrp.state == "backup"'
	is "cc1 still has the virtual IP" holds cc1
}

# The hook ends when cc2 has the address, or when that has lingered for its 3 s.
has_waited() { [ $(($(date +%s%3N) - begin)) -ge 2900 ] || holds cc2; }

hands_over() {
	prepare "$@"
	label="the VRRP process is killed${version:+, in version $version}"
	kill -KILL "$(host exec cc1 cat /run/keepalived-cmonha-ui/vrrp.pid)"
	eventually "keepalived stops" not host exec cc1 systemctl is-active cmonha-ui-keepalived
	begin=$(date +%s%3N)
	exits 0 cc1 sh -c 'cmonha-ui hook keepalived-stopped && ip -o address show && cmonha-ui hook resigned'
	is "the hook has waited for cc2" has_waited
	eventually "the virtual IP lingers on lo" grep -Eq "^1: lo .* $VIP/.* valid_lft 3sec preferred_lft 0sec" addresses
	is_not "the virtual IP leaves its interface" grep -q "eth1 .* $VIP/" out
	is "the node keeps its own address" grep -q "eth1 .* ${network}101/" out
	eventually "cc2 takes the virtual IP" holds cc2
	is "cc2 has not waited for lost advertisements" test $(($(date +%s%3N) - begin)) -lt 35000
	is_not "the virtual IP leaves lo" holds cc1 lo
	for node in cc1 cc2; do exits 0 $node cmonha-ui remove; done
}
hands_over 10.0.0. 24
hands_over 10.0.0. 24 2
hands_over fd00:: 64

# On these hosts nothing kills the VRRP process after its parent, so it always wins the race against the unit.
prepare 10.0.0. 24
label="the main process alone is killed"
kill -KILL "$(host exec cc1 cat /run/keepalived-cmonha-ui/keepalived.pid)"
eventually "the VRRP process resigns" not holds cc1
exits 0 cc1 sh -c 'cmonha-ui hook keepalived-stopped && cmonha-ui hook resigned'
eventually "cc2 takes the virtual IP" holds cc2
is_not "the virtual IP leaves lo" holds cc1 lo
