# shellcheck shell=sh
# What leader.cfg does with requests and replies, on the leader port and on rpc_address. The cases are in leader_port.py.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

# cases NAME…: runs these classes, or single tests, on cc1.
cases() {
	for name; do
		exits 0 cc1 python3 -IB "$repository/tests/hosts/cases/leader_port.py" "$name"
		[ "$status" -eq 0 ] || cat err
	done
}

# cc1 is alone, so its controller leads whenever a case makes it say so.
host up cc1
host exec cc1 systemctl start cmon
exits 0 cc1 /usr/lib/hosts/cmon-simctl step-down
exits 0 cc1 /usr/lib/hosts/cmon-simctl fault claim-leader
alone cc1 check.quorum=no ui.rpc_address=yes
exits 0 cc1 cmonha-ui apply
eventually "cc1 gets the virtual IP" holds cc1
cases Replies Reads ChangedPassword Leavers Abandoned Slow
