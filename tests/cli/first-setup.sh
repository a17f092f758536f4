# shellcheck shell=sh
# Needs: hosts
# The commands with which --help ends, and what verify tells a newcomer between them.
# shellcheck source=../hosts/functions.sh disable=SC2154 # the variables are those of `one`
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
says out 'warning: no cluster file is applied on this node: run "cmonha-ui apply --cluster", or'
exits 1 cc1 cmonha-ui verify --json
is "the JSON has that problem alone" jq -e '[.problems[].kind] == ["never-applied"] and .seen == []' out
types 0 "$(step 2)"
types 0 "$(step 3)"
says out 'verify: OK'

exits 0 cc3 cmonha-ui remove
exits 1 cc3 cmonha-ui verify
says out 'run "cmonha-ui apply --cluster" on a node that is already configured'
types 1 "$(step 3)"
is "what has passed comes first, and the problems last: $(prefixes)" expr "$(prefixes)" : 'ok \(note \)\?\(critical \)\?warning verify$'
is "the last line says that it has failed" test "$(tail -n 1 out)" = 'verify: FAILED'
types 0 "$(step 2)"
exits 0 cc3 cmonha-ui verify
