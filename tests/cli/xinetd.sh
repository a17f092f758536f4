# shellcheck shell=sh disable=SC2034,SC2154 # tests/cli/one sets and reads these variables
# A real xinetd serves the health check from the rendered file. Only the user and the paths are changed in it.
# Needs: network

command -v xinetd >/dev/null || { skip "the check under xinetd: xinetd is not installed" && return; }

# The address of the namespace that tests/run/alone provides.
ADDRESS=198.51.100.7
cat >cluster.conf <<END
[cluster]
vip = 198.51.100.200/24
interface = host
[ui]
forward = 81:8080
[check]
server = xinetd
source = rpc
listener_users = $(id -u)
[node cc1]
address = $ADDRESS
END
image
expect 0 render --root "$here/image" --config cluster.conf --node cc1 --output rendered
# Started by root, the check changes to its own user if the machine has that.
chmod 0755 "$scratch"
ln -s "${tool%/*}/cmonhachk" cmonhachk
sed -E -e '/^\tgroup /d' -e "s/^(\tuser .*= ).*/\1$(id -u)/" -e "s|/usr/sbin/cmonhachk|$here/cmonhachk|" \
	-e "s|^\tserver_args .*|& --config $here/cluster.conf|" rendered/xinetd >xinetd.conf

answers() { [ "$(curl -s --noproxy '*' -m 10 -o out -w '%{http_code}' "http://$ADDRESS:9201/leader")" = "$1" ]; }
check_pid() { pgrep -x -P "$xinetd" cmonhachk; }
port_is_closed() { [ -z "$(ss -Hltn 'sport = 9201')" ]; }

label="under xinetd"
xinetd -dontfork -filelog xinetd.log -f xinetd.conf 2>err &
xinetd=$!
eventually "without a controller the status is 503" answers 503
first=$(check_pid)
is "xinetd has started the check" test -n "$first"

"$repository/tests/sim/cmon-sim" --name cc1 --address $ADDRESS --peers $ADDRESS --leader $ADDRESS --state-dir . \
	--plain-port off --ui-port 8080 >controller.log 2>&1 &
controller=$!
eventually "on the leader the status is 200" answers 200
is "the check has stayed resident" test "$(check_pid)" = "$first"

kill -KILL "$first"
eventually "a killed check is started again" answers 200

kill -KILL "$xinetd"
eventually "the check ends with xinetd" port_is_closed
kill "$controller"
wait
