# shellcheck shell=sh disable=SC2154 # the variables are those of tests/cli/one
# What the watcher does with HAProxy's connections and tables, here with backends that the administrator has renamed.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

# Opens the connection of a browser, which the forward with /tcp passes on unread. It ends only when the other side closes it.
connect() {
	rm -f connected closed
	{
		host exec client /usr/bin/python3 -c '
import socket, ssl, sys
with ssl._create_unverified_context().wrap_socket(socket.create_connection((sys.argv[1], 81))) as connection:
    print("yes", flush=True)
    connection.recv(1)' "$VIP" >connected
		: >closed
	} 2>/dev/null &
	eventually "the connection is made" test -s connected
	eventually "the connection is reported" reports "$(host vip)" '[.haproxy.servers[].sessions] | add > 0'
}
reload() {
	exits 0 "$(host vip)" systemctl reload cmonha-ui-haproxy
	eventually "a former worker keeps the connection" reports "$(host vip)" '.haproxy.old_workers == 1'
}
serves() { reports "$1" '[.haproxy.servers[].state == "up"] | length > 0 and all'; }
# The nodes' measurements have entries too.
remembers_users() { ask_haproxy "$1" 'show table web_81_servers' | grep -q 'key=.*10[.]0[.]0[.]50 '; }

LAB_UI=ccmgr host up cc1 cc2 cc3
start_controllers "cc1 cc2 cc3"
for node in cc1 cc2 cc3; do
	sed 's/cmonha_ui_{{listen}}_/web_{{listen}}_/g' "$repository/build/templates/haproxy.cfg" | put "$node" /etc/cmonha-ui/templates/haproxy.cfg
	configure "$node" "cc1 cc2 cc3" ui.forward=81:443/tcp
done
for node in cc1 cc2 cc3; do exits 0 "$node" cmonha-ui apply; done
for node in cc1 cc2 cc3; do eventually "$node serves" serves "$node"; done
eventually "a node has the virtual IP" sh -c 'host vip | grep -q .'

# The table goes from worker to worker, and is emptied when the virtual IP leaves.
connect
reload
holder=$(host vip)
eventually "the next worker knows the user's node" remembers_users "$holder"

# The user is on cc1, which stops serving while its web UI lives on.
absent closed
exits 0 cc1 systemctl stop cmonha-ui-leader
eventually "the former worker lets the user leave a node that is down" test -e closed
exits 0 cc1 systemctl start cmonha-ui-leader
for node in cc1 cc2 cc3; do eventually "$node serves again" serves "$node"; done

is "the table still has the user" remembers_users "$holder"
exits 0 "$holder" cmonha-ui drain
eventually "$holder forgets the user's node" not remembers_users "$holder"
