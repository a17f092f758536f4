# shellcheck shell=sh
# help, version, and that the manual pages know every command, key and variable.

expect 0
says out "usage: cmonha-ui COMMAND"
says out "shows the ClusterControl leader's data"
silent err
cp out overview
for words in help --help -h; do
	expect 0 $words
	same out overview
done
commands=$(sed -n 's/^  \([a-z][a-z0-9-]*\)  *[a-z].*/\1/p' overview)
for name in init check render diff apply status targets remove help version; do
	is "it lists $name" grep -qE "^  $name " overview
done
is "the summaries begin in one column" test "$(grep -oE '^  [a-z]+ +' overview | awk '{ print length }' | sort -u | wc -l)" = 1
is "the commands are in four groups" test "$(grep -E '^[A-Z][a-z ]+:$' overview | xargs)" = 'Set up: Watch: Maintain: Other commands:'
for name in drain undrain remove retry-s9s; do
	expect 64 $name cc2
	says err "$name acts on the node where it runs"
done
for name in $commands; do
	expect 0 help "$name"
	says out "usage: cmonha-ui $name"
	silent err
	expect 64 "$name" --no-such-option
	case $name in
	help | hook | version) ;;
	*)
		expect 0 "$name" --help
		says out "usage: cmonha-ui $name"
		expect 64 "$name" no_such_word two
		silent out
		says err "usage: cmonha-ui $name"
		;;
	esac
done
expect 0 help config
for key in vip interface virtual_router_id advert_interval lost_adverts preempt forward stats cut_sessions port server \
	source interval deadline quorum rpc_port allow s9s_home services_line address priority roles; do
	says out "    $key = "
done
says out "        Range: 50ms to 10000ms"
expect 64 help bogus
silent out
says err 'there is no help for "bogus"'
expect 64 help init check
expect 0 version
lines out 1
is "it prints the name and the version" grep -qxE 'cmonha-ui [0-9]+\.[0-9]+\.[0-9]+' out
cp out version
for words in --version -V; do
	expect 0 $words
	same out version
done
expect 64 version please
expect 64 bogus
silent out
says err 'cmonha-ui: unknown command "bogus"'
says err '"cmonha-ui help" lists the commands'
expect 64 ''
for typo in Check:check aply:apply stauts:status roll:rollback undrian:undrain; do
	expect 64 "${typo%:*}"
	says err "unknown command \"${typo%:*}\" (did you mean \"${typo#*:}\"?)"
	expect 64 help "${typo%:*}"
	says err "(did you mean \"${typo#*:}\"?)"
done
for word in bogus hok x "$(printf %0100d 0)"; do
	expect 64 "$word"
	lacks err 'did you mean'
done
expect 64 apply --dryrun
says err 'did you mean --dry-run?'
expect 64 check --cofnig=good.conf
says err 'did you mean --config?'
expect 64 check --config
lacks err 'did you mean'
expect 64 init --vip 10.0.0.200 --node cc1=10.0.0.101 --config new.conf --set check.folow=yes
says err 'did you mean ui.follow?'
expect 64 --config good.conf check

# The manuals know every command, every key and every variable of the templates.
if [ -e "$repository/conf/man/cmonha-ui.8.md" ]; then
	label="cmonha-ui.8"
	for name in $commands; do
		is "it documents the command $name" grep -qE "^### .*\b$name\b" "$repository/conf/man/cmonha-ui.8.md"
	done
fi
if [ -e "$repository/conf/man/cmonha-ui.conf.5.md" ]; then
	label="cmonha-ui.conf.5"
	is "it has the list of settings, as make manual writes it" "$repository/conf/man/lists" --check "$tool"
	"$tool" help config | sed -n 's/^    \([a-z_0-9]*\) = .*/\1/p' | sort -u >keys
	sed -n 's/{{[#^]\{0,1\}\([a-z_0-9]*\)}}/\n<\1>\n/gp' "$repository"/build/templates/* |
		sed -n 's/^<\(.*\)>$/\1/p' | sort -u >variables
	while read -r word; do
		is "it documents $word" grep -qE "\b$word\b" "$repository"/conf/man/*.5.md "$repository/conf/template-variables.md"
	done <<END
$(cat keys variables)
END
fi
