# shellcheck shell=sh
# Each node has a second interface on the segment, and a strict reverse-path filter. That interface is taken for a stranger with the
# virtual IP, until the setting that the messages name is made.
# shellcheck source=../functions.sh disable=SC2154 # the variables are those of tests/cli/one
. "$repository/tests/hosts/functions.sh"

SETTING='net.ipv4.conf.all.arp_ignore = 1'

has_stranger() { ! host exec cc2 cmonha-ui status >out && grep -q 'has the virtual IP' out; }
# A finding stays until the next inspection. The watcher requests one, but the stand-in for systemd does not run queued jobs.
is_cured() { host exec cc2 sh -c 'systemctl start cmonha-ui-inspect && cmonha-ui status --cluster' >out; }

NODES='cc1 cc2'
HOSTS_ELECTIONS=no host up cc1 cc2
give_ssh cc1 cc2
for node in $NODES; do
	ip link add "$node-second" master switch up type veth peer name eth0 netns "$(cat "$HOSTS/$node/pid")"
	exits 0 "$node" sh -ec "ip address add 192.168.9.11${node#cc}/24 dev eth0; ip link set eth0 up; sysctl -w net.ipv4.conf.all.rp_filter=1
		systemctl start cmon"
	configure "$node" "$NODES" check.quorum=no
done
exits 0 cc1 cmonha-ui apply
eventually "cc1 has the virtual IP" holds cc1
exits 0 cc2 cmonha-ui apply --force

eventually "status reports a stranger" has_stranger
is "the advice for a real stranger comes first" grep "choose another virtual IP.*second interface.*$SETTING" out
exits 1 cc2 cmonha-ui verify
says out "$SETTING"
# Either interface may answer first.
apply_complains() { host exec cc2 cmonha-ui apply 2>&1 | grep "second interface.*$SETTING"; }
eventually "apply names the setting" apply_complains

advised=$(grep -o -m 1 'net\.ipv4[a-z_.]* = [0-9]' out | head -n 1 | tr -d ' ')
for node in $NODES; do exits 0 "$node" sysctl -w "$advised"; done
eventually "the setting ends the problem" is_cured
lacks out 'second interface'
exits 0 cc2 env PATH="$here/own:$PATH" cmonha-ui apply --cluster --overwrite
lacks err 'second interface'
exits 0 cc2 cmonha-ui verify
