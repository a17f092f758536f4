# shellcheck shell=sh disable=SC2154 # the variables are those of tests/cli/one
# The probes under "Monitor" in cmonha-ui-tasks(7), the blackbox exporter's and that of Nagios, with each kind of certificate and
# behind both load balancers of the manuals. The host "client" has the probes and the load balancer.
# The alert is tested in lab/cases/monitoring.sh.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"
# shellcheck source=../setups.sh
. "$repository/tests/hosts/setups.sh"

NODES='cc1 cc2 cc3' NAME=cc.example.com
for program in prometheus-blackbox-exporter /usr/lib/nagios/plugins/check_http nft; do
	command -v $program >/dev/null || { echo "$program is not installed" && exit 77; }
done

# probe_is VALUE URL
probe_is() {
	host exec client curl -fsG -m 20 http://127.0.0.1:9115/probe -d module=cmonha-ui --data-urlencode "target=$2" >probe &&
		grep -x "probe_success $1" probe
}
# nagios STATUS HOST
nagios() {
	example conf/man/cmonha-ui-tasks.7.md "Probe from the users' network" check_http
	exits "$1" client sh -c "$(sed "s/$VIP/$2/" example)"
}
passes() {
	eventually "the probe of $1 succeeds" probe_is 1 "https://$1/"
	nagios 0 "$1"
}
# follows_service HOST UNIT: both probes pass, fail while that unit is stopped on all nodes, and pass again.
follows_service() {
	passes "$1"
	for node in $NODES; do exits 0 "$node" systemctl stop "$2"; done
	eventually "the probe of $1 fails without $2" probe_is 0 "https://$1/"
	nagios 2 "$1"
	for node in $NODES; do exits 0 "$node" systemctl start "$2"; done
	eventually "a controller leads" host lead cc1
	# Each proxy notices that by its own checks, and a load balancer may send the two probes to different ones.
	for node in $NODES; do eventually "$node serves again" probe_is 1 "https://10.0.0.10${node#cc}:81/"; done
	passes "$1"
}
set_up() {
	initialize cc1 --node cc1=10.0.0.101,cc2=10.0.0.102,cc3=10.0.0.103 "$@"
	types 0 cc1 'cmonha-ui apply --cluster'
	eventually "the cluster has no problem" is_well cc1
}
# behind WORDS DOCUMENT: runs the load balancer of the example that has these words.
behind() {
	example "$2" '' "$1"
	sed "s/10[.]0[.][123][.]/10.0.0./; s|/etc/haproxy/[^ ]*|$here/site.pem|" example >balancer.cfg
	exits 0 client haproxy -D -p "$here/balancer.pid" -f "$here/balancer.cfg"
	follows_service 10.0.0.50 cmon-proxy
	kill "$(cat balancer.pid)"
	eventually "the probe fails without the load balancer" probe_is 0 https://10.0.0.50/
}

LAB_UI=ccmgr HOSTS_ELECTIONS=no host up cc1 cc2 cc3
give_ssh cc1 cc2 cc3
# Port 443 of the virtual IP needs nftables, which the hosts otherwise lack.
for node in $NODES; do
	put "$node" /usr/sbin/nft <"$(command -v nft)"
	exits 0 "$node" chmod 755 /usr/sbin/nft
done
start_controllers "$NODES"
host exec client prometheus-blackbox-exporter --config.file /usr/share/cmonha-ui/monitoring/blackbox.yml >exporter.log 2>&1 &

echo "# Without a certificate"
set_up --vip $VIP
follows_service $VIP cmon

echo "# With a self-signed certificate"
set_up --vip $VIP --certificate self-signed
follows_service $VIP cmon
is "the probe follows the redirect from port 80" probe_is 1 http://$VIP/

echo "# With the certificate of an authority, for a name that also has an IPv6 address to which the probe has no route"
"$repository/tests/lab/issue-certificate" site '90 days' $NAME 2>err
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=authority \
	-addext basicConstraints=critical,CA:true -keyout authority.key -out authority.crt 2>err
openssl x509 -in site.crt -preserve_dates -CA authority.crt -CAkey authority.key 2>err | cat - authority.crt site.key >site.pem
put cc1 $CERTIFICATE <site.pem
exits 0 cc1 chmod 600 $CERTIFICATE
echo 'multi on' | put client /etc/host.conf
printf '%s %s\n' 2001:db8::200 $NAME $VIP $NAME | host exec client tee -a /etc/hosts >/dev/null
set_up --vip $VIP --certificate $CERTIFICATE
passes $NAME

echo "# Behind a load balancer"
set_up --vip none --certificate $CERTIFICATE
behind 'balance source' conf/man/cmonha-ui.7.md
behind 'cookie proxy insert' conf/man/cmonha-ui-network.7.md
