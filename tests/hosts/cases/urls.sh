# shellcheck shell=sh
# status and apply print the URLs with https, even for a web UI without TLS unless its forward has /tcp, and say where the page's passwords are.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

# A leader without a majority would be a problem, of which status speaks in place of the URLs.
HOSTS_ELECTIONS=no host up cc1 cc2
for node in cc1 cc2; do host exec $node systemctl start cmon; done
alone cc1
exits 0 cc1 cmonha-ui apply
eventually "cc1 gets the virtual IP" holds cc1
eventually "cc1 serves" reports cc1 '.vrrp.state == "master" and .role == "leader" and any(.haproxy.servers[]; .state == "up")'
exits 0 cc1 cmonha-ui status
says out "https://$VIP:81/"
lacks out http:
says out "https://10.0.0.101:9600/"
says out "the passwords are in /etc/cmonha-ui/stats.passwords"
exits 0 cc1 cmonha-ui status --json
is "status names no other URL" jq -e -n --arg url "https://$VIP:81/" 'input | .urls == [$url] and .service.url == $url' out

exits 0 cc1 sh -c "sed -i 's,^forward.*,&/tcp,' $CONF && cmonha-ui apply"
says out "the UI is at http://$VIP:81/"
