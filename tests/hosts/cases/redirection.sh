# shellcheck shell=sh disable=SC2154 # the variables are those of tests/cli/one
# Ports 443, 80 and 9501 of the virtual IP lead to HAProxy: without NAT on root's hosts, and by tproxy on those of another user, which
# are in a user namespace as unprivileged containers are. tests/parts runs this file in both ways. Port 81 sends users to port 443.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

nft list ruleset >out 2>err || { skip "the redirection: nft does not work here" && return; }

NODES='cc1 cc2' VIP6=fd00:c::200

# The web UIs have port 8443, which leaves ports 443 and 80 to another program below.
LAB_UI=ccmgr HOSTS_ELECTIONS=no host up cc1 cc2
give_nft cc1 cc2
give_certificate cc1 cc2
exits 0 client ip address add fd00:c::50/64 dev eth1 nodad
for node in $NODES; do
	exits 0 "$node" ip address add "fd00:c::10${node#cc}/64" dev eth1 nodad
	exits 0 "$node" sed -i 's/^port: 443/port: 8443\nport_http: 8080/' /usr/share/ccmgr/ccmgr.yaml
	exits 0 "$node" systemctl start cmon cmon-proxy
	eventually "the web UI of $node starts" host exec "$node" curl -sk -m 20 https://127.0.0.1:8443/node.txt
done
for node in $NODES; do
	initialize "$node" --vip "$VIP" --vip "$VIP6" --node cc1=10.0.0.101,cc2=10.0.0.102 --forward 81:8443 \
		--certificate "$CERTIFICATE" --set ui.rpc_address=yes
	exits 0 "$node" cmonha-ui apply
	says out "the UI is at https://$VIP/"
	eventually "cc1 has the virtual IP" holds cc1
done

# reaches_haproxy HOST: only HAProxy has this certificate.
reaches_haproxy() {
	host exec "$1" curl -fsS -m 5 --cacert "$here/ui.pem" "https://$VIP/node.txt" &&
		host exec "$1" curl -fsSgk -m 5 "https://[$VIP6]/node.txt" &&
		host exec "$1" curl -sS -m 5 -I "http://$VIP/" | grep -i "^location: https://$VIP/" &&
		host exec "$1" curl -fsSk -m 5 "https://$VIP:9501/echo"
}
all_reach_haproxy() { for from in client cc1 cc2; do eventually "$from reaches HAProxy at all three ports" reaches_haproxy $from; done; }
is_verified() { host exec "$1" cmonha-ui verify; }
has_no_problem() { reports "$1" '.problems == []'; }
tracked() { host exec cc1 sh -c 'cat /proc/sys/net/netfilter/nf_conntrack_count || echo 0'; }

all_reach_haproxy
for node in $NODES; do eventually "verify passes on $node" is_verified "$node"; done
exits 0 cc1 sh -c 'nft list table inet cmonha_ui && cmonha-ui status'
if uses_nat; then
	label="in a user namespace"
	says out 'tproxy ip to :10002'
else
	label="outside a user namespace"
	lacks out 'type nat'
	is "no connection is tracked" test "$(tracked)" -eq 0
fi

