# shellcheck shell=sh
# The story that `make demo` tells where the lab cannot boot.
# shellcheck disable=SC2154,SC2034 # the variables are those of tests/cli/one

label="demo --on-hosts"
TMPDIR=$here "$repository/tests/demo/run" --on-hosts >out 2>err
is "the demo succeeds" test $? -eq 0
says out '[node cc3]'
is "the leader's check answers 200" grep -Eq 'cc1: HTTP/1.1 200 .* This node is a leader' out
is "a follower's check answers 503" grep -Eq 'cc2: HTTP/1.1 503 .* This node is a follower' out
is "a node loses power" grep -Eq "the user's node loses power +[0-9.]+ s" out
is "the leader moves" grep -Eq "the leader moves +[0-9.]+ s" out
says out 'The user had nothing to do.'
says out 'status: OK'
lacks out 'note:'
says out 'cmonha-ui remove on every node'
silent err
