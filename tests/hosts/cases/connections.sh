# shellcheck shell=sh disable=SC2154 # the variables are those of tests/cli/one
# A HAProxy that has just started holds no connection back, and idle connections do not fill it.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

serves() { host exec client curl -fsk -m 20 "https://$VIP:81/node.txt"; }
# keeps NAME PORT SCHEME COUNT: a client leaves its connections idle. The file NAME gets the number of those that stay open.
keeps() {
	host exec client python3 -IB "$repository/tests/hosts/cases/idle.py" $VIP "$2" "$3" "$4" <hold >"$1" 3>&- &
	eventually "the client has made $4 requests" grep -q kept "$1"
}
# The wait for a former worker's tables would be 0.5 s.
starts_without_wait() {
	host exec cc1 sh -c 'systemctl stop cmonha-ui-haproxy && systemctl start cmonha-ui-haproxy &&
		curl -sk -m 20 -o /dev/null -w "%{time_appconnect}" https://127.0.0.1:81/' | awk '{ exit !($1 > 0 && $1 < 0.45) }'
}

LAB_UI=ccmgr HOSTS_ELECTIONS=no host up cc1
start_controllers cc1
configure cc1 cc1 cluster.advert_interval=50ms ui.forward=81:443,82:443 ui.client_connections=off
exits 0 cc1 cmonha-ui apply
eventually "a new HAProxy shakes hands at once" starts_without_wait
eventually "users are served" serves

mkfifo hold
exec 3<>hold
keeps few 81 https 100
says few 'kept 100'
keeps plain 82 http 4200
is "about 3,000 connections stay open at both forwards together" grep -qE 'kept 2[89][0-9][0-9]$' plain
keeps secure 81 https 100
is "further ones with TLS are closed too" grep -qE 'kept [0-9]$' secure
is "users are still served" serves
exec 3>&-
