# shellcheck shell=sh disable=SC2154 # here and repository are variables of tests/cli/one
# Functions for the tests that follow a setup of the manuals, as its administrator and as a user. Source this file after functions.sh.

# shellcheck disable=SC2034 # for the tests
CMON_UNIT=/etc/systemd/system/cmon.service

# types STATUS HOST COMMANDS: runs them in this directory, with the ssh of give_ssh.
types() { exits "$1" "$2" env -C "$here" PATH="$here/own:/usr/sbin:/usr/bin:/sbin:/bin" sh -c "$3"; }
# restart_as HOST RELEASE: restarts its controller with the ports of that release.
restart_as() {
	exits 0 "$1" sed -i "/^ExecStart/{s/ --release [^ ]*//; s/\$/ --release $2/}" $CMON_UNIT
	exits 0 "$1" systemctl restart cmon
}
# has_url HOST URL: its web UI uses that controller.
has_url() { host exec "$1" grep -q "url: \"\?$2" /usr/share/ccmgr/ccmgr.yaml; }
is_well() { host exec "$1" cmonha-ui status --cluster >out 2>err; }

# Users open port 81 of hosts without nft. A test that gives them nft sets this to 443.
USERS_PORT=81
post() { host exec client curl -fsSk -m 30 --compressed -b "$here/jar" -c "$here/jar" "https://$1:$USERS_PORT$2" -d "$3"; }
# logs_in ADDRESS: a new user logs in at that proxy. reads ADDRESS: that user gets a controller's data.
logs_in() {
	rm -f jar
	if [ "${LAB_UI_RELEASE:-}" = 2.3.4 ]; then
		post "$1" /single/v2/auth '{"operation":"authenticateWithPassword","user_name":"dba","password":"secret"}'
	else
		post "$1" /proxy/auth/login '{"username":"dba","password":"secret"}'
	fi
}
reads() { post "$1" /single/v2/clusters '{"operation":"getAllClusterInfo"}' | jq -en 'input.request_status == "Ok"'; }
works() { logs_in "$1" && reads "$1"; }

# keep_reading ADDRESS: a user reads in the background until the file "enough" exists. The file "results" gets each outcome.
keep_reading() {
	until [ -e enough ]; do
		reads "$1" || echo failed
		sleep 0.2
	done >results 2>&1 &
}
# works_at NODE [ADDRESS]: a new user gets that node's web UI, and can work there.
works_at() { [ "$(host exec client curl -fsk -m 20 "https://${2:-$VIP}:$USERS_PORT/node.txt")" = "$1" ] && works "${2:-$VIP}"; }
# keeps_reading ADDRESS: none of 30 reads in a row fails.
keeps_reading() { for _ in $(seq 30); do reads "$1" || return; done; }

# start_wan SITE:PID:NETWORK…: see wan beside this file. round_trip MILLISECONDS changes its delay.
start_wan() {
	[ -w /dev/net/tun ] || { echo "/dev/net/tun is missing, or needs root" && exit 77; }
	echo 100 >round-trip
	nice -n -5 "$repository/tests/hosts/wan" round-trip "$@" >wan.out &
	wan=$!
	eventually "the sites are connected" grep -q ready wan.out
}
round_trip() { echo "$1" >round-trip && kill -HUP "$wan"; }
# move_to_tunnel HOST ADDRESS
move_to_tunnel() {
	exits 0 "$1" sh -ec "ip address flush eth1; ip address add $2/32 dev wan0; ip route add 10.0.0.0/16 dev wan0"
}

# raises_interval: at 300 ms, verify on cc1 advises the manual's key and nothing else, and the administrator applies it.
raises_interval() {
	round_trip 300
	eventually "the distance harms the cluster" reports cc2 'any(.problems[]; .kind == "cut-off")'
	example conf/man/cmonha-ui-network.7.md 'Several sites' interval
	exits 1 cc1 cmonha-ui verify
	says out "must connect within 250 ms: set $(tail -n 1 example) in section $(head -n 1 example)"
	says out ', and run "cmonha-ui apply --cluster"'
	is_not "no problem blames a port or the web UI" grep -E '^(warning|critical).*([ _]port|log of)' out
	types 0 cc1 "cat example >>$CONF && cmonha-ui apply --cluster"
	eventually "the cluster has no problem with that key" is_well cc1
	exits 0 cc1 cmonha-ui verify
}
