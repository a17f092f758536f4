# shellcheck shell=sh disable=SC2154 # the variables are those of tests/cli/one
# HAProxy exits, and no hook of its unit says so, as on a frozen or failed disk. The hosts run no hook after a crash.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

is_fit() { host exec "$1" grep -qx 0 /run/keepalived-cmonha-ui/fault; }

# crashes NODE SUCCESSOR
crashes() {
	label="HAProxy is killed on $1"
	eventually "$2 stands by" reports "$2" '.vrrp.state == "backup"'
	begin=$(date +%s%3N)
	kill -KILL "$(host exec "$1" cat /run/cmonha-ui/haproxy.pid)"
	eventually "$2 takes the virtual IP" holds "$2"
	is "$1 has stepped back within 5 s" test $(($(host exec "$1" date -r /run/keepalived-cmonha-ui/fault +%s%3N) - begin)) -lt 5000
	is "its watcher logs the reason" host exec "$1" grep -q 'may not hold the virtual IP: HAProxy has exited' /run/systemd/journal
	exits 0 "$1" systemctl start cmonha-ui-haproxy
	eventually "$1 stands by again" reports "$1" '.vrrp.state == "backup"'
}

HOSTS_ELECTIONS=no host up cc1 cc2
for node in cc1 cc2; do
	exits 0 $node systemctl start cmon
	configure $node "cc1 cc2" ui.follow=no cluster.advert_interval=100ms cluster.lost_adverts=20
	exits 0 $node cmonha-ui apply
	eventually "cc1 has the virtual IP" holds cc1
done
crashes cc1 cc2

# The administrator's haproxy.cfg names another socket. The file of the former one stays, and refuses connections.
sed '/^\tdescription cmonha-ui/d; s|stats socket /run/cmonha-ui/haproxy.sock|stats socket /run/cmonha-ui/admin.sock|' \
	"$repository/build/templates/haproxy.cfg" | put cc2 /etc/cmonha-ui/templates/haproxy.cfg
exits 0 cc2 cmonha-ui apply
eventually "the former worker ends" has_one_worker cc2
label="HAProxy has another socket"
is_not "the watcher's socket refuses connections" ask_haproxy cc2 'show info'
eventually "the watcher runs for 6 s more" has_reported_at cc2 $(($(reported_at cc2) + 6))
is "cc2 may still hold the virtual IP" is_fit cc2
is "cc2 keeps the virtual IP" holds cc2
is "users are served" host exec client curl -fsk -m 20 "https://$VIP:81/"
crashes cc2 cc1
