# shellcheck shell=sh disable=SC2034,SC2154 # the variables are those of tests/cli/one
# When a unit pauses before its next start. A stand-in for sleep counts the seconds, and a file stands in for the clock.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

host up cc1
put cc1 /run/own/sleep <<'END'
#!/bin/sh
echo >>/run/slept
[ ! -e /run/interrupt ] || { rm /run/interrupt && kill "$PPID"; }
END
# runs UNIT COUNT SECONDS RESULT STATUS: prints the pause before each of so many runs that last so long and end in that way.
put cc1 /run/own/runs <<'END'
#!/bin/sh
PATH=/run/own:$PATH
for _ in $(seq "$2"); do
	: >/run/slept
	/usr/libexec/cmonha-ui-backoff start "$1" echo the reason >&2
	wc -l </run/slept
	IFS=. read -r seconds _ </run/uptime
	echo "$((seconds + $3)).09 0.00" >/run/uptime
	[ $# -eq 3 ] || SERVICE_RESULT=$4 EXIT_STATUS=$5 /usr/libexec/cmonha-ui-backoff stop "$1"
done | xargs
END
exits 0 cc1 sh -ec 'chmod +x /run/own/*; mkdir /run/cmonha-ui; echo "0.09 0.00" >/run/uptime; mount --bind /run/uptime /proc/uptime'

# pauses CLAIM PATTERN WORD…: the words are those of `runs`.
pauses() {
	claim=$1 pattern=$2
	shift 2
	on cc1 /run/own/runs "$@"
	is "$claim" grep -Ex "$pattern" out
}

pauses "the pause after errors doubles up to 30 s" '0 0 0 2 4 8 16 30 30' a 9 0 exit-code 1
says err 'a keeps exiting, so its next start waits for 30 s; "systemctl restart a" starts it now'
says err '<3>the reason'
pauses "a run that has lasted ends the pauses" '30 0' a 2 3 signal KILL
pauses "an error that takes some seconds counts too" '0 0 0 2' b 4 10 exit-code 1
pauses "so does an error before the main process" '0 0 0 2' c 4 10 exit-code ''
pauses "a restart just after the repair is not delayed" '4 0' c 2 0 success 0
pauses "a long wait for the address needs no pause" '(0 ){7}0' d 8 60 exit-code ''
pauses "crashes of a service that has started cause no pause" '(0 ){7}0' e 8 3 signal KILL
pauses "nor do those of HAProxy's worker" '(0 ){7}0' f 8 3 exit-code 137
pauses "crashes at the start do" '(0 ){6}2 4' g 8 0 core-dump SEGV
pauses "many clean exits are allowed" '(0 ){31}2 4' h 33 1 success 0
pauses "a service that does not record its end backs off too" '(0 ){31}2 4' i 33 0

host exec cc1 touch /run/interrupt
pauses "a stop during the pause resets the count" '1 0 0' i 3 0 signal TERM

host exec cc1 sh -c 'exec 9>/var/lib/cmonha-ui/lock && flock 9 && : >/run/locked && exec sleep infinity' &
eventually "the lock is taken" host exec cc1 test -e /run/locked
pauses "an apply waits for one second" '0 0 0 1 1' j 5 0 exit-code 1
kill $!
eventually "the lock is free" host exec cc1 flock -n /var/lib/cmonha-ui/lock true
pauses "after an apply that has repaired nothing the pauses continue" 8 j 1 0 exit-code 1

# The reasons of the two HAProxys.
exits 0 cc1 umount /proc/uptime
alone cc1 ui.follow=yes
exits 0 cc1 cmonha-ui apply --force
for each in haproxy:9600 leader:10001; do
	service=${each%:*} port=${each#*:}
	exits 0 cc1 systemctl stop "cmonha-ui-$service"
	exits 0 cc1 cmonha-ui hook "$service-failed"
	silent err
	exits 0 cc1 sh -c "echo nonsense >>/etc/cmonha-ui/$service.cfg && /usr/lib/hosts/launch /run/other.pid listen $port sleep infinity"
	exits 0 cc1 cmonha-ui hook "$service-failed"
	says err "unknown keyword 'nonsense'"
	says err "port $port is in use by"
done

label="the units"
grep -lE '^(RestartSec=(100ms|1s)|StandardInput=socket)$' "$repository"/conf/units/* "$repository"/conf/templates/* >quick
grep -lF 'ExecStartPre=-+/usr/libexec/cmonha-ui-backoff start %n' "$repository"/conf/units/* "$repository"/conf/templates/* >pausing
same quick pausing
