#include "base/member.h"
#include "s9s/client.h"
#include "s9s/s9s.h"
#include "s9s/s9s_poller.h"
#include "verify/verification.h"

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

/* In a pool, or alone, a controller needs no role. */
static bool
lacks_needed_role(const json_t *status)
{
	const json_t *problems = member(status, "problems");

	return (!member_text(status, "controller.word") ||
		   member_is(status, "claim", role_name(ROLE_UNKNOWN))) &&
	       (findings_count(problems, "controller") ||
		   findings_count(problems, "mode-assumed"));
}

void
verify_controllers(struct verification *verification)
{
	for (size_t i = 0; i < verification->cluster->node_count; i++) {
		const json_t *status = verification->answers[i].status;
		const char *word = member_text(status, "controller.word");

		/* These nodes report their problem themselves. */
		if (!json_is_integer(member(status, "controller.reply_ms")) ||
		    lacks_needed_role(status))
			continue;
		json_array_append_new(verification->seen,
		    json_sprintf("controller of %s: %s, %s by %s, replies in %lld ms",
			verification->cluster->nodes[i].name, describe_mode(status),
			word ? FORMAT("role \"%s\"", word) : "no role",
			member_is(status, "source", "s9s") ? "s9s" : "ping",
			member_integer(status, "controller.reply_ms")));
	}
}

static bool
is_listed_leader(const struct s9s_result *result, const struct node *node)
{
	struct address address;

	return (!address_parse(result->leader_address, &address) &&
		   address_equal(&address, &node->address)) ||
	       streq(result->leader_name, ADDRESS_TEXT(&node->address)) ||
	       s9s_name_fits(result->leader_name, node->name);
}

void
verify_judge_s9s(struct verification *verification, const struct s9s_result *result)
{
	const struct cluster *cluster = verification->cluster;
	const char *leader =
	    *result->leader_name ? result->leader_name : result->leader_address;
	AUTO(text) claimants = {0};
	bool agrees = true;

	if (!result->has_list) {
		finding_add(verification->findings, "untried", NULL,
		    "s9s could not be compared with the checks (%s)",
		    result->reply.detail);
		return;
	}
	FOR_EACH_NODE (node, cluster) {
		const json_t *status =
		    verification->answers[node - cluster->nodes].status;
		bool claims = member_is(status, "claim", "leader");

		/* A single controller may call itself the leader, and list nobody. */
		if (!status ||
		    member_is(status, "controller.mode", mode_name(MODE_SINGLE)))
			continue;
		if (claims)
			text_add_item(&claimants, node->name);
		agrees &= claims == is_listed_leader(result, node);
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

static void
recommend_account(struct verification *verification, const struct config *config)
{
	struct login login;

	client_find_login(config, &login);
	if (!login.is_own || !login.has_key)
		finding_add(verification->findings, "s9s-account", NULL,
		    "the role comes from s9s, which has no key in s9s_home; a visitor who "
		    "mistypes the password of its account three times can end all service");
}

static bool
leads_elsewhere(const struct verification *verification, const json_t *own)
{
	FOR_EACH (answer, verification->answers, verification->cluster->node_count)
		if (member_is(answer->status, "claim", "leader"))
			return !member_is(own, "claim", "leader");
	return false;
}

/*
 * Runs s9s through the s9s poller, so that this login counts among the few that may
 * fail.
 */
void
verify_s9s(struct verification *verification)
{
	AUTO_FREE struct config *config = NULL;
	struct list_demand demand;
	const json_t *status;
	struct s9s_result result;

	if (geteuid() != 0 || !s9s_is_installed())
		return;
	config = config_create(&(struct config_options){.root = ""});
	if (!config->root_lists || config->unusable != REASONS)
		return;
	status =
	    verification->answers[verification->self - verification->cluster->nodes]
		.status;
	demand = s9s_poller_find_demand(config);
	demand.spares_password = leads_elsewhere(verification, status);
	s9s_poller_ask_once(config, demand, false, &result);
	verify_judge_s9s(verification, &result);
	if (member_is_true(status, "s9s.needed") &&
	    member_is(status, "controller.mode", mode_name(MODE_HA)))
		recommend_account(verification, config);
}
