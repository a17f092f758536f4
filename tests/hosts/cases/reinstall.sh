# shellcheck shell=sh disable=SC2154 # the variables are those of tests/cli/one
# The history, the passwords and the refused logins outlast a removal on all nodes, and a restore loses no file.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"
# shellcheck source=../setups.sh
. "$repository/tests/hosts/setups.sh"

NODES='cc1 cc2' STATE=/var/lib/cmonha-ui PASSWORDS=/etc/cmonha-ui/stats.passwords TASKS=conf/man/cmonha-ui-tasks.7.md

remembers_drain() { host exec "$1" cmonha-ui history | grep -q before-the-removal; }
admits() { host exec cc1 curl -fsk -o /dev/null -u "stats:$1" 'https://10.0.0.101:9600/;csv'; }

HOSTS_ELECTIONS=no host up cc1 cc2
give_ssh cc1 cc2
give_sudo
for node in $NODES; do exits 0 "$node" systemctl start cmon; done
eventually "cc1 becomes the leader" host lead cc1
configure cc1 "$NODES" ui.follow=no cluster.advert_interval=100ms cluster.lost_adverts=20
types 0 cc1 'cmonha-ui apply --cluster'
types 0 cc2 'cmonha-ui drain --force --reason before-the-removal && cmonha-ui undrain'
password=$(host exec cc1 sed -n 's/^stats //p' $PASSWORDS)
eventually "cc1 has served with another node" host exec cc1 test -e $STATE/events/served
echo 00000000000000aa | put cc2 $STATE/s9s-refusal-1

for node in $NODES; do
	exits 0 "$node" cmonha-ui remove
	says err 'is kept, with the passwords and the history, unless you purge the package'
done
exits 0 cc2 grep -x 00000000000000aa $STATE/s9s-refusal-1
exits 1 cc1 test -e $STATE/events/served
exits 0 cc2 rm -f $STATE/s9s-refusal-1

# A first apply that is undone deletes no more than a removal does.
: | put cc2 /run/systemd/fail.start.cmonha-ui-haproxy.service
types 69 cc1 'cmonha-ui apply --cluster'
says out 'cc1: restored'
types 0 cc1 'cmonha-ui apply --cluster'
for node in $NODES; do eventually "$node shows the earlier history" remembers_drain "$node"; done
is "the earlier password opens the page" admits "$password"

# The restore replaces an edit and removes a template, neither of which was ever applied.
example "$TASKS" 'Back up and restore' 1
types 0 cc1 "cd /run && sh $here/example"
types 0 cc1 "mkdir -p /etc/cmonha-ui/templates; echo later-work >/etc/cmonha-ui/templates/watch.conf; echo '# later-work' >>$CONF"
example "$TASKS" 'Back up and restore' 2
types 0 cc1 "cd /run && $(sed 's/ && sudo cmonha-ui verify//' example)"
exits 1 cc1 grep -r later-work /etc/cmonha-ui
types 0 cc1 'grep -rl later-work /run/before-restore.*'
lines out 2
types 0 cc1 'stat -c %a /run/before-restore.*'
says out 700
