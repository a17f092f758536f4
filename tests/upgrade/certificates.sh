# shellcheck shell=bash
# Which proxies src/release/upgrade-check refuses for their users' certificate. Sourced by decisions.

CCMGR=/usr/share/ccmgr
PEMS=/run/pems

# issue NAME HOST DAYS [AUTHORITY]
issue() {
	openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj "/CN=$2" -days "$3" -keyout "$PEMS/$1.key" \
		-out "$PEMS/$1.crt" ${4:+-CA "$PEMS/$4.crt" -CAkey "$PEMS/$4.key"} 2>/dev/null
}
mkdir "$PEMS"
issue authority authority 900
issue default localhost 900
issue site cc.example.com 60 authority
issue renewed cc.example.com 90 authority
issue other other.example.com 90 authority
ip link set lo up
for address in 10.0.0.{1,2}; do ip address add "$address/32" dev lo; done

# proxy [LINE]: a proxy without ccmgr, whose two controllers have no web UI yet. The line is in section [ui].
proxy() {
	new_node
	touch "$CONFIG/haproxy.cfg"
	rm -rf "$CCMGR" /etc/apache2
	printf '[cluster]\nvip = 10.0.0.200\n[ui]\n%b\n[node a]\naddress = 10.0.0.1\n[node b]\naddress = 10.0.0.2\n' "${1:-}" >"$APPLIED"
	trap 'kill $(jobs -p) 2>/dev/null || true; wait' EXIT
}
has_ccmgr() {
	mkdir -p "$CCMGR"
	touch "$CCMGR/ccmgr.yaml"
	cp "$PEMS/$1.crt" "$CCMGR/server.crt"
	cp "$PEMS/${2:-$1}.key" "$CCMGR/server.key"
}
listens() { timeout 60 sh -c "until ss -Htln 'src $1' | grep -q .; do sleep 0.05; done"; }

# web_ui ADDRESS:PORT CERTIFICATE [OPTION...]
web_ui() {
	openssl s_server -quiet -www -accept "$1" -cert "$PEMS/$2.crt" -key "$PEMS/$2.key" "${@:3}" >/dev/null 2>&1 &
	listens "$1"
}
# page RESPONSE: port 80 of the second controller.
page() {
	python3 -c '
import socket, sys
server = socket.create_server(("10.0.0.2", 80))
while True:
    with server.accept()[0] as client, client.makefile("rb") as head:
        while head.readline().strip():
            pass
        client.sendall(sys.argv[1].encode() + b"\r\n\r\n")' "$1" &
	listens 10.0.0.2:80
}
refuses_for() { decides refuses && grep -q "$1" /run/said && ! grep '.\{81\}' /run/said; }
LOSS='would not have the certificate' SILENCE='no web UI answers'

self_signed() {
	proxy
	web_ui 10.0.0.2:443 default
	decides passes
	has_ccmgr default
	https_proxy=http://10.0.0.1:1 all_proxy=http://10.0.0.1:1 decides passes
}
try "self-signed certificates pass, also while one web UI is down" self_signed

in_server_crt() {
	proxy
	web_ui 10.0.0.1:443 site
	web_ui 10.0.0.2:443 other
	has_ccmgr site
	decides passes
	has_ccmgr renewed
	decides passes
	ln -sf "$PEMS/renewed.key" "$CCMGR/server.key"
	decides passes
	chown -h nobody "$CCMGR/server.key"
	refuses_for "$LOSS"
}
try "the site's certificate in server.crt passes, and so does its renewal; a link of another account does not" in_server_crt

elsewhere() {
	local files
	proxy
	web_ui 10.0.0.1:443 default
	web_ui 10.0.0.2:443 renewed
	refuses_for "$LOSS"
	for files in default site other 'renewed other'; do
		# shellcheck disable=SC2086 # one or two names
		has_ccmgr $files
		refuses_for "$LOSS"
	done
	rm "$CONFIG"/{address.nft,keepalived.conf}
	refuses_for "$LOSS"
	rm "$CONFIG/haproxy.cfg"
	decides passes
}
try "one elsewhere is refused, whatever else server.crt has, and behind a load balancer; but not on a node that is no proxy" elsewhere

by_name() {
	proxy
	web_ui 10.0.0.1:443 default -servername cc.example.com -cert2 "$PEMS/site.crt" -key2 "$PEMS/site.key"
	decides passes
	printf '<VirtualHost *:443>\n\tServerName https://cc.example.com:443\n' | install -D /dev/stdin /etc/apache2/sites-enabled/cc.conf
	refuses_for "$LOSS"
}
try "so is Apache's named site behind a self-signed default one" by_name

# Like a ccmgr with Let's Encrypt, this server answers a hello without a name by an alert.
lets_encrypt() {
	proxy
	openssl s_server -quiet -www -accept 10.0.0.1:443 -nocert >/dev/null 2>&1 &
	listens 10.0.0.1:443
	refuses_for "Let's Encrypt"
}
try "so is a web UI that refuses a handshake without its name" lets_encrypt

client_certificates() {
	proxy
	has_ccmgr site
	web_ui 10.0.0.1:443 site -Verify 1
	refuses_for 'client certificates'
	sed -i "/^\[ui\]/a $(grep '^    forward' /run/said)" "$APPLIED"
	decides passes
}
try "client certificates are refused until the forward has /tcp" client_certificates

# without_web_ui DECISION LINE
without_web_ui() {
	proxy "$2"
	if [ "$1" = passes ]; then decides passes; else refuses_for "$SILENCE"; fi
}
while read -r decision line; do
	try "$decision while no web UI answers: ${line/'#'/\\#}" without_web_ui "$decision" "$line"
done <<'END'
refuses #certificate = /etc/ssl/cc.pem
refuses certificate = ""
refuses forward = 81:443
refuses Forward="22:22/tcp, 81:4443/HTTPS"\r
refuses forward = 81:80, 82:19051 ; was /tcp
passes \tCertificate=/etc/ssl/cc.pem\r
passes forward = 81:443/tcp, 22:22/TCP
passes forward = 81:80
passes forward = 443:8080, 82:8443/http # 83:443
END

port_80_alone() {
	proxy
	page 'HTTP/1.1 200 OK'
	decides passes
	has_ccmgr default
	refuses_for "$SILENCE"
}
try "a site with port 80 alone passes, but not a stopped ccmgr beside another web server" port_80_alone

port_80_redirects() {
	proxy
	page $'HTTP/1.1 301 Moved\r\nLocation: https://cc.example.com/'
	refuses_for "$SILENCE"
}
try "nor a port 80 that only redirects" port_80_redirects

ipv6() {
	proxy 'forward = 81:8443'
	ip address add fd00::2/128 dev lo nodad
	sed -i 's/10.0.0.2$/FD00::2/' "$APPLIED"
	web_ui '[fd00::2]:8443' default
	decides passes
	sed -i '$a roles = proxy' "$APPLIED"
	refuses_for "$SILENCE"
}
try "the controllers are asked, also by IPv6 and at another port" ipv6

two_steps() {
	proxy
	web_ui 10.0.0.1:443 site
	nft 'table inet site { chain input { tcp dport 10002 accept; }; }'
	refuses_for "$LOSS"
	grep -q 'tcp dport 10002' /run/said
	eval "$(grep '^    touch ' /run/said)"
	refuses_for "$LOSS"
	eval "$(grep '^    echo ' /run/said)"
	decides passes
}
try "both steps are shown at once, and confirming the firewall's does not give up the certificate" two_steps
