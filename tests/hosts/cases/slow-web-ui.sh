# shellcheck shell=sh
# A web UI that times out loses its users only while another one is faster. Monitoring is critical only while no page comes.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

NODES='cc1 cc2 cc3'
export HOSTS_ELECTIONS=no

# The page takes as many seconds as the file /run/delay says. As in ccmgr, the API answers even if the page's storage hangs.
cat >web-ui.py <<'END'
import http.server, pathlib, socket, time

class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        begin = time.monotonic()
        while self.path == "/" and time.monotonic() - begin < float(pathlib.Path("/run/delay").read_text() or 0):
            time.sleep(0.2)
        self.send_response(200 if self.path == "/" else 401)
        self.end_headers()
        self.wfile.write(socket.gethostname().encode())

http.server.ThreadingHTTPServer(("", 8080), Handler).serve_forever()
END

delay() { seconds=$1 && shift && for node; do echo "$seconds" | put "$node" /run/delay; done; }
apply_with() {
	for node in $NODES; do
		initialize "$node" --vip "$VIP/24" --node cc1=10.0.0.101,cc2=10.0.0.102,cc3=10.0.0.103 --forward 81:8080 --set ui.follow=no --set "$1"
		exits 0 "$node" cmonha-ui apply --force
	done
}
is_shown() { reports "$1" .shown; }
is_slow() { reports "$1" '.shown and any(.problems[]; .kind == "forward" and (.text | contains("keeps its users")))'; }
gets_page_of() { host exec client curl -fsk -m 20 "https://$VIP:81/" | grep -x "$1"; }
monitoring_says() { host exec cc2 cmonha-ui status --cluster --monitoring | tee monitoring | grep "^CMONHA $1"; }
outages() { host exec cc2 cmonha-ui history --since 1h | grep -c 'nobody was served'; }
# lasts SECONDS COMMAND…
lasts() {
	end=$(($(date +%s) + $1))
	shift
	while [ "$(date +%s)" -lt $end ]; do "$@" && sleep 0.3 || return; done
}

host up cc1 cc2 cc3
for node in $NODES; do exits 0 "$node" systemctl start cmon; done
eventually "cc1 becomes the leader" host lead cc1
delay 0 cc1 cc2 cc3
for node in $NODES; do host exec "$node" python3 -IB "$PWD/web-ui.py" 2>/dev/null & done

# Only the leader's web UI is usable, as with ClusterControl 2.3.4.
apply_with ui.show=leader
eventually "all is well" monitoring_says OK
outages >before
delay 5 cc1
eventually "the slow leader reports that it keeps its users" is_slow cc1
is "it keeps them" lasts 8 is_shown cc1
is "they get their page" gets_page_of cc1
eventually "monitoring only warns" monitoring_says WARNING
is "it goes on only warning" lasts 8 monitoring_says WARNING
outages >after
same before after
delay 1000 cc1
eventually "monitoring is critical when the page never comes" monitoring_says CRITICAL
is "the leader still keeps its users" is_slow cc1
delay 0 cc1
eventually "all is well again" monitoring_says OK

# All web UIs are usable.
apply_with ui.show=any
delay 1.5 cc3
delay 1000 cc1 cc2
for node in cc1 cc2; do eventually "the hung web UI of $node loses its users" not is_shown $node; done
is "they stay away" lasts 12 not is_shown cc1
is "users get the page of the third node" gets_page_of cc3
eventually "monitoring warns" monitoring_says WARNING
delay 2.5 cc3
eventually "a peer that needs more than 2 s relieves nobody" is_slow cc1
delay 5 cc1 cc2 cc3
for node in $NODES; do eventually "$node has users when all nodes are slow" is_slow "$node"; done
is "users get a page" gets_page_of 'cc[1-3]'
eventually "monitoring only warns of the overload" monitoring_says WARNING
