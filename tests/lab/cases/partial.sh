# shellcheck shell=bash
# What the cases on half-working nodes share: the README's cluster, a user, and faults of a node that keeps running.
# shellcheck source=common.sh
. "$LAB_DIR/cases/common.sh"

# The manual promises recovery within this time for a partial fault.
RELIEF_SECONDS=30

with_shared_login() {
	make_certificate
	with_keys "$CERTIFICATE" 'shared_login = yes'
	all_well
}

# rule NODE HOOK RULE
rule() { node_exec "$1" nft "add table inet partial; add chain inet partial $2 { type filter hook $2 priority 0; }; add rule inet partial $2 $3"; }
delete_rules() { node_exec "$1" nft 'add table inet partial; delete table inet partial'; }
repair() { on_all delete_rules && all_well; }

# The request fills a frame.
user_works() { browser -m 2 -d "{\"operation\":\"getAllClusterInfo\",\"padding\":\"$(printf %02000d 0)\"}" "$SITE/single/v2/clusters" | grep -q answered_by; }
new_login() { rm -f "$LAB_RUN/cookies" && shows "$(settled_leader)"; }
users_node() { awk '$6 == "cmonha.node" { print $7 }' "$LAB_RUN/cookies"; }

# relieved CONDITION...: the condition holds in time, and the user works with the same login.
relieved() {
	local since=$SECONDS
	within "$RELIEF_SECONDS" holds_and_works "$@" || wrong "not within $RELIEF_SECONDS s: $*; the virtual IP is on $(vip_holders | xargs): $(plugin)"
	echo "      served again after $((SECONDS - since)) s"
}
# The user keeps trying, since a closed port moves nothing otherwise.
holds_and_works() { user_works && "$@"; }

main_pid() { node_exec "$1" systemctl show -p MainPID --value "$2"; }
was_restarted() { status_has "$1" "any(.notes[]; .kind == \"restarted\" and (.text | contains(\"$2\")))"; }
