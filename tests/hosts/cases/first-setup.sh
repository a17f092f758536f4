# shellcheck shell=sh
# The commands with which --help ends, and what verify tells a newcomer between them.
# shellcheck source=../functions.sh disable=SC2154 # the variables are those of tests/cli/one
. "$repository/tests/hosts/functions.sh"

# types STATUS COMMAND: root runs it on cc1, and needs no sudo.
types() { exits "$1" cc1 env PATH="$here/own:/usr/bin" sh -c "${2#sudo }"; }
step() { sed -n "$1s/^ *//p" steps; }
prefixes() { cut -d: -f1 out | uniq | xargs; }

LAB_UI=ccmgr HOSTS_ELECTIONS=no host up cc1 cc2 cc3
give_ssh cc1 cc2 cc3
start_controllers 'cc1 cc2 cc3'
exits 0 cc1 cmonha-ui --help
sed '1,/^A first setup/d' out | sed '/\\$/ { N; s/\\\n//; }' >steps
lines steps 3

types 0 "$(step 1)"
types 1 "$(step 3)"
lines out 2
says out 'warning: no cluster file is applied on this node: if no node is set up yet, run "cmonha-ui apply --cluster" on'
exits 1 cc1 cmonha-ui verify --json
is "the JSON has that problem alone" jq -e '[.problems[].kind] == ["never-applied"] and .seen == []' out
types 0 "$(step 2)"
types 0 "$(step 3)"
says out 'verify: OK'
lacks err 'still waiting'
exits 0 cc1 cmonha-ui status
lacks out Kubernetes

# While users are served, a node that ssh does not reach can be left out.
mv pid.cc3 pid.away
types 69 "$(step 2)"
says err 'add --skip cc3'
types 0 "$(step 2) --skip cc3"
mv pid.away pid.cc3

exits 0 cc3 cmonha-ui remove
exits 1 cc3 cmonha-ui verify
says out 'run "cmonha-ui apply --cluster" on a node that is already configured'
types 1 "$(step 3)"
is "what has passed comes first, and the problems last: $(prefixes)" expr "$(prefixes)" : 'ok \(note \)\?\(critical \)\?warning verify$'
is "the last line says that it has failed" test "$(tail -n 1 out)" = 'verify: FAILED'
types 0 "$(step 2)"
exits 0 cc3 cmonha-ui verify

exits 0 cc1 cmonha-ui status --cluster
grep -E '^(NODE|cc[123]) ' out >table
lines table 4
is "the table fits 80 columns" test "$(wc -L <table)" -le 80

# The self-signed certificate nears its end, and is renewed from another node than the one that has made it.
"$repository/tests/lab/issue-certificate" soon '+10 days' 2>err
cat soon.crt soon.key | put cc1 /etc/cmonha-ui/certificate.pem
types 0 "$(step 2) --overwrite"
eventually "the expiry is announced" reports cc2 'any(.problems[]; .kind == "certificate-expiring")'
reported cc2 '.problems[] | select(.kind == "certificate-expiring")' | jq -r .remedy | grep -o 'cmonha-ui [^"]*' >advised
lines advised 2
exits 0 cc2 env PATH="$here/own:/usr/bin" sh -e "$here/advised"
eventually "the advised commands end the warning on all nodes" host exec cc3 cmonha-ui status --cluster

# A node that is down delays the results by more than ten seconds.
host power-off cc3
host exec cc2 cmonha-ui verify --json >json 2>json.err &
exits 1 cc1 cmonha-ui verify
says err 'cmonha-ui: still waiting for '
is_not "that is not part of the results" grep 'still waiting' out
wait $!
is_not "a program that asks for JSON is not told" grep 'still waiting' json json.err
