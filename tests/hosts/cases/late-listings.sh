# shellcheck shell=sh disable=SC2154 # the variables of tests/cli/one
# Programs that do not finish within their time limits, which this test has to wait for.
# shellcheck source=../listings.sh
. "$repository/tests/hosts/listings.sh"

LAB_UI=ccmgr host up cc1
start_controllers cc1
configure cc1 "cc1 cc2" ui.forward=81:443
echo 'echo "table ip filter {"; exec sleep 600' | give_program /usr/sbin/iptables-save
check_live
says out "the rules of iptables or nftables $UNTRIED"
host exec cc1 rm /usr/sbin/iptables-save

give_journal 300 'sleep 600'
report_journal
says journal "(timed out)"
is "the newest entries are kept, in their order" has_entries 200
