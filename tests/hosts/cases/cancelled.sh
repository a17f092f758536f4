# shellcheck shell=sh
# systemd cancels "apply --cluster" by sending SIGTERM to each of its processes. Every node must return to its previous files.
# shellcheck source=../functions.sh disable=SC2154 # the variables are those of tests/cli/one
. "$repository/tests/hosts/functions.sh"

has_change() { host exec "$1" grep -qx 'client_connections = 400' /var/lib/cmonha-ui/cluster.conf; }

host up cc1 cc2
give_ssh cc1 cc2
for node in cc2 cc1; do
	configure $node 'cc2 cc1' ui.follow=no cluster.advert_interval=150ms cluster.lost_adverts=20
	exits 0 $node cmonha-ui apply
	eventually "cc2 has the virtual IP, and so is changed last" holds cc2
done
exits 0 cc1 sed -i '/^\[ui\]/a client_connections = 400' $CONF

# This ssh holds the request to apply back. Without cat, the agent would make the socket non-blocking that the loop reads from.
mkdir holding
cat >holding/ssh <<END
#!/bin/sh
[ "\$1" != -G ] || exec "$here/own/ssh" "\$@"
while read -r line; do
	case \$line in *'"step":"apply"'*) until [ -e "$here/signalled" ]; do touch "$here/held" && sleep 0.1; done ;; esac
	printf '%s\n' "\$line"
done | "$here/own/ssh" "\$@" | cat
END
chmod +x holding/ssh

host exec cc1 env PATH="$here/holding:/usr/bin" sh -c "echo \$\$ >$here/pid; exec /usr/sbin/cmonha-ui apply --cluster --overwrite" \
	>out 2>err </dev/null &
eventually "the command reaches cc2" test -e held
is "cc1 has the change" has_change cc1
eventually "the command says what it waits for" grep -qF 'still waiting for the step "apply" on cc2' err
pgrep -P "$(cat pid)" | cat pid - | xargs kill -TERM
touch signalled
wait $!
# shellcheck disable=SC2034 # for has_exited
status=$?
has_exited 75
for node in cc1 cc2; do
	says out "$node: restored to what it had before"
	is_not "$node has the change" has_change $node
done
