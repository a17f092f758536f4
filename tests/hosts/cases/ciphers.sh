# shellcheck shell=sh
# The versions and ciphers of TLS at each port where a HAProxy ends it.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

# suites ADDRESS:PORT: prints the suites of TLS 1.2 that the port accepts. Fails unless it accepts TLS 1.3.
suites() {
	host exec cc1 /usr/bin/python3 -IS -c '
import socket, ssl, sys
def connect(version, ciphers):
    tls = ssl._create_unverified_context()
    tls.minimum_version = tls.maximum_version = version
    tls.set_ciphers(ciphers)
    with tls.wrap_socket(socket.create_connection(sys.argv[1].split(":"), 20)) as connection:
        return connection.cipher()[0]
connect(ssl.TLSVersion.TLSv1_3, "DEFAULT")
found = []
try:
    while True:
        found.append(connect(ssl.TLSVersion.TLSv1_2, ":!".join(["ALL", *found]) + ":@SECLEVEL=0"))
except OSError:
    print(*sorted(found))' "$1"
}
has_suites() { suites "$1" >found && grep -xE "$2" found; }
# accepts PATTERN PORT…
accepts() {
	pattern=$1
	shift
	for port; do eventually "the suites of TLS 1.2 at port $port are: ${pattern:-none}" has_suites "$VIP:$port" "$pattern"; done
}
modern() { echo "ECDHE-$1-AES128-GCM-SHA256 ECDHE-$1-AES256-GCM-SHA384 ECDHE-$1-CHACHA20-POLY1305"; }
# Prints how many handshakes have succeeded at rpc_address. Here only the watcher's probes go there.
handshakes() { ask_haproxy cc1 'show stat' | awk -F, '$1 == "cmonha_ui_rpc" && $2 == "page:leader" { print $8 }'; }
has_more_handshakes() { [ "$(handshakes)" -gt "$1" ]; }
with() {
	alone cc1 check.quorum=no ui.rpc_address=yes "$@"
	exits 0 cc1 cmonha-ui apply
}

HOSTS_ELECTIONS=no host up cc1
exits 0 cc1 systemctl start cmon
with
accepts "$(modern ECDSA)" 10004
with ui.tls_min_version=1.3
lacks err tls_min_version
accepts '' 10004
is "loopback keeps TLS 1.2 and the system's ciphers" has_suites 127.0.0.1:10001 '.*AES128-SHA .*'

give_certificate cc1
with ui.certificate=$CERTIFICATE
accepts "$(modern ECDSA)" 81 9600 10004
exits 1 cc1 grep ssl-min-ver /etc/cmonha-ui/haproxy.cfg /etc/cmonha-ui/leader.cfg
# The watcher's probes begin with TLS 1.2, which this list makes impossible with an EC key.
with ui.certificate=$CERTIFICATE ui.tls_ciphers=ECDHE-RSA-AES256-GCM-SHA384
accepts '' 81 9600 10004
# This watcher has not met tls_min_version above.
exits 0 cc1 systemctl restart cmonha-ui-watch
eventually "the probes go on with TLS 1.3" has_more_handshakes "$(handshakes)"
is "no request path is reported" reports cc1 'all(.problems[]; .text | contains("handshake") | not)'
openssl req -x509 -newkey rsa:2048 -nodes -days 90 -subj /CN=test -addext "subjectAltName=IP:$VIP" -keyout - 2>err | put cc1 $CERTIFICATE
with ui.certificate=$CERTIFICATE
accepts "$(modern RSA)" 81 9600 10002 10004
with ui.certificate=$CERTIFICATE ui.tls_ciphers=system
accepts 'AES128-GCM-SHA256 .*' 81
with ui.certificate=$CERTIFICATE ui.tls_min_version=1.3 ui.tls_ciphers=ECDHE+AESGCM
accepts '' 81 9600 10002 10004

grep -v 'ssl-default-bind\|{{! revision' "$repository/build/templates/haproxy.cfg" | put cc1 /etc/cmonha-ui/templates/haproxy.cfg
exits 0 cc1 cmonha-ui apply

# Both packages run this hook at an upgrade.
exits 0 cc1 cmonha-ui hook installed
says err '/etc/cmonha-ui/templates/haproxy.cfg: warning: lacks settings of the packaged template'
exits 1 cc1 sh -c "$(sed -n 's/.*"\(diff [^"]*\)" shows them.*/\1/p' err)"
says out ssl-default-bind-ciphers
is "that is no problem for monitoring" reports cc1 'all(.problems[]; .text | contains("template") | not)'

exits 0 cc1 rm /etc/cmonha-ui/templates/haproxy.cfg
alone cc1 ui.certificate=$CERTIFICATE ui.tls_ciphers=NONSENSE
exits 69 cc1 cmonha-ui apply
says err NONSENSE
for line in 'tls_ciphers = ALL crt /etc/shadow' 'tls_ciphers =' 'tls_min_version = 1.1'; do
	printf '[ui]\n%s\n' "$line" | cat good.conf - >refused.conf
	expect 78 check refused.conf
done
