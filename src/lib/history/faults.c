#include "history/faults.h"

/* The words for each reason of a check. Any other reason reads "not usable". */
static const struct wording {
	/* `part` is NULL if the reason is no fault of this node. */
	const char *reason, *part, *state;
	/* A controller with this reason takes no part in an election. */
	bool cannot_vote;
} wordings[] = {
    {"", NULL, NULL, false},
    {"leader", NULL, NULL, false},
    {"follower", NULL, NULL, false},
    {"serving", NULL, NULL, false},
    {"no-quorum", NULL, NULL, false},
    {"refused", "cmon", "stopped", true},
    {"time-out", "cmon", "hung", true},
    {"superseded", "cmon", "hung", true},
    {"no-answer", "cmon", "unreachable", true},
    {"two-leaders", "cmon", "one of two leaders", false},
    {"ui-down", "the web UI", "down", false},
};

static const struct wording *
find_wording(const char *reason)
{
	FOR_EACH_OF (wording, wordings)
		if (reason && streq(reason, wording->reason))
			return wording;
	return NULL;
}

bool
faults_lack_majority(
    const struct cluster *cluster, const char *const reasons[static NODES_MAX])
{
	size_t voters = 0;
	bool elects = false;

	FOR_EACH_NODE (node, cluster) {
		const char *reason = reasons[node - cluster->nodes];
		const struct wording *wording = find_wording(reason);

		if (!reason || !(node->roles & NODE_CONTROLLER))
			continue;
		if (streq(reason, "no-quorum"))
			return true;
		elects |= streq(reason, "follower");
		voters += !wording || !wording->cannot_vote;
	}
	return elects && voters <= cluster_count(cluster, NODE_CONTROLLER) / 2;
}

static void
add_fault(struct text *list, const char *node, const char *reason, const char *is)
{
	const struct wording *wording = find_wording(reason);

	if (!reason)
		text_add_item(list, FORMAT("%s %s unreachable", node, is));
	else if (!wording)
		text_add_item(
		    list, FORMAT("cmon on %s %s not usable (%s)", node, is, reason));
	else if (wording->part)
		text_add_item(list,
		    FORMAT("%s on %s %s %s", wording->part, node, is, wording->state));
}

void
faults_describe(struct text *text, const struct cluster *cluster,
    const char *const reasons[static NODES_MAX], bool lacks_majority, const char *is)
{
	AUTO(text) list = {0};

	FOR_EACH_NODE (node, cluster)
		if (node->roles & NODE_CONTROLLER)
			add_fault(
			    &list, node->name, reasons[node - cluster->nodes], is);
	if (lacks_majority)
		text_addf(
		    text, "the majority %s lost%s", is, list.length ? ", since " : "");
	text_add(text, &list);
}
