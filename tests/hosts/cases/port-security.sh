# shellcheck shell=sh
# The switch passes only what a port may send, as in a cloud.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"
# shellcheck source=../switch.sh
. "$repository/tests/hosts/switch.sh"

has_filters || return 0
create_nodes
port_security
apply_all
eventually "cc2 measures" host exec cc2 jq -e '.current.kind == "passed"' /run/cmonha-ui/history/live.json
eventually "cc3 is a standby" reports cc3 '.vrrp.state == "backup" and .problems == []'
record_moves

label="the port of cc2 may not use the virtual IP"
withhold cc2
exits 0 cc1 cmonha-ui drain
eventually "cc2 says what it has found" warns cc2 'has arrived since it took'
eventually "the virtual IP goes on to cc3" has_moved 'cc2 cc3'
is "that takes 30 s at most" test "$(held_for)" -le 30000
eventually "a user is served" is_served
exits 0 cc1 sh -c 'cmonha-ui undrain >/dev/null && cmonha-ui history --incidents --json'
is "the downtime of the drain is not given as none" jq -e '.incidents | map(select(.planned)) | length == 1 and .[0].waited_ms != 0' out
allow cc2

label="a security group drops VRRP"
eventually "cc1 is a standby" reports cc1 '.vrrp.state == "backup"'
switch_drops 'ip protocol 112'
for node in cc1 cc2; do
	eventually "$node leaves the virtual IP to cc3" reports $node '.vrrp.state == "fault" and any(.problems[]; .kind == "unheard-holder")'
done
is "one node has the virtual IP" has_one_holder
on cc1 cmonha-ui verify
says out 'no router or proxy ARP may lie between them'
switch_passes
eventually "cc1 is a standby again" reports cc1 '.vrrp.state == "backup"'
