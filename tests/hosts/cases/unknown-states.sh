# shellcheck shell=sh disable=SC2034,SC2154 # the variables of tests/cli/one
# Faults that leave a standby's state unknown. Each becomes a warning after a minute, and its remedy ends the warning.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

OWN=/etc/cmonha-ui/templates
monitoring_says() { host exec cc1 cmonha-ui status --cluster --monitoring | tee out | grep -q "$1"; }
# warns HOST KIND PATTERN
warns() { eventually "$1 warns: $3" reports "$1" "any(.problems[]; .kind == \"$2\" and (.text | test(\"$3\")))"; }
# remedy HOST PATTERN: runs the last systemctl command that the remedy of that problem advises.
remedy() {
	advised=$(reported "$1" ".problems[] | select(.text | test(\"$2\")) | .remedy" | sed 's/.*run \\"\(systemctl [^\\]*\).*/\1/')
	exits 0 "$1" sh -c "$advised"
}

serve_on_three
eventually "all is well" monitoring_says '^CMONHA OK'
eventually "cc1 has the virtual IP" holds cc1

label="a helper is stopped"
exits 0 cc2 systemctl stop cmonha-ui-history cmonha-ui-pinned.socket
exits 0 cc2 rm -f /run/cmonha-ui/chroot/pinned.sock
warns cc2 helper 'cmonha-ui-history.service is not running'
warns cc2 helper 'cmonha-ui-pinned.socket is not running'
exits 1 cc2 cmonha-ui status
says out "cmonha-ui-history.service is not running"
remedy cc2 history
remedy cc2 pinned
eventually "all is well again" monitoring_says '^CMONHA OK'

# The faults begin together, so that the test waits for one minute only.
exits 0 cc1 sh -c 'cd /run && : >cmonha-ui/leader.pid && rm cmonha-ui/haproxy.pid'
exits 0 cc2 sh -c ': >/run/keepalived-cmonha-ui/keepalived.pid'
exits 0 cc2 sh -c 'sed -i "s/^queue() {/& return 1;/" /usr/bin/systemctl && touch /run/cmonha-ui/inspection-due'
sed '/vrrp_notify_fifo/d' "$repository/build/templates/keepalived.conf" | put cc3 $OWN/keepalived.conf
sed '/^\tdescription cmonha-ui/d; s|stats socket /run/cmonha-ui/haproxy.sock|stats socket /run/cmonha-ui/admin.sock|' \
	"$repository/build/templates/haproxy.cfg" | put cc3 $OWN/haproxy.cfg
exits 0 cc3 cmonha-ui apply
for node in cc1 cc2; do
	is "$node still knows that its services run" reports $node 'all(.units[]; .running) and all(.problems[]; .kind != "unit")'
done

label="after a minute"
warns cc1 unknown 'leader.pid does not contain its process ID'
warns cc1 unknown 'haproxy.pid does not contain its process ID'
warns cc2 unknown 'keepalived.pid does not contain its process ID'
warns cc2 unknown 'cmonha-ui-inspect.service does not finish'
warns cc3 unknown 'keepalived runs but reports no VRRP state'
warns cc3 unknown 'HAProxy runs but the watcher cannot query it'
is "monitoring warns" monitoring_says '^CMONHA WARNING.*no VRRP state'
exits 1 cc3 cmonha-ui status
says out "keepalived runs but reports no VRRP state"
exits 0 cc3 curl -s -m 20 http://127.0.0.1:9201/metrics
says out 'cmonha_problems{kind="unknown"} 2'
is "the virtual IP has not moved" holds cc1

label="the remedies"
remedy cc1 leader.pid
remedy cc1 haproxy.pid
remedy cc2 keepalived.pid
exits 0 cc2 sed -i 's/^queue() { return 1;/queue() {/' /usr/bin/systemctl
exits 0 cc3 sh -c "rm $OWN/keepalived.conf $OWN/haproxy.cfg && cmonha-ui apply"
exits 0 cc3 systemctl restart cmonha-ui-keepalived
eventually "all is well again" monitoring_says '^CMONHA OK'
