# shellcheck shell=sh disable=SC2154 # the variables are those of tests/cli/one
# A site's /etc/nftables.conf includes address.nft, and is reloaded while cmonha-ui-address.service loads the table too.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

nft list ruleset >out 2>err || { skip "a replaced table: nft does not work here" && return; }

has_added_rule() { [ "$(host exec cc1 nft list chain inet cmonha_ui before_redirection | grep -c 'fib daddr')" = 1 ]; }

HOSTS_ELECTIONS=no host up cc1
give_nft cc1
configure cc1 "cc1 cc2" ui.forward=81:443 ui.follow=no ui.stats=off
exits 0 cc1 cmonha-ui apply --force
exits 0 cc1 systemctl stop cmonha-ui-watch.service cmonha-ui-inspect.service
is "the table has the added rule" has_added_rule
exits 0 cc1 cmonha-ui hook firewall-changed
lacks err "loading it again"

# The site's reload comes once, right after the rule was added.
exits 0 cc1 sh -c 'mv /usr/sbin/nft /usr/sbin/nft.whole && touch /run/reload-is-due'
put cc1 /usr/sbin/nft <<'END'
#!/bin/sh
/usr/sbin/nft.whole "$@" || exit
case $* in *'insert rule'*)
	! rm /run/reload-is-due 2>/dev/null || /usr/sbin/nft.whole 'flush ruleset; include "/etc/cmonha-ui/address.nft"'
esac
END
exits 0 cc1 chmod 755 /usr/sbin/nft
exits 0 cc1 systemctl reload cmonha-ui-address
exits 1 cc1 test -e /run/reload-is-due
exits 0 cc1 cmonha-ui hook firewall-changed
says err "loading it again"
eventually "the added rule is back" has_added_rule
