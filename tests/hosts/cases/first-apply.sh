# shellcheck shell=sh
# The first apply on nodes that have the manual setup, a firewall, and a web UI on port 80 alone. The lab's cases `migration` and
# `web-ui-first-apply` have the real keepalived of that setup, and the real firewalls.
# shellcheck source=../functions.sh disable=SC2154 # the variables are those of tests/cli/one
. "$repository/tests/hosts/functions.sh"

# to_all STATUS [OPTION]
to_all() { exits "$1" cc1 env PATH="$here/own:/usr/bin" cmonha-ui apply --cluster ${2:+"$2"}; }
init() {
	initialize cc1 --node "${members:-cc1=10.0.0.101,cc2=10.0.0.102}" --certificate self-signed \
		--set cluster.advert_interval=50ms --set cluster.lost_adverts=20 "$@"
}

HOSTS_ELECTIONS=no host up cc1 cc2
give_ssh cc1 cc2
for node in cc1 cc2; do
	exits 0 $node systemctl start cmon
	eventually "the web UI of $node starts" host exec $node curl -sf -m 20 "http://10.0.0.10${node#cc}/"
done

init --vip "$VIP/24" --forward 81:443
lacks out 'port 80 alone'
exits 0 cc1 sed -i '/^forward/d' $CONF
to_all 78 --dry-run
says err 'write "forward = 81:80"'
init --vip "$VIP/24"
says out 'port 80 alone'
exits 0 cc1 grep -x 'forward = 81:80' $CONF

# A HAProxy that does not ask cmonhachk is not the manual setup.
printf 'listen ui\nbind *:81\nbind *:9600\n' | put cc2 /etc/haproxy/haproxy.cfg
exits 0 cc2 haproxy -D -n 10 -p /run/haproxy.pid -f /etc/haproxy/haproxy.cfg
to_all 78 --dry-run
says err 'port 81 is in use by haproxy'
put cc2 /etc/haproxy/haproxy.cfg <"$repository/tests/bench/recipe/haproxy.cfg"
sed "s|@VIP@|$VIP/24|" "$repository/tests/bench/recipe/keepalived.conf" | put cc2 /etc/keepalived/keepalived.conf
exits 0 cc2 cp /run/haproxy.pid /run/keepalived.pid
to_all 0 --dry-run
says err 'before the apply, run "systemctl disable --now haproxy keepalived; systemctl mask haproxy keepalived; systemctl stop xinetd"'
lacks err 'router ID'
to_all 78
says err 'the manual setup still runs'
says err 'no node was changed'
exits 0 cc2 sh -c 'xargs kill </run/haproxy.pid; rm /run/keepalived.pid'
eventually "the manual setup ends" not host exec cc2 sh -c 'ss -Htln | grep -E ":(81|9600) "'

# Only a dry run prints the rules.
printf '#!/bin/sh\necho Status: active\n' | put cc2 /usr/sbin/ufw
exits 0 cc2 chmod +x /usr/sbin/ufw
to_all 0 --dry-run
says err ' ufw prepend allow out to 10.0.0.101 port 9501,80,9201,9500,81'
to_all 0
lacks err 'ufw is active'
says out 'verified: 2 nodes'

# page RESPONSE CURL-OPTION…: checks the status and the location.
page() {
	response=$1
	shift
	exits 0 client curl -sk -m 20 -o /dev/null -w '%{http_code}%{redirect_url}' "$@" "http://$VIP:9600/still?period=week"
	is "port 9600 answers $response to $*" test "$(cat out)" = "$response"
}
page "302https://$VIP:9600/still?period=week" -H 'Accept: application/xml, Text/HTML;q=0.9'
for accepted in '*/*' 'text/*' 'text/html;q=0' text/htmlx; do page 401 -H "Accept: $accepted"; done
for option in -L -I -XPOST -ustats:wrong '-HX-Forwarded-Proto: https'; do page 401 -H 'Accept: text/html' "$option"; done
page 200 -H 'Accept: text/html' -u "stats:$(host exec cc1 sed -n 's/^stats //p' /etc/cmonha-ui/stats.passwords)"

# Only the holder reaches a mistyped address. Without controllers the command does not wait for it.
members=cc2=10.0.0.102,cc1=10.0.0.101
init --vip "$VIP/24" --vip 10.0.1.200/24
says out 'Kept the existing'
for node in cc1 cc2; do
	exits 0 $node systemctl stop cmon
	eventually "$node notices that its controller is gone" reports $node '.reason == "refused"'
done
to_all 0
says out ': vip, order of the nodes'
lacks out verified
says err 'gets no page through the virtual IP: https://10.0.1.200:81/ cannot be opened'
says err 'may be the firewall of cc2; "cmonha-ui apply --cluster --dry-run" prints the rules'
lacks err 'manual setup'
exits 0 cc2 grep -F 10.0.1.200 /var/lib/cmonha-ui/cluster.conf
