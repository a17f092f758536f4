# shellcheck shell=sh disable=SC2154 # the variables of tests/cli/one
# Programs that print megabytes, or never stop: a firewall with many bans, and a long journal. late-listings.sh has the slow ones.
# shellcheck source=../listings.sh
. "$repository/tests/hosts/listings.sh"

host up cc1
configure cc1 "cc1 cc2" ui.forward=81:443

# The last chain shows that firewalld runs, and is listed after the bans.
give_program /usr/sbin/nft <<'END'
[ "$*" = "--terse list ruleset" ] || exit 0
printf 'table ip filter {\n\tchain f2b-sshd {\n\t\ttype filter hook input priority 0;\n'
yes '		ip saddr 198.18.0.1 counter packets 0 bytes 0 reject' | head -n 20000
printf '\t}\n}\ntable inet firewalld {\n\tchain filter_INPUT {\n\t\ttype filter hook input priority 10;\n\t\treject\n\t}\n}\n'
END
check_live
says out "firewalld does not let users in"
lacks out "$UNTRIED"
host exec cc1 rm /usr/sbin/nft

give_journal 300 'exit'
report_journal
is "all 1000 entries are kept, in their order" has_entries 1
give_journal 20000 'exit'
report_journal
says journal "(printed too much output)"
is "the newest entries are kept, in their order" has_entries 200
says journal "BEGIN PRIVATE KEY-----********-----END PRIVATE KEY"

# Our own nftables table counts as changed only by a whole listing.
give_table() { echo "case \$* in *'list table'*) $1 ;; *'insert rule'*) exit 1 ;; esac" | give_program /usr/sbin/nft; }
give_table 'echo rules'
exits 0 cc1 cmonha-ui apply --force
exits 0 cc1 systemctl stop cmonha-ui-watch.service cmonha-ui-inspect.service
give_table 'exec yes'
exits 0 cc1 cmonha-ui hook firewall-changed
lacks err "loading it again"
give_table 'echo other rules'
exits 0 cc1 cmonha-ui hook firewall-changed
says err "loading it again"
