# shellcheck shell=sh disable=SC2154 # the variables are those of tests/cli/one
# The ports that only redirect never look successful when they are not: to a monitor, to a script, or in the log.
# redirection.sh has the targets of the redirects.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

nft list ruleset >out 2>err || { skip "port 81: nft does not work here" && return; }

AT_81="https://$VIP:81 http://$VIP:81" LOGIN='{"username":"dba","password":"secret"}'

# answers "STATUS LOCATION" URL [OPTION…]: leaves the body in out.
answers() {
	wanted=$1
	shift
	[ "$(host exec client curl -sk -m 20 -o "$here/out" -w '%{http_code} %{redirect_url}' "$@" | sed 's/ $//')" = "$wanted" ]
}
gets() { is "the response to $(shift && echo "$*") is $1" answers "$@"; }
failures() { host exec cc1 sh -c 'cat /run/systemd/journal.*' | grep 'request failed: client=10.0.0.50 ' | tail -n "+$((seen + 1))" | tee failures; }
has_failure() { failures | grep -q .; }
# logged PATTERN: exactly one line was added, which matches.
logged() {
	eventually "a failure is logged" has_failure
	is "the line is: $1" grep -qE "$1" failures
	lines failures 1
	seen=$((seen + $(wc -l <failures)))
}
seen=0

LAB_UI=ccmgr HOSTS_ELECTIONS=no host up cc1
give_nft cc1
start_controllers cc1
configure cc1 cc1 cluster.advert_interval=50ms ui.forward=81:443
exits 0 cc1 cmonha-ui apply
eventually "users are served" answers 200 "https://$VIP/node.txt"
seen=$(failures | wc -l)

label="bookmarks and health checks"
for site in $AT_81; do
	gets "307 https://$VIP/a?b" "$site/a?b"
	gets "307 https://$VIP/" "$site/" --head
	gets "307 https://$VIP/" "$site/" -X OPTIONS --http1.0 --no-alpn -H Host: -H User-Agent:
done

label="plain HTTP without a host name"
for host in Host: 'Host;'; do
	gets "302 https://$VIP/a?b" "http://$VIP/a?b" --http1.0 -H "$host"
	gets "307 https://$VIP/a?b" "http://$VIP:81/a?b" --http1.0 -H "$host"
done
exits 0 cc1 curl -s -m 20 --http1.0 -H Host: -w '%{http_code} %{redirect_url}' http://10.0.0.101:81/a
says out "302 https://10.0.0.101:81/a"

# Each of these lines also shows that the requests above have left none.
label="write requests"
for site in $AT_81; do
	exits 22 client curl -fsSk -m 20 "$site/proxy/auth/login" -d "$LOGIN"
	logged 'method=POST status=403 .* cause=port-81 .* path=/proxy/auth/login$'
	for agent in 'User-Agent: PycURL/7.45.2' User-Agent: 'User-Agent;'; do
		gets 403 "$site/single/v2/jobs" -X DELETE -H "$agent"
		says out 'This request was not carried out'
		logged 'method=DELETE status=403 .* cause=port-81 '
	done
	gets "307 https://$VIP/single/v2/jobs?a=%2F" "$site/single/v2/jobs?a=%2F" -A python-requests/2.28 -d '{}'
	logged 'method=POST status=307 .* cause=port-81 '
	gets 200 "$site/proxy/auth/login" -L -A Wget/1.21 -d "$LOGIN"
	logged 'method=POST status=307 .* cause=port-81 '
	gets 403 "$site/" -H 'Host: cc.example.com:8081'
	logged 'method=GET status=403 .* cause=port-81 '
done

# sees_outage: whatever redirects while users are served has status 503 now.
sees_outage() {
	eventually "users get status 503" answers 503 "https://$VIP/"
	for site in $AT_81; do
		gets 503 "$site/"
		is_not "the page names no node" grep -E 'cc1|10\.0\.0\.101' out
		gets 503 "$site/" -X OPTIONS --http1.0 --no-alpn -H Host:
		gets 503 "$site/single/v2/jobs" -A python-requests/2.28 -d '{}'
	done
	gets 503 "http://$VIP/" --http1.0 -H Host:
}
label="no web UI"
exits 0 cc1 systemctl stop cmon-proxy
sees_outage
exits 0 cc1 systemctl start cmon-proxy
eventually "port 81 redirects again" answers "307 https://$VIP/" "https://$VIP:81/"

label="no controller"
exits 0 cc1 systemctl stop cmon
sees_outage
