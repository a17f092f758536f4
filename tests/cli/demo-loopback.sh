# shellcheck shell=sh
# The story that `make demo` tells where there are no namespaces.
# shellcheck disable=SC2154,SC2034 # the variables are those of `one`

if ! command -v haproxy >/dev/null; then
	skip "the demo on loopback: haproxy is not installed"
	return
fi

label="the demo on loopback"
mkdir own
chmod 0755 "$scratch" .
TMPDIR=$here/own "$repository/tests/demo/loopback" "${tool%/*}/installed" >out 2>err
is "it succeeds" test $? -eq 0
says out 'keepalived is left out'
says out '[node cc3]'
is "the leader's check answers 200" grep -Eq 'cc1: HTTP/1.1 200 .* This node is a leader' out
is "a follower's check answers 503" grep -Eq 'cc2: HTTP/1.1 503 .* This node is a follower' out
is "the URL shows the first leader" grep -Eq 'at first: +the page of cc1' out
is "the URL follows the leader" grep -Eq 'moves to cc2: +the page of cc2' out
is "the URL shows the successor of a dead leader" grep -Eq 'cc2 dies.* the page of cc[13]' out
is "no file is left" rmdir own
silent err
