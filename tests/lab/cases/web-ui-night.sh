# shellcheck shell=bash
# A bad night: failures for NIGHT_MINUTES, and at least one of each kind. A user who opens a new connection five times a second is
# the judge of the incidents that each node reports afterwards. See web-ui.sh.

NIGHT=$LAB_RUN/night
FAILURES=(election both_lose_power disk_is_full web_uis_stop follower_loses_power majority_is_lost node_is_replaced holder_is_cut_off
	holder_freezes leader_is_patched haproxy_is_killed all_lose_power web_uis_hang leader_hangs holder_drops_users holder_loses_socket)

post() {
	node_exec client curl -skL -m 25 --connect-timeout 0.9 --compressed -b "$NIGHT/cookies" -H 'Sec-Fetch-Site: same-origin' \
		-H 'Sec-Fetch-Mode: cors' -H 'Content-Type: application/json' -d "$2" "$SITE$1" "${@:3}"
}

# Notes the time of an answer with data. One try at a time logs in again, and a login that succeeds at once is no wait.
try_once() {
	local reply now
	reply=$(post /single/v2/clusters '{"operation":"getAllClusterInfo"}' -w ' %{http_code}') || return 0
	now=$((${EPOCHREALTIME/[.,]/} / 1000))
	if [[ $reply = *answered_by* ]]; then
		echo "$now" >>"$NIGHT/answers"
	elif [[ $reply = *' 401' ]] && mkdir "$NIGHT/login" 2>/dev/null; then
		if post /proxy/auth/login '{"username":"dba","password":"secret"}' -f -c "$NIGHT/new" >/dev/null; then
			mv "$NIGHT/new" "$NIGHT/cookies"
			((${EPOCHREALTIME/[.,]/} / 1000 - now > 2000)) || echo "$now" >>"$NIGHT/answers"
		fi
		rmdir "$NIGHT/login"
	fi
}

work() {
	while [ -e "$NIGHT/working" ]; do
		try_once &
		sleep 0.2
	done
	wait
}

lead_and_hold() { make_leader "$(holder)" && calm && holder; }
has_answer_since() { [ "$(tail -n 1 "$NIGHT/answers")" -gt "$1" ]; }
calm() {
	wait_until 15 plugin_has '^CMONHA OK' || wrong "the cluster does not recover: $(plugin)"
	wait_until 5 has_answer_since "$(date +%s%3N)" || wrong "the user gets no data"
	sleep 8
}
# away_for SECONDS NODE
away_for() { "$LAB" power-off "$2" && sleep "$1" && "$LAB" boot "$2"; }
unit() { node_exec "$1" systemctl "${@:2}"; }

election() { unit "$(settled_leader)" restart cmon; }
both_lose_power() { away_for 15 "$(lead_and_hold)"; }
follower_loses_power() { away_for 10 "$(other "$(lead_and_hold)")"; }
web_uis_stop() { on_all unit stop cmon-proxy && sleep 10 && on_all unit start cmon-proxy; }
holder_is_cut_off() { "$LAB" cut "$(lead_and_hold)" silent && sleep 25 && "$LAB" heal; }
holder_freezes() { "$LAB" freeze "$(holder)" 12; }
haproxy_is_killed() { "$LAB" kill "$(holder)" cmonha-ui-haproxy.service && sleep 5; }
signal() { "$LAB" kill "$@"; }
web_uis_hang() { on_all signal cmon-proxy.service STOP && sleep 12 && on_all signal cmon-proxy.service CONT; }
leader_hangs() { signal "$(settled_leader)" cmon.service STOP && sleep 20 && on_all signal cmon.service CONT; }
holder_loses_socket() { node_exec "$(holder)" rm /run/cmonha-ui/chroot/81-secure.sock && sleep 20; }

unknown_ms() { node_exec cc1 cmonha-ui history --json | jq .availability.unknown_ms; }

# The holder's own requests pass, so this time is unknown. COMPARE finds a moment of it in the file "disputed".
holder_drops_users() {
	local node before
	node=$(holder) before=$(unknown_ms)
	node_exec "$node" nft "add table inet night; add chain inet night in { type filter hook input priority 0; }
		add rule inet night in iifname eth1 ip daddr $LAB_VIP tcp dport { 80, 81, 443 } drop"
	sleep 5 && date +%s%3N >>"$NIGHT/disputed" && sleep 5
	node_exec "$node" nft delete table inet night
	[ "$(unknown_ms)" -ge $((before + 8000)) ] || wrong "the time in which users were dropped is not unknown"
}

majority_is_lost() {
	local leader
	leader=$(settled_leader)
	unit "$leader" stop cmon && unit "$(other "$leader")" stop cmon && sleep 20 && on_all unit start cmon
}

# The last blocks of its records are filled too.
disk_is_full() {
	local node
	node=$(holder)
	# shellcheck disable=SC2016 # for the inner shell
	node_exec "$node" sh -c 'cd /var/lib/cmonha-ui/events && for file in watcher days/2* days/spans/*; do
		yes "" | head -c $((4096 - $(stat -c %s "$file") % 4096)) >>"$file"; done
		systemd-run -q --unit filler sh -c "while :; do cat /dev/zero >>/var/filler 2>/dev/null; sleep 0.2; done"'
	wait_until 5 plugin_has 'space' || wrong "the disk of $node does not fill up"
	election && sleep 15
	node_exec "$node" sh -c 'systemctl stop filler && rm /var/filler'
}

