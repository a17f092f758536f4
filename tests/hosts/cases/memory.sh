# shellcheck shell=sh
# Every unit with a MemoryMax stays below it with ten times the stated volume of records, and with a peer that sends nonsense.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

DAYS=/var/lib/cmonha-ui/events/days
pid_of() { host exec cc1 systemctl show --property=MainPID "$1"; }
runs() { [ "$(pid_of "$1")" != 0 ]; }
has_summary() { host exec cc1 jq -e '(.outages | length) > 2000' /run/cmonha-ui/history/summary.json; }
has_sent() { [ "$(grep -c "GET /$1" peer.log)" -ge 2 ]; }

LAB_UI=ccmgr host up cc1 cc2
exits 0 cc1 systemctl start cmon cmon-proxy
await_web_ui cc1
exits 0 cc1 cmonha-ui init --vip "$VIP/24" --node cc1=10.0.0.101,cc2=10.0.0.102 --certificate self-signed
"$repository/tests/sim/history-records" records 90 1000
exits 0 cc1 mkdir -p $DAYS
tar -cC records . | host exec cc1 tar -xoC $DAYS

# Of all JSON of its size, a list of empty objects takes the most memory.
host exec cc2 /usr/bin/python3 -IS -c '
import socket, time
listener = socket.create_server(("10.0.0.102", 9201))
while True:
    with listener.accept()[0] as client:
        try:
            request = client.recv(4096)
            print(request[:30], flush=True)
            body = b"{\"events\":[" + b"{}," * 340000 + b"{}]}" if request.startswith(b"GET /history") else b""
            client.sendall(b"HTTP/1.0 200 OK\r\nX-Cmonha-Recorded: %x\r\n\r\n" % int(time.time()) + body)
        except OSError:
            pass' >peer.log &
exits 0 cc1 cmonha-ui apply
eventually "the archive is summarized" has_summary
eventually "the peer has been asked again and again" has_sent history

grep -H '^MemoryMax=' "$repository"/conf/units/* | sed 's,.*/,,; s/:MemoryMax=/ /' >limits
is "units have limits" test "$(wc -l <limits)" -ge 3
while read -r unit limit <&3; do
	label=$unit
	eventually "it runs" runs "$unit"
	# The kernel reclaims the pages of files before it kills.
	peak=$(awk '/^VmHWM/ { all = $2 } /^RssFile/ { print (all - $2) * 1024 }' "/proc/$(pid_of "$unit")/status")
	echo "# $unit: $((peak >> 20)) MiB of $limit"
	if [ -n "${ASAN_OPTIONS:-}" ]; then
		skip "$unit stays below its limit: the sanitizers multiply the memory"
	else
		is "its peak leaves a quarter of $limit free" test "$peak" -lt $(($(numfmt --from=iec "$limit") * 3 / 4))
	fi
done 3<limits
