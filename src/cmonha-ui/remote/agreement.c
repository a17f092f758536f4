#include "remote/agreement.h"

#include "base/member.h"
#include "overview/cluster_state.h"

bool
agreement_has_settings(const struct cluster *cluster, const struct answer *answer)
{
	return member_is(answer->status, "checksum", cluster->checksum) ||
	       member_is(answer->status, "settings", cluster->settings);
}

static struct text *
next_clause(struct text *text)
{
	text_addf(text, "%s", text->length ? "; " : "");
	return text;
}

bool
agreement_judge(const struct cluster *cluster,
    const struct answer answers[static NODES_MAX],
    const bool expected[static NODES_MAX], struct text *text)
{
	const struct cluster_state state = cluster_state_find(cluster, answers);
	AUTO(text) wrong = {0}, well = {0};

	for (size_t i = 0; i < cluster->node_count; i++) {
		const char *name = cluster->nodes[i].name;

		if (expected[i] && !answers[i].status)
			text_addf(next_clause(&wrong),
			    "%s does not report its status (%s)", name,
			    answers[i].fault);
		else if (expected[i] && !agreement_has_settings(cluster, &answers[i]))
			text_addf(
			    next_clause(&wrong), "%s reports other settings", name);
	}
	for (size_t i = 0; i < cluster->vips.count; i++) {
		const struct address *vip = &cluster->vips.at[i].address;
		size_t count = node_mask_count(state.holders[i]);
		AUTO(text) holders = {0};

		cluster_state_add_names(&state, state.holders[i], &holders);
		text_addf(next_clause(count == 1 ? &well : &wrong),
		    "%s %s the virtual IP %s",
		    count ? holders.data : "no node that answers",
		    count > 1 ? "all have" : "has", ADDRESS_TEXT(vip));
	}
	if (cluster_is_balanced(cluster) && !state.holders[0]) {
		text_addf(next_clause(&wrong), "no proxy takes users");
	} else if (cluster_is_balanced(cluster)) {
		cluster_state_add_names(&state, state.holders[0], &well);
		text_addf(&well, " take%s users",
		    node_mask_count(state.holders[0]) > 1 ? "" : "s");
	}
	text_add(text, wrong.length ? &wrong : &well);
	return wrong.length == 0;
}