node_is_replaced() {
	local node
	node=$(holder)
	node_exec "$node" tar -cC /etc/cmonha-ui cluster.conf certificate.pem >"$NIGHT/files.tar"
	"$LAB" power-off "$node" && sleep 10 && "$LAB" reinstall "$node" && "$LAB" boot "$node"
	node_exec "$node" sh -c 'mkdir -p /etc/cmonha-ui && tar -xC /etc/cmonha-ui' <"$NIGHT/files.tar"
	"$LAB" install "$node"
}

leader_is_patched() {
	local node
	node=$(lead_and_hold)
	node_exec "$node" cmonha-ui drain --reason 'new kernel' && sleep 15
	"$LAB" shutdown "$node" && sleep 5 && "$LAB" boot "$node" && node_exec "$node" cmonha-ui undrain
}

all_lose_power() {
	local node
	for node in "${NODES[@]}"; do "$LAB" power-off "$node"; done
	for node in "${NODES[@]}"; do "$LAB" boot "$node" --no-wait; done
	for node in "${NODES[@]}"; do "$LAB" boot-wait "$node"; done
}

night_passes() {
	local end=$((SECONDS + ${NIGHT_MINUTES:-0} * 60)) count=0
	mkdir "$NIGHT" && touch "$NIGHT"/{working,cookies,disputed} && echo 0 >"$NIGHT/answers"
	make_certificate
	with_keys "$CERTIFICATE" 'shared_login = yes'
	trap 'rm -f "$NIGHT/working"' EXIT
	work &
	calm
	# A wait is measured from the answer before it, and the first outage may begin before the next try.
	tail -n 1 "$NIGHT/answers" >"$NIGHT/begin"
	while ((count < ${#FAILURES[@]} || SECONDS < end)); do
		echo "$(date +%s%3N) ${FAILURES[count % ${#FAILURES[@]}]}" >>"$NIGHT/failures"
		quietly "${FAILURES[count++ % ${#FAILURES[@]}]}"
		calm
	done
	rm "$NIGHT/working"
	wait
}

# The waits are the times between two answers, less the pause between two tries.
# shellcheck disable=SC2016 # for jq
COMPARE='
def seconds: . / 100 | round / 10;
def overlaps($other): .begin < $other.end and $other.begin < .end;
($answers | sort | map(select(. >= $begin)) | [.[:-1], .[1:]] | transpose | map({begin: (.[0] + 200), end: .[1]} |
	.length = .end - .begin | select(.length > 300))) as $waits |
[.incidents[] | select(.waited_ms > 0 and .outage_began_ms > $begin) |
	{begin: .outage_began_ms, end: (.outage_began_ms + .waited_ms), length: .waited_ms, text}] as $told |
($waits[] | select(.length > 4000) | . as $wait | select(any($disputed[]; . > $wait.begin and . < $wait.end) | not) |
	[$told[] | select(overlaps($wait))] |
	(if length == 1 and (.[0].length - $wait.length | fabs) <= 2000 then "right" else "WRONG" end) +
	" at \($wait.begin): waited \($wait.length | seconds) s, told \(map("\(.length | seconds) s (\(.text))"))"),
($told[] | . as $incident | ([$waits[] | select(overlaps($incident)).length] | add // 0) as $met | select(.length - $met > 2000) |
	"WRONG at \(.begin): told \(.length | seconds) s (\(.text)), waited \($met | seconds) s")'

incidents_are_right() {
	node_exec "$1" cmonha-ui history --json >"$NIGHT/$1.json" || wrong "history fails"
	jq -r --slurpfile answers "$NIGHT/answers" --slurpfile disputed "$NIGHT/disputed" \
		--argjson begin "$(cat "$NIGHT/begin")" "$COMPARE" "$NIGHT/$1.json" >"$NIGHT/verdict"
	[ "$1" != cc1 ] || sed 's/^/      /' "$NIGHT/verdict"
	! grep WRONG "$NIGHT/verdict" || wrong "the failures were: $(xargs <"$NIGHT/failures")"
	[ "$(grep -c '^right' "$NIGHT/verdict")" -ge 6 ] || wrong "the user has met too few outages"
}

# outages_are_unchanged TOLERANCE_MS: the loss of two nodes is an incident that goes on, and only that one is new.
outages_are_unchanged() {
	jq -c '[.incidents[].waited_ms | select(. > 0)]' "$NIGHT/cc1.json" >"$NIGHT/lengths"
	node_exec cc1 cmonha-ui history --json | jq -c '[.incidents[] | select(.ongoing | not).waited_ms | select(. > 0)]' >>"$NIGHT/lengths"
	jq -se --argjson tolerance "$1" 'length == 2 and all(transpose[]; all and max - min <= $tolerance)' "$NIGHT/lengths" >/dev/null
}

# With the other nodes off, the node has only its own records. It stores the spans that they were still measuring when they have
# missed two queries. Until then, its own requests alone date the end of the last outage.
one_node_knows_all() {
	"$LAB" power-off cc2 >/dev/null && "$LAB" power-off cc3 >/dev/null
	outages_are_unchanged 2000 || wrong "the outages in ms, before and just after the loss: $(xargs <"$NIGHT/lengths")"
	wait_until 10 outages_are_unchanged 0 || wrong "the outages in ms, before and now: $(xargs <"$NIGHT/lengths")"
}

t_run "the cluster recovers from each failure" night_passes
for node in "${NODES[@]}"; do t_run "the incidents of $node are the outages that the user has met" incidents_are_right "$node"; done
t_run "one node alone knows them all" one_node_knows_all
