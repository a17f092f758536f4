#include <poll.h>

#include "base/member.h"
#include "lister/lister.h"
#include "probe/s9s.h"
#include "probe/timing.h"
#include "verify/verification.h"

#define RETRY_MS 300

static const char *
describe_mode(const json_t *status)
{
	if (member_is(status, "controller.mode", mode_name(MODE_HA)))
		return "CMON HA";
	if (member_is(status, "controller.mode", mode_name(MODE_POOL)))
		return "controller pool";
	if (member_is(status, "controller.mode", mode_name(MODE_SINGLE)))
		return "single controller";
	return "unknown mode";
}

void
verify_controllers(struct verification *verification)
{
	for (size_t i = 0; i < verification->cluster->node_count; i++) {
		const json_t *status = verification->answers[i].status;
		const char *word = member_text(status, "controller.word");
		AUTO(text) line = {0};

		/* Otherwise the node reports why, or is of an earlier version. */
		if (!json_is_integer(member(status, "controller.reply_ms")))
			continue;
		text_addf(&line, "controller of %s: %s, ",
		    verification->cluster->nodes[i].name, describe_mode(status));
		if (word)
			text_addf(&line, "role \"%s\"", word);
		else
			text_addf(&line, "no role");
		text_addf(&line, " by %s, replies in %lld ms",
		    member_is(status, "source", "s9s") ? "s9s" : "ping",
		    member_integer(status, "controller.reply_ms"));
		json_array_append_new(verification->seen, json_string(line.data));
	}
}

static bool
is_listed_leader(const struct listing *listing, const struct node *node)
{
	struct address address;

	return (!address_parse(listing->leader_address, &address) &&
		   address_equal(&address, &node->address)) ||
	       streq(listing->leader_name, ADDRESS_TEXT(&node->address)) ||
	       s9s_name_fits(listing->leader_name, node->name);
}

void
verify_judge_s9s(struct verification *verification, const struct listing *listing)
{
	const struct cluster *cluster = verification->cluster;
	const char *leader =
	    *listing->leader_name ? listing->leader_name : listing->leader_address;
	AUTO(text) claimants = {0};
	bool agrees = true;

	if (!listing->has_list) {
		finding_add(verification->findings, "untried", NULL,
		    "s9s could not be compared with the checks (%s)",
		    listing->reply.detail);
		return;
	}
	FOR_EACH_NODE (node, cluster) {
		const json_t *status =
		    verification->answers[node - cluster->nodes].status;
		/* A single controller may call itself the leader, and list nobody. */
		bool claims =
		    member_is(status, "claim", "leader") &&
		    !member_is(status, "controller.mode", mode_name(MODE_SINGLE));

		if (claims)
			text_add_item(&claimants, node->name);
		if (status &&
		    !member_is(status, "controller.mode", mode_name(MODE_SINGLE)))
			agrees &= claims == is_listed_leader(listing, node);
	}
	if (!agrees)
		finding_add(verification->findings, "s9s-differs", NULL,
		    "s9s lists %s as the leader, but the checks have found %s",
		    *leader ? leader : "nobody",
		    claimants.length ? claimants.data : "none");
	else if (claimants.length)
		json_array_append_new(verification->seen,
		    json_sprintf("s9s agrees that %s leads", claimants.data));
	else
		json_array_append_new(verification->seen,
		    json_string("s9s agrees that no controller that answers leads"));
}

/* By way of the lister, so that this login counts among the few that may fail. */
void
verify_s9s(struct verification *verification)
{
	AUTO_FREE struct config *config = NULL;
	clock_ms_t deadline = clock_now() + S9S_MS;
	struct listing listing;
	struct lister lister;

	if (geteuid() != 0 || !s9s_is_installed())
		return;
	config = config_create(&(struct config_options){.root = ""});
	if (!config->root_lists || config->unusable != REASONS)
		return;
	lister_init(&lister, config);
	while (lister_ask(&lister, &listing) == LISTER_NOT_NOW) {
		if (clock_left(deadline) == 0) {
			listing.has_list = false;
			rpc_reply_set_detail(
			    &listing.reply, "", "other logins are under way");
			break;
		}
		poll(NULL, 0, RETRY_MS);
	}
	verify_judge_s9s(verification, &listing);
}
