# shellcheck shell=sh
# From one controller to two and back, in the order of the manual; and a pool of two.
# shellcheck source=../functions.sh disable=SC2154 # the variables are those of tests/cli/one
. "$repository/tests/hosts/functions.sh"

everywhere() { exits 0 cc1 env PATH="$here/own:$PATH" cmonha-ui apply --cluster; }
page() { host exec client curl -sk -m 20 -o /dev/null -w '%{http_code}\n' "https://$VIP:81/"; }
is_served() { [ "$(page)" = 200 ]; }
listens() { host exec "$1" cmonhachk | grep -v '(refused)' | grep ' by '; }
# controller HOST OPTIONS: restarts its controller with these further options.
controller() { exits 0 "$1" sh -c "sed -i 's/ --no-ha//; /^ExecStart/s/\$/ $2/' /etc/systemd/system/cmon.service && systemctl restart cmon"; }

HOSTS_ELECTIONS=no host up cc1 cc2
give_ssh cc1 cc2
controller cc1 --no-ha
configure cc1 cc1 ui.follow=no
everywhere
eventually "a standalone controller serves" is_served
exits 69 cc1 cmonha-ui drain
says err --force

controller cc1 ''
slow_start cc2
controller cc2 ''
exits 2 cc2 cmonhachk
says out '(refused)'
end_start cc2
eventually "cmonhachk shows that it listens" listens cc2
eventually "the new controller runs without CMON HA" sim cc2 fault no-ha
eventually "it serves as the leader" reports cc1 '.role == "leader" and .haproxy.servers[0].state == "up"'
eventually "users get its page" is_served
until [ -e enough ]; do page && sleep 0.2; done >statuses &
configure cc1 'cc1 cc2' ui.follow=no
everywhere
says err 'no majority'
sim cc2 fault none >/dev/null
eventually "the new controller has joined" reports cc2 '.role == "follower"'
exits 69 cc2 cmonha-ui drain
says err --force

exits 0 cc2 cmonha-ui remove
configure cc1 cc1 ui.follow=no
everywhere
exits 0 cc2 systemctl stop cmon
exits 0 cc1 cmonha-ui verify
: >enough
wait $!
is "users were served throughout" test "$(sort -u statuses)" = 200

# The first check runs before the apply, when only the controller knows its mode.
exits 0 cc1 cmonha-ui remove
for node in cc1 cc2; do
	controller $node ''
	eventually "$node is a member of a pool" sim $node fault pool
done
configure cc1 'cc1 cc2' ui.follow=no
exits 0 cc1 cmonha-ui check
lacks err majority
everywhere
lacks err majority
on cc2 cmonha-ui status
says out 'node cc2'
lacks out majority
