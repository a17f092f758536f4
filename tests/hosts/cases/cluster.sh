# shellcheck shell=sh
# What `apply --cluster` decides without ssh: its options, and its agent on the node where it is typed. The lab's cases
# `cluster` and `cluster-failures` have the other nodes.
# shellcheck source=../functions.sh disable=SC2154 # the variables are those of tests/cli/one
. "$repository/tests/hosts/functions.sh"

for words in "--skip cc1" --overwrite "--cluster --node cc1" "--cluster --config good.conf" "--cluster --root image" "--cluster --wait" \
	"--cluster --no-start" "--cluster --upgrade"; do
	# shellcheck disable=SC2086 # two or three words
	expect 64 apply $words
	says err --cluster
done

host up cc1
alone cc1 ui.follow=no
exits 64 cc1 cmonha-ui apply --cluster --skip cc9
says err 'has no node "cc9"'
exits 64 cc1 cmonha-ui apply --cluster --skip cc1 --skip cc2 --skip cc3
says err 'leaves no node'

# No sshd runs on the other addresses, or ssh is not installed. These nodes have no health check yet, and one of them may lead.
host up cc2 cc3
exits 69 cc1 cmonha-ui apply --cluster
lacks err 'add --skip'
says err 'no node was changed'

exits 0 cc1 cmonha-ui apply --cluster --dry-run --skip cc2 --skip cc3
says out 'cc1: would change'
says out '/etc/cmonha-ui/stats.passwords is new'
exits 0 cc1 ls -A /etc/cmonha-ui
lines out 1

exits 75 cc1 flock /run/cmonha-ui/cluster.lock cmonha-ui apply --cluster --skip cc2 --skip cc3
says err 'another "apply --cluster" is running'

# A step out of order does nothing.
echo 'cmonha-ui:{"step":"apply"}' | put cc1 /run/request
exits 0 cc1 sh -c 'cmonha-ui hook cluster-agent </run/request'
says out '"status":76'

# A command that names no key gets no files.
printf 'cmonha-ui:{"step":"%s"}\n' lock export | put cc1 /run/request
exits 0 cc1 sh -c 'cmonha-ui hook cluster-agent </run/request'
is "both steps are refused" test "$(grep -c '"status":76' out)" = 2
lacks out '"files"'

# No controller runs, so this first apply serves nobody.
exits 69 cc1 cmonha-ui apply --cluster --skip cc2 --skip cc3
says out 'cc1: copied stats.passwords; '
says out "applied: 1 node has the same settings; cc1 has the virtual IP $VIP"
says err "no other node could ask for a page at $VIP"
is "cc1 has the virtual IP" holds cc1

# This node's own apply gives the others no check. A node that is off cannot lead, though.
exits 69 cc1 cmonha-ui apply --cluster
lacks err 'add --skip'
host power-off cc2
host power-off cc3
exits 69 cc1 cmonha-ui apply --cluster
says err 'add --skip cc2 --skip cc3'

printf 'admin only\n' | put cc1 /etc/cmonha-ui/stats.passwords
exits 78 cc1 cmonha-ui apply --cluster --skip cc2 --skip cc3
says err 'cc1: /etc/cmonha-ui/stats.passwords: the line "stats PASSWORD" is missing'
