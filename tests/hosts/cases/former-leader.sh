# shellcheck shell=sh disable=SC2154 # the variables are those of tests/cli/one
# The workers that reloads of the leader port have replaced check no server. Their streams and jobs go on while their controller
# leads, and end when it does not. That also holds on a node that is no proxy, and with cut_sessions = no.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

NODES='cc1 cc2 cc3' API=https://127.0.0.1:10001

# follow HOST NAME: reads the controller's events into the file NAME, and creates NAME.ended afterwards.
follow() {
	{
		printf 'POST /v2/subscribe_events HTTP/1.0\r\nContent-Length: 2\r\n\r\n{}' |
			host exec "$1" timeout 240 openssl s_client -quiet -connect 127.0.0.1:10001 >"$2" 2>/dev/null
		: >"$2.ended"
	} &
	eventually "the stream $2 has the leader's events" grep -qs leader "$2"
}
# begin HOST NAME LEADER: starts a job that the controller does not answer yet. Its status goes to the file NAME.
begin() {
	eventually "a script logs in" host exec "$1" curl -sfk -m 20 -c "$here/jar" $API/v2/auth \
		-d '{"operation": "authenticateWithPassword", "user_name": "dba", "password": "secret"}'
	host exec "$1" curl -sk -m 240 -b "$here/jar" -o /dev/null -w '%{http_code}' $API/v2/jobs >"$2" \
		-d "{\"operation\": \"createJobInstance\", \"title\": \"$2\", \"takes\": 600}" &
	eventually "the job $2 arrives" host exec "$3" grep -q "\"title\": \"$2\"" /run/cmon-sim/events.jsonl
}
gets() { eventually "the job $1 ends" test -s "$1" && is "the job $1 gets status $2" grep -qx "$2" "$1"; }
# has_down HOST NODE SECONDS: the present worker has had that controller down for so long.
has_down() {
	ask_haproxy "$1" 'show stat' /run/cmonha-ui/chroot/leader/stats.sock |
		awk -F , -v node="$2" -v seconds="$3" '$2 == node && $18 ~ /^DOWN/ && $24 >= seconds' | grep -q .
}

LAB_UI=ccmgr HOSTS_ELECTIONS=no host up cc1 cc2 cc3
start_controllers "$NODES"
for node in $NODES; do
	configure "$node" "$NODES" ui.forward=81:443 ui.follow=yes ui.cut_sessions=no
	exits 0 "$node" sed -i '/^\[node cc3\]/a roles = controller' "$CONF"
	exits 0 "$node" cmonha-ui apply
done

label="the leader stays"
follow cc1 proxy
follow cc3 oldest
begin cc3 long cc1
for node in cc1 cc3; do reload_leader_port $node; done
follow cc3 older
reload_leader_port cc3
eventually "the watcher has had time to close connections" has_down cc3 cc2 4
sim cc1 finish-jobs >/dev/null
gets long 200
for stream in proxy oldest older; do is "the stream $stream goes on" test ! -e $stream.ended; done

label="another controller leads"
eventually "cc2 becomes the leader" host lead cc2
for stream in proxy oldest older; do eventually "the stream $stream ends" test -e $stream.ended; done

label="the leader hangs"
begin cc3 stranded cc2
reload_leader_port cc3
controller=$(host exec cc2 cat /run/systemd/units/cmon.service)
exits 0 cc2 kill -STOP "$controller"
gets stranded 501
exits 0 cc2 kill -CONT "$controller"
