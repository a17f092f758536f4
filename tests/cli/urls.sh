# shellcheck shell=sh
# status and apply print the URLs with the scheme that the web UI serves, and say where the page's passwords are.
# Needs: hosts
# shellcheck source=../hosts/functions.sh
. "$repository/tests/hosts/functions.sh"

# A leader without a majority would be a problem, of which status speaks in place of the URLs.
HOSTS_ELECTIONS=no host up cc1 cc2
for node in cc1 cc2; do host exec $node systemctl start cmon; done
alone cc1
exits 0 cc1 sed -i '/^forward/d' "$CONF"
exits 0 cc1 cmonha-ui apply
eventually "cc1 gets the virtual IP" holds cc1
eventually "cc1 serves" reports cc1 '.vrrp.state == "master" and .role == "leader" and any(.haproxy.servers[]; .state == "up")'
exits 0 cc1 cmonha-ui status
says out "http://$VIP:81/"
lacks out https:
says out "http://10.0.0.101:9600/"
says out "the passwords are in /etc/cmonha-ui/stats.passwords"

# The web UI also listens on the port for TLS, as that of ClusterControl 2 does.
on cc1 /usr/bin/python3 -c '
import socket, subprocess
with socket.create_server(("", 443)):
    subprocess.run(["cmonha-ui", "status", "--json"])'
says out "\"https://$VIP:81/\""
# The check's own document has the URL that was last measured, before that listener existed.
is "status names no other URL" jq -e -n --arg url "https://$VIP:81/" 'input | .urls == [$url] and .service.url == $url' out
