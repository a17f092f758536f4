# shellcheck shell=sh disable=SC2034,SC2086,SC2154 # the variables are those of ./one, and some are lists of words
# If a command that changes something fails, its last line says so. The other commands end as they like.

CHANGING='apply certificate drain init remove report retry-s9s rollback undrain'
LOOKING='check diff help history pins render status targets verify version'

expect 0 help
is "every command is in one of the two lists" \
	test "$(sed -n 's/^  \([a-z][a-z0-9-]*\)  .*/\1/p' out | sort | xargs)" = "$(printf '%s\n' $CHANGING $LOOKING | sort | xargs)"

for name in $CHANGING; do
	expect 64 $name --no-such-option
	has_failed $name
	expect 0 $name --help
	silent err
done
for words in $LOOKING 'apply --dry-run' 'rollback --list'; do
	expect 64 $words --no-such-option
	lacks err 'has failed'
done

# Each fails in its own work, here for lack of rights.
tool_for_nobody
for words in apply 'certificate --enable' drain remove report retry-s9s rollback undrain \
	'init --vip 10.0.0.200 --node cc1=10.0.0.101 --config /proc/cluster.conf' \
	"render --all --config good.conf --templates $repository/build/templates --output /proc/out"; do
	label="cmonha-ui $words, not as root"
	as_nobody bin/cmonha-ui $words >out 2>err
	has_failed "${words%% *}"
done

# A link that leads out of the image ends the program from within a function.
image
rm -r image/var/lib/cmonha-ui
ln -s "$here" image/var/lib/cmonha-ui
for name in apply certificate remove rollback; do
	expect 69 $name --root "$here/image"
	has_failed $name
done

# In a log of both streams, the line also follows what the command has printed to its standard output.
image
expect 0 certificate --root "$here/image"
label="cmonha-ui certificate --enable, which cannot write the cluster file"
(trap '' XFSZ && ulimit -f 0 && "$tool" certificate --enable --root "$here/image" 2>&1) | cat >err
says err 'Kept the certificate'
has_failed certificate
