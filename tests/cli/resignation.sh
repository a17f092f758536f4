# shellcheck shell=sh
# When keepalived is killed, its unit resigns in its place, and the real keepalived of the other node must accept that.
# Needs: hosts
# shellcheck source=../hosts/functions.sh
. "$repository/tests/hosts/functions.sh"

host up cc1 cc2
for node in cc1 cc2; do
	host exec $node systemctl start cmon
	host exec $node ip address add "fd00::10${node#cc}/64" dev eth1 nodad
done

# applies NODE INTERVAL: the cluster of $VIP, with that time between two advertisements.
applies() {
	exits 0 "$1" cmonha-ui init --force --vip "$VIP/$length" --node "cc1=${network}101,cc2=${network}102" --forward 81:80 \
		--set ui.follow=no --set "cluster.advert_interval=$2"
	exits 0 "$1" cmonha-ui apply
}

# prepare NETWORK LENGTH
prepare() {
	network=$1 length=$2 VIP=${1}200
	applies cc1 50ms
	eventually "cc1 does not get the virtual IP" holds cc1
	# Without a resignation cc2 would now wait for 14 s, and the hooks wait for 3 s at most.
	applies cc1 2s
	applies cc2 2s
	eventually "cc2 is not ready" reports cc2 '.vrrp.state == "backup"'
	is "the virtual IP has left cc1 too early" holds cc1
}

hands_over() {
	prepare "$@"
	label="the VRRP process is killed"
	kill -KILL "$(host exec cc1 cat /run/keepalived-cmonha-ui/vrrp.pid)"
	eventually "keepalived goes on" not host exec cc1 systemctl is-active cmonha-ui-keepalived
	exits 0 cc1 sh -c 'cmonha-ui hook keepalived-stopped && ip -o address show && cmonha-ui hook resigned'
	is "it does not linger" grep -Eq "^1: lo .* $VIP/.* valid_lft [123]sec preferred_lft 0sec" out
	is_not "it stays on its interface" grep -q "eth1 .* $VIP/" out
	is "the node's own address is gone" grep -q "eth1 .* ${network}101/" out
	is "cc2 has not taken it" holds cc2
	is_not "it stays on lo" holds cc1 lo
	for node in cc1 cc2; do exits 0 $node cmonha-ui remove; done
}
hands_over 10.0.0. 24
hands_over fd00:: 64

# On these hosts nothing kills the VRRP process after its parent, so it always wins the race against the unit.
prepare 10.0.0. 24
label="the main process alone is killed"
kill -KILL "$(host exec cc1 cat /run/keepalived-cmonha-ui/keepalived.pid)"
eventually "the VRRP process does not resign" not holds cc1
exits 0 cc1 sh -c 'cmonha-ui hook keepalived-stopped && cmonha-ui hook resigned'
exits 0 cc2 timeout 8 sh -c "until ip address show dev eth1 | grep -qF ' $VIP/'; do sleep 0.1; done"
is_not "it stays on lo" holds cc1 lo
