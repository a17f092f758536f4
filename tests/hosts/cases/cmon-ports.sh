# shellcheck shell=sh disable=SC2154 # the variables are those of tests/cli/one
# CMON's two ports at unusual sites: with other programs there, with pins and firewalls, without checks, and back to 2.4.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"
# shellcheck source=../setups.sh
. "$repository/tests/hosts/setups.sh"
# shellcheck source=../s9s.sh
. "$repository/tests/hosts/s9s.sh"

NODES='cc1 cc2 cc3' YAML=/usr/share/ccmgr/ccmgr.yaml

# stranger HOST tls|silent: another program of root listens on port 9500, and appends what it gets to the file heard.
stranger() {
	host exec "$1" python3 -c '
import contextlib, os, socket, ssl, sys
tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
tls.load_cert_chain(sys.argv[1] + "/ui.pem")
with socket.create_server(("", 9500)) as port, open(sys.argv[1] + "/heard", "ab", 0) as heard:
    print(os.getpid(), flush=True)
    kept = []
    while sys.argv[2] == "silent":
        kept.append(port.accept())
    while True:
        with contextlib.suppress(OSError), tls.wrap_socket(port.accept()[0], server_side=True) as client:
            heard.write(client.recv(65536))
            client.sendall(b"HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}")' "$here" "$2" >stranger.pid &
	eventually "another program listens" test -s stranger.pid
}
end_stranger() {
	kill "$(cat stranger.pid)"
	wait $!
	rm stranger.pid
}
# drop HOST PORT: its firewall drops that port, and no other.
drop() { exits 0 "$1" "$here/nft" "add table inet site; flush table inet site; table inet site { chain input { type filter hook input priority 0; iif != lo tcp dport $2 drop; }; }"; }
has_port() { reports "$1" ".role != \"unknown\" and .controller.port == $2"; }
stop_check() { exits 0 "$1" systemctl stop cmonha-ui-watch cmonha-ui-check.socket cmonha-ui-check; }
start_check() { exits 0 "$1" systemctl start cmonha-ui-check.socket cmonha-ui-watch; }
ask_leader_port() { host exec "$1" curl -sk -m 20 -d '{"operation":"ping","password":"planted"}' https://127.0.0.1:10001/v2/controller; }
reaches_controller() { ask_leader_port "$1" | grep request_status; }
is_pinged_by_relay() { ! reaches_controller cc1 && grep ping heard; }
logins() { for node in $NODES; do sim "$node" status; done | jq -s 'map(.counters.logins) | add'; }

LAB_UI=ccmgr HOSTS_ELECTIONS=no host up cc1 cc2 cc3
give_ssh cc1 cc2 cc3
give_certificate
cp "$(command -v nft)" nft
for node in $NODES; do exits 0 "$node" sed -i '/^ExecStart/s/$/ --plain-port off --rpc-port 9701/' $CMON_UNIT; done
for node in $NODES; do exits 0 "$node" sed -i s/:9501/:9701/ $YAML; done
start_controllers "$NODES"

exits 0 cc1 cmonha-ui init --vip $VIP --certificate self-signed --node cc1=10.0.0.101,cc2=10.0.0.102,cc3=10.0.0.103
exits 0 cc1 cmonha-ui apply
is "a web UI keeps a controller that has an unexpected port" has_url cc1 127.0.0.1:9701
on cc1 cmonha-ui status
says out 'set rpc_port in [check]'
for node in $NODES; do exits 0 "$node" sed -i 's/ --rpc-port 9701//' $CMON_UNIT; done
for node in $NODES; do exits 0 "$node" systemctl restart cmon; done
eventually "cc1 leads" host lead cc1
types 0 cc1 'cmonha-ui apply --cluster'
for node in $NODES; do drop "$node" 9500; done

stranger cc1 silent
eventually "a silent program at port 9500 is no problem" is_well cc1
exits 0 cc1 systemctl stop cmon
eventually "a stopped controller is reported as such beside it" reports cc1 '.reason == "refused"'
is "it has never been taken for a slow one" reports cc1 'all(.transitions[]; .reason != "time-out")'
end_stranger

stranger cc1 tls
install_s9s
for node in $NODES; do stop_check "$node"; done
: >heard
eventually "the relay pings a program with TLS there" is_pinged_by_relay
for node in $NODES; do start_check "$node"; done
eventually "the check takes it for no controller" reports cc1 '.reason == "refused" and .s9s.needed == false'
exits 69 cc1 cmonha-ui pins
is_not "it gets no password" grep -q password heard
end_stranger

restart_as cc1 2.6
eventually "cc1 has moved" reports cc1 '.controller.port == 9500'
eventually "cc2 leads" host lead cc2
on cc2 cmonha-ui verify
says out 'TCP port 9500 of cc1 cannot be reached from cc2, cc3'
warns() { host exec cc3 cmonha-ui status --cluster --monitoring | grep "^CMONHA WARNING.*$1"; }
eventually "monitoring names the port that the leader cannot reach" warns 'TCP port 9500 of cc1 cannot be reached from the leader cc2'
for node in cc2 cc3; do restart_as "$node" 2.6; done
for node in $NODES; do drop "$node" 9501; done
eventually "cc1 leads" host lead cc1
eventually "users are served where only port 9500 is open" works $VIP

# without_checks: the leader's web UI reaches its controller, although no check has answered since its leader port started.
without_checks() {
	for node in $NODES; do stop_check "$node"; done
	exits 0 cc1 systemctl restart cmonha-ui-leader
	eventually "without checks a web UI reaches its own controller$1" reaches_controller cc1
	for node in $NODES; do start_check "$node"; done
}
without_checks ''
exits 0 cc1 cmonha-ui pins
cp out pins
for number in 1 2 3; do
	exits 0 cc1 sed -i "/^\[node cc$number/a $(grep '^pin' pins | sed -n "${number}p")" $CONF
done
types 0 cc1 'cmonha-ui apply --cluster'
eventually "cc3 leads" host lead cc3
eventually "users are served with pins" works $VIP
eventually "cc1 leads" host lead cc1
without_checks ', with pins'

habit ping=no-role follower-login=redirect
for node in $NODES; do exits 0 "$node" systemctl start cmonha-ui-s9s.service; done
eventually "cc1 leads by s9s" leads cc1
asks_again cc1
before=$(logins)
for _ in 1 2 3; do asks_again cc1; done
is "a quiet leader renews its list without a login" test "$(logins)" = "$before"
eventually "cc2 is elected by a vote" host lead cc2
eventually "that is noticed" leads cc2
habit reset

example conf/man/cmonha-ui-troubleshooting.7.md 'I need ClusterControl now, and suspect this package' 1
exits 0 cc1 sh -c "$(cat example)"
is "the emergency command writes the new port" has_url cc1 127.0.0.1:9500
await_web_ui cc1
exits 0 cc1 cmonha-ui apply

exits 0 cc3 cmonha-ui hook inspect
exits 0 cc3 systemctl stop cmon
stop_check cc3
exits 0 cc3 cmonha-ui remove
is "remove knows the port without the controller and the check" has_url cc3 127.0.0.1:9500

for node in $NODES; do drop "$node" 9500; done
for node in $NODES; do restart_as "$node" 2.4; done
eventually "cc1 leads" host lead cc1
eventually "cc1 returns to the old port" has_port cc1 9501
eventually "users are served on 2.4 again" works $VIP
exits 0 cc1 cmonha-ui remove
is "remove returns to the old port too" has_url cc1 127.0.0.1:9501

# The members of this pool call themselves followers.
exits 0 cc2 cmonha-ui remove
for node in $NODES; do
	echo 'EXTRA_OPTS="--pool --config-storage=vault"' | put "$node" /etc/sysconfig/cmon
	exits 0 "$node" sed -i '/^ExecStart/s/$/ --no-ha --habit no-ha-word=CmonControllerFollower/' $CMON_UNIT
	restart_as "$node" 2.5.1
done
types 0 cc1 'cmonha-ui apply --cluster'
eventually "a pool of an RPM system has no problem" is_well cc1
is "2.5.1 is used at the old port" reports cc1 '.controller.mode == "pool" and .controller.port == 9501'
