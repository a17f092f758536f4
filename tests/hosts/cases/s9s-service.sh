# shellcheck shell=sh
# With the role from s9s users are served whatever root's settings say, and while other nodes or units are down.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"
# shellcheck source=../s9s.sh
. "$repository/tests/hosts/s9s.sh"

openssl genrsa -out own.key 2048 2>/dev/null
NODES='cc1 cc2 cc3'
LAB_UI=ccmgr host up cc1 cc2 cc3
for node in $NODES; do
	openssl rsa -in own.key -pubout 2>/dev/null | put "$node" /etc/own.pub
	host exec "$node" sed -i '/^ExecStart/s|$| --user-key own=/etc/own.pub|' /etc/systemd/system/cmon.service
done
start_controllers "$NODES"
for node in $NODES; do
	configure "$node" "$NODES" ui.forward=81:443
	exits 0 "$node" cmonha-ui apply
done

install_s9s
for node in $NODES; do host exec "$node" mv /etc/s9s.conf /etc/s9s.away; done
habit ping=no-role follower-login=redirect-logins pool-id=shared
for node in $NODES; do run_unit "$node"; done
label="with a shared pool_id, and s9s without a login"
eventually "a pool is assumed" all_report '.controller.mode == "pool" and .shown'
exits 1 cc1 cmonha-ui status
says out "the controllers are only assumed to be a pool, since s9s reports no role (s9s has no user and password"
says out "for a pool set source = rpc"

label="with root's settings for a person, and a wrong password on cc3"
for node in $NODES; do
	printf '[global]\ncolor = always\ncontroller = "https://127.0.0.1:10001"\n' | put "$node" /var/lib/.s9s/s9s.conf
	[ "$node" != cc3 ] || host exec cc3 sed -i s/s9s-secret/mistyped/ /etc/s9s.away
	host exec "$node" mv /etc/s9s.away /etc/s9s.conf
done
eventually "cc1 leads" reports cc1 '.role == "leader" and .source == "s9s"'
eventually "the warning ends" all_report '.controller.mode != "pool" and all(.problems[]; .kind != "mode-assumed")'
eventually "cc3 is refused" reports cc3 '.s9s.refusals == 1'

# No ping tells the leader of its rival.
label="with a second controller that claims to lead"
sim cc2 fault claim-leader >/dev/null
for node in cc1 cc2; do eventually "$node is no longer believed" reports "$node" '.reason == "two-leaders"'; done
sim cc2 fault none >/dev/null
eventually "cc1 is believed again" reports cc1 '.role == "leader"'

host power-off cc2 >/dev/null
NODES='cc1 cc3'
label="with one node refused and one silent"
asks_again cc1
asks_again cc1
eventually "cc1 leads" leads cc1
set_password cc3 s9s-secret

# Without root the hosts have no second user.
if host exec cc3 id cmonha-ui >/dev/null 2>&1; then
	printf '[global]\ncmon_user = own\n' | put cc3 /var/lib/cmonha-ui/.s9s/s9s.conf
	put cc3 /var/lib/cmonha-ui/.s9s/own.key <own.key
	host exec cc3 sh -c 'cd /var/lib/cmonha-ui && chown -R cmonha-ui .s9s && chmod -R go= .s9s'
	set_password cc3 mistyped
	on cc3 cmonha-ui verify
	says out "s9s agrees that cc1 leads"
	lacks out "no key in s9s_home"
else
	skip "s9s_home: needs root"
fi

is "the unit outlives the target" not host exec cc3 grep -q '^PartOf=.*cmonha-ui' /usr/lib/systemd/system/cmonha-ui-s9s.service
exits 0 cc3 systemctl stop cmonha-ui-s9s.service cmonha-ui-keepalived.service
exits 0 cc3 sh -c 'kill -STOP "$(systemctl show --property=MainPID cmonha-ui-watch.service)" && : >/run/systemd/events'
exits 0 cc3 systemctl stop cmonha-ui-watch.service
run_unit cc3
configure cc3 'cc1 cc2 cc3' ui.forward=81:443 ui.client_connections=777
exits 0 cc3 cmonha-ui apply --no-start
label="without a watcher, and after a change of the cluster file"
eventually "the leadership moves" host lead cc3
eventually "cc3 leads" leads cc3
asks_again cc3
