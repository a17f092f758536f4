#include "fleet/agreement.h"

#include "overview/view.h"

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
	FOR_EACH_IN (vip, &cluster->vips) {
		AUTO(text) holders = {0};
		size_t count = 0;

		for (size_t i = 0; i < cluster->node_count; i++) {
			if (!view_has_vip(answers[i].status, &vip->address))
				continue;
			text_add_item(&holders, cluster->nodes[i].name);
			count++;
		}
		text_addf(next_clause(count == 1 ? &well : &wrong),
		    "%s %s the virtual IP %s",
		    count ? holders.data : "no node that answers",
		    count > 1 ? "all have" : "has", ADDRESS_TEXT(&vip->address));
	}
	text_add(text, wrong.length ? &wrong : &well);
	return wrong.length == 0;
}