label="port 81"
# answer HOST URL [OPTION…]: prints the status, and where it redirects to.
answer() { from=$1 && shift && host exec "$from" curl -sgk -m 20 -o "$here/out" -w '%{http_code} %{redirect_url}' "$@"; }
# is_sent TARGET URL [OPTION…]
is_sent() { target=$1 && shift && [ "$(answer client "$@")" = "307 $target" ]; }
# is_served HOST ADDRESS
is_served() { [ "$(answer "$1" "https://$2:81/node.txt")" = '200 ' ]; }
for scheme in https http; do
	for place in "$VIP" "[$VIP6]"; do
		is "a bookmark of $scheme://$place keeps its path and query" is_sent "https://$place/a/b?c=:81" "$scheme://$place:81/a/b?c=:81"
	done
	is "it keeps its host name with $scheme" is_sent https://cc.example.com/ "$scheme://$VIP:81/" -H 'Host: cc.example.com:81'
	for place in 10.0.0.102 '[fd00:c::101]'; do
		is "$scheme://$place leads to the virtual IP" is_sent "https://$VIP/a?b" "$scheme://$place:81/a?b"
	done
	for request in "$VIP localhost:8081" "$VIP cc.example.com" "$VIP $VIP:181" "10.0.0.102 localhost:8081"; do
		is "$scheme to ${request% *} for ${request#* } is refused" test "$(answer client "$scheme://${request% *}:81/" -H "Host: ${request#* }")" = '403 '
		says out "'redirect_81 = no'"
	done
done
is "a write request is redirected too" is_sent "https://$VIP/single/v2/jobs" "https://$VIP:81/single/v2/jobs" --http2 -A Mozilla/5.0 -d '{}'
is "so is a request without a host" is_sent "https://$VIP/" "https://$VIP:81/" --http1.0 --no-alpn -H Host:
is "a user cannot pass for a node" is_sent "https://$VIP/" "https://$VIP:81/" -H 'X-Forwarded-For: 10.0.0.101' -H 'X-Cmonha-Witness: 1'
for node in $NODES; do is "$node is served" is_served "$node" "$VIP"; done
password=$(host exec cc1 sed -n 's/^stats  *//p' /etc/cmonha-ui/stats.passwords)
exits 0 cc1 sh -c "cmonha-ui status && cmonha-ui status --cluster && cmonha-ui verify && curl -sk -u stats:$password https://10.0.0.101:9600/"
says out "<a href=\"https://$VIP/\">ClusterControl</a>"
lacks out ':81/'
lacks out 'port 81 serves users'

label="another program's NAT takes ports 443 and 80 of all addresses"
for node in $NODES; do
	for hook in prerouting output; do
		exits 0 "$node" nft "add table inet other; add chain inet other $hook { type nat hook $hook priority -110; }
			add rule inet other $hook fib daddr type local tcp dport { 80, 443 } dnat to :9"
	done
done
is_not "that rule diverts a node's own address" host exec cc1 curl -sk -m 5 https://10.0.0.101/
all_reach_haproxy
for node in $NODES; do is "verify passes on $node" is_verified "$node"; done

# The probes go to port 10002 of a standby, whose firewall sees the web UI's port instead, except in a container.
if uses_nat; then port=10002; else port=8443; fi
exits 0 cc2 nft "add table inet site; add chain inet site in { type filter hook input priority 0; }
	add rule inet site in iif eth1 tcp dport $port drop"
label="the standby's firewall closes port $port"
eventually "the holder's probes find that" reports cc2 'any(.problems[]; .kind == "impaired")'
is "the holder has no other problem than that port" reports cc1 'all(.problems[]; .text | contains("port 8443 of cc2"))'
exits 0 cc2 nft delete table inet site

# The stand-in for systemd has no socket for the changes of the rules, so the test starts the service.
after_change() { exits 0 cc1 sh -c ": >/run/systemd/journal && nft '$1' && systemctl start cmonha-ui-flushed && cat /run/systemd/journal"; }
after_change 'delete table inet other'
silent out
after_change 'flush ruleset'
lines out 1
says out 'the nftables table inet cmonha_ui was missing'
all_reach_haproxy
label="the rules are flushed again during the service's first pause"
put cc1 /usr/sbin/sleep <<-'END'
	#!/bin/sh
	if nft list table inet cmonha_ui >/dev/null; then echo "a pause with the table"; else echo "a pause without it"; fi
	! mkdir /run/flushed-again || nft flush ruleset
END
exits 0 cc1 chmod 755 /usr/sbin/sleep
after_change 'flush ruleset'
is "the table is loaded twice" test "$(grep -c 'was missing' out)" = 2
says out 'a pause with the table'
is "no pause comes before a repair" test "$(grep '^a pause' out | sort -u | wc -l)" = 1
exits 0 cc1 rm /usr/sbin/sleep

# Opening port 81 would cure nothing here, and would let blocked hosts in.
label="only port 80 is broken"
exits 0 cc2 nft 'add table inet t; add chain inet t o { type filter hook output priority -200; }; add rule inet t o tcp dport 80 reject'
eventually "the remedy does not name the setting" reports cc2 \
	'any(.problems[]; (.text | startswith("port 80 of the virtual IP is broken")) and (.remedy | contains("redirect_81") | not))'
exits 0 cc2 nft delete table inet t

label="the kernel refuses the table"
refuse_in_nft cc2 maxseg
exits 0 cc2 sh -c 'systemctl stop cmonha-ui-address && cmonha-ui apply --force'
says err 'the nftables table is not loaded'
says err '"redirect_81 = no"'
eventually "port 81 stays a redirect" is_sent "https://$VIP/" https://10.0.0.102:81/
eventually "the remedy names the setting" reports cc2 'any(.problems[]; .remedy // "" | contains("redirect_81 = no"))'
# set_in_ui LINE: cc2 applies the file with this further line. The other node keeps its file.
set_in_ui() { exits 0 cc2 sh -c "sed -i '/^\[ui\]/a $1' $CONF && cmonha-ui apply --force && sed -i '/^$1/d' $CONF"; }
set_in_ui 'redirect_81 = no'
says out "the UI is at https://$VIP:81/"
eventually "with the setting port 81 serves" is_served client 10.0.0.102
on cc2 cmonha-ui status --json
is "status lists only URLs with a port" jq -e '.urls | length > 0 and all(endswith(":81/"))' out
exits 0 cc2 sh -c 'mv /usr/sbin/nft.whole /usr/sbin/nft && cmonha-ui apply --force'
says out "the UI is at https://$VIP/"

label="a proxy in front"
set_in_ui 'trusted_proxies = 10.0.0.50'
eventually "it is served at port 81" is_served client 10.0.0.102
exits 0 cc2 cmonha-ui apply --force

label="nftables is uninstalled"
has_redirect() { host exec cc2 grep -q 'redirect .* code 307 if to_443' /etc/cmonha-ui/haproxy.cfg; }
exits 0 cc2 sh -c 'mv /usr/sbin/nft /usr/sbin/nft.whole && cmonha-ui apply --upgrade'
is "an automatic apply keeps the redirect" has_redirect
exits 0 cc2 cmonha-ui apply --force
eventually "after an administrator's apply port 81 serves" is_served client 10.0.0.102
exits 0 cc2 sh -c 'mv /usr/sbin/nft.whole /usr/sbin/nft && cmonha-ui apply --force'

label="the virtual IP moves"
eventually "cc2 is healthy again" has_no_problem cc2
exits 0 cc1 cmonha-ui drain --force
eventually "cc2 has the virtual IP" holds cc2
eventually "the client reaches HAProxy there" reaches_haproxy client
