# shellcheck shell=sh
# Each remedy of the host checks that dictates a line of the cluster file is followed, and the next check accepts that line.
# two-cards.sh follows the advice to change the nodes' addresses.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

YAML=/usr/share/ccmgr/ccmgr.yaml

on_cc1() { exits 0 cc1 sh -ec "$1"; }
# write SECTION "KEY = VALUE"
write() { on_cc1 "sed -i '/^${2%% *} =/d; /^\[$1\]/a $2' $CONF"; }
# The version is written out, so that a keepalived which needs another one does not add its own complaint.
begin() { printf '[cluster]\nvip = %s\nvrrp_version = 3\n[ui]\n[check]\n' $VIP | cat - nodes | put cc1 $CONF; }
is_accepted() {
	exits 0 cc1 cmonha-ui check --live
	is "the next check no longer says: $1" is_without err "$1"
	lacks err 'in section [ui] on all nodes'
}
# advises COMPLAINT SECTION LINE…: the check dictates these lines, and is content with them.
advises() {
	complaint=$1 section=$2
	shift 2
	on cc1 cmonha-ui check --live
	grep -F "$complaint" err >advice
	for line; do
		says advice "$line"
		write "$section" "${line%\"}"
	done
	is_accepted "$complaint"
}
# web_ui_at PORT HTTP_PORT
web_ui_at() {
	on_cc1 "systemctl stop cmon-proxy; sed -i '/^port:/d; /^http_port:/d' $YAML; printf 'port: $1\nhttp_port: $2\n' >>$YAML; systemctl start cmon-proxy"
	eventually "the web UI listens on port $1" host exec cc1 curl -sfk -m 20 "https://127.0.0.1:$1/node.txt"
}

sed -n '/^\[node/,$p' good.conf >nodes
LAB_UI=ccmgr HOSTS_ELECTIONS=no host up cc1
give_certificate cc1
on_cc1 'systemctl start cmon; mkdir -p /etc/cmonha-ui/templates /etc/keepalived'

# Another web server serves plain HTTP.
for port in 80 8443; do
	host exec cc1 /usr/bin/python3 -m http.server -d /etc/keepalived $port >/dev/null 2>&1 &
	eventually "it listens on port $port" host exec cc1 curl -sf http://127.0.0.1:$port/
	begin
	if [ $port = 80 ]; then
		advises 'serves only plain HTTP' ui 'forward = 81:80"'
	else
		write ui 'forward = 81:8443'
		advises 'speaks HTTP without TLS' ui 'forward = 81:8443/http"'
	fi
	kill $!
done

web_ui_at 443 8080
begin
write ui 'forward = 81:443/http'
advises 'speaks TLS' ui 'forward = 81:443"'
web_ui_at 81 80
begin
advises 'to which no forward leads' ui 'forward = 82:81/https"'
web_ui_at 4443 80
for forward in 81:80 81:4443 81:443; do
	write ui "forward = 2222:22/tcp, $forward"
	advises 'of this node' ui 'forward = 2222:22/tcp, 81:4443/https"'
done
write ui 'forward = 81:22/tcp'
advises 'to which no forward leads' ui 'forward = 82:4443/https, 81:22/tcp"'

# The web UI has all features with the advised line, and status claims none before.
begin
for line in 'forward = 81:4443/tcp' "certificate = $CERTIFICATE" 'shared_login = yes' 'follow = yes'; do write ui "$line"; done
write check 'quorum = no'
on_cc1 'cmonha-ui apply'
says err 'no effect'
on cc1 cmonha-ui status
says out 'are made on one node'
advises 'no effect' ui 'forward = 81:4443/https"'
on_cc1 'cmonha-ui apply; systemctl start cmonha-ui-login.socket'
logs_in() {
	host exec client curl -si --cacert "$PWD/ui.pem" -d '{"username": "dba", "password": "secret"}' "https://$VIP:81/proxy/auth/login" | grep -a 'sid=~cc1:'
}
eventually "a user gets the cluster's certificate and a shared login" logs_in
on_cc1 'cmonha-ui remove; systemctl stop cmon-proxy'

begin
on_cc1 'ip link add eth2 up type veth; ip link property add dev eth1 altname enp1s0'
write cluster 'interface = eth2'
advises 'is in the network of interface eth1' cluster 'interface = eth1'
write cluster 'interface = enp1s0'
advises 'is another name' cluster 'interface = eth1'

write cluster "vip = $VIP/16"
exits 0 cc1 cmonha-ui check --live
says err 'leave it out'
write cluster "vip = $VIP"
is_accepted 'prefix length'

write 'node cc1' 'pin = sha256//AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA='
exits 78 cc1 cmonha-ui check --live
write 'node cc1' "pin = $(grep -o 'sha256//[^,]*' err)"
is_accepted 'different key'

begin
write check 'server = xinetd'
advises 'nothing serves the check' check 'server = auto'
on_cc1 'cp /bin/true /usr/sbin/xinetd'
for defaults in '' 'defaults\n{\ndisabled = cmonhachk\n}\nincludedir /etc/xinetd.d\n'; do
	on_cc1 "printf '$defaults' >/etc/xinetd.conf"
	write check 'server = xinetd'
	advises xinetd check 'server = systemd'
done
on_cc1 'rm /etc/xinetd.conf; mkdir /etc/xinetd.conf'
write check 'server = xinetd'
advises 'cannot read' check 'server = systemd'

printf 'vrrp_instance own {\nvirtual_router_id 51\n}\n' | put cc1 /etc/keepalived/keepalived.conf
on_cc1 'mkdir -p /etc/systemd/system/multi-user.target.wants; touch /etc/systemd/system/multi-user.target.wants/keepalived.service; cmonha-ui check --live'
says err 'set another virtual_router_id'
write cluster 'virtual_router_id = 52'
is_accepted 'router ID'

on_cc1 "sed -i '/^\[node cc3/,\$d' $CONF"
advises 'no majority' check 'quorum = no'

on_cc1 "sed -i s/10.0.0.102/10.0.2.102/ $CONF"
advises 'a router is between' 'node cc2' 'roles = controller"'
write 'node cc2' 'roles = controller, proxy'
advises 'a router is between' cluster 'vip = none"'
