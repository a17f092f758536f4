# shellcheck shell=sh disable=SC2154 # the variables are those of tests/cli/one
# nft tests the administrator's address.nft before any change, where it can.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

nft list ruleset >out 2>err || { skip "an own address.nft: nft does not work here" && return; }

PACKAGED=/usr/share/cmonha-ui/templates/address.nft OWN=/etc/cmonha-ui/templates/address.nft
TYPO='s/tcp dport/tcp dprot/'

# copy SCRIPT: this script of sed makes cc1's own template of the packaged one.
copy() { host exec cc1 sed "$1" $PACKAGED | put cc1 $OWN; }
cluster() { wanted=$1 && shift && exits "$wanted" cc1 env PATH="$here/own" /usr/sbin/cmonha-ui apply --cluster "$@"; }
state() { for node in cc1 cc2; do host exec $node sh -c 'readlink /etc/cmonha-ui/generations/current; nft list ruleset'; done; }
is_refused() {
	says err "nft rejects the new address.nft"
	says err "tcp dprot"
	state >now
	same noted now
}

LAB_UI=ccmgr HOSTS_ELECTIONS=no host up cc1 cc2
give_nft cc1 cc2
give_ssh cc1 cc2
start_controllers "cc1 cc2"
for node in cc1 cc2; do
	configure $node "cc1 cc2" ui.forward=81:443 ui.follow=no ui.stats=off
	exits 0 $node cmonha-ui apply
done

state >noted
copy "$TYPO"
exits 69 cc1 cmonha-ui apply
is_refused
cluster 69 --dry-run
is_refused
cluster 69
is_refused
exits 1 cc2 test -e $OWN

# This is right for nft's parser, but not for the kernel.
copy "\$a add rule inet cmonha_ui no_such_chain accept"
exits 69 cc1 cmonha-ui apply
says err "nft rejects the new address.nft"

copy "\$a add counter inet cmonha_ui ours"
exits 0 cc1 sed -i '1s/^/\xef\xbb\xbf/; s/$/\r/' $OWN
# The other nodes try a page that needs repair in the same way.
printf '\357\273\277HTTP/1.0 503 No leader\r\n\r\nours\r\n' | put cc1 "${OWN%/*}/no-leader.http"
cluster 0
for node in cc1 cc2; do
	exits 0 $node systemctl restart cmonha-ui-address
	exits 0 $node nft list counter inet cmonha_ui ours
done

# A node that has applied the same file with other line ends has nothing that the others lack.
exits 0 cc2 sed -i 's/\r$//' $OWN
exits 0 cc2 cmonha-ui apply
sum_on() { host exec "$1" jq -ce '.files[0] | [.lines, .sum // error]' /run/cmonha-ui/shared-files.json; }
is "both report the same file" test "$(sum_on cc2 || echo none)" = "$(sum_on cc1)"
cluster 0

# An unchanged template is tested again when it renders to something else.
copy "\$a {{#preempt}}tcp dprot{{/preempt}}"
exits 0 cc1 cmonha-ui apply
state >noted
exits 0 cc1 sed -i '/^\[cluster\]/a preempt = yes' $CONF
exits 69 cc1 cmonha-ui apply
is_refused
exits 0 cc1 sed -i '/^preempt = yes/d' $CONF

# An nft that may not use the kernel, as in a container, and one that is missing, judge nothing.
copy "\$a add counter inet cmonha_ui unjudged"
exits 0 cc1 setpriv --bounding-set -net_admin cmonha-ui apply
exits 0 cc1 grep -q unjudged /etc/cmonha-ui/address.nft
exits 0 cc1 rm /usr/sbin/nft
copy "$TYPO"
exits 0 cc1 cmonha-ui apply

# An upgrade does not fail for a template that was in force before it.
give_nft cc1
exits 0 cc1 sh -c "echo '# a new version renders this' >>/etc/cmonha-ui/generations/current/templates/address.nft"
exits 0 cc1 cmonha-ui apply --upgrade
exits 0 cc1 grep -q 'a new version' /etc/cmonha-ui/address.nft
