# shellcheck shell=sh disable=SC2154 # the variables are those of tests/cli/one
# A site's track_interface holds keepalived in the state FAULT. The watcher tries a reload and a restart, and then only reports.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

attempts() { host exec cc1 cat /run/systemd/journal | sed -n 's/.*stays in the state FAULT: //p' | tee attempts; }
has_restarted() { attempts | grep -q '^try-restart'; }

HOSTS_ELECTIONS=no host up cc1
exits 0 cc1 systemctl start cmon
exits 0 cc1 sh -c 'ip link add eth2 type veth peer name eth3 && ip link set eth2 up && ip link set eth3 up'
host exec cc1 sed 's/^\tpromote_secondaries/&\n\ttrack_interface {\n\t\teth2\n\t}/' /usr/share/cmonha-ui/templates/keepalived.conf |
	put cc1 /etc/cmonha-ui/templates/keepalived.conf
configure cc1 cc1 cluster.advert_interval=50ms
exits 0 cc1 cmonha-ui apply
eventually "cc1 has the virtual IP" holds cc1

exits 0 cc1 ip link set eth2 down
eventually "the watcher restarts keepalived" has_restarted
since=$(reported_at cc1)
eventually "further attempts have had their time" has_reported_at cc1 $((since + 12))
printf '%s keepalived\n' try-reload-or-restart try-restart >wanted
attempts >/dev/null
same wanted attempts
is "the state is reported" reports cc1 'any(.problems[]; .text | contains("keepalived is in the state FAULT"))'

exits 0 cc1 ip link set eth2 up
eventually "cc1 has the virtual IP again" holds cc1
