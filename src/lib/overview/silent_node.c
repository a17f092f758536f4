#include "overview/silent_node.h"

#include <limits.h>
#include <sys/param.h>

#include "base/member.h"
#include "cluster/finding.h"

/*
 * Returns how many further nodes with this node's roles may fail. It is negative if too
 * few are known to run already.
 */
static int
count_spare(const struct cluster_state *state, const struct node *node)
{
	int proxies = 0, spare = INT_MAX;

	for (size_t i = 0; i < state->cluster->node_count; i++)
		proxies += state->answers[i].status &&
			   state->cluster->nodes[i].roles & NODE_PROXY;
	if (node->roles & NODE_PROXY)
		spare = proxies - 1;
	if (node->roles & NODE_CONTROLLER)
		spare = MIN(spare,
		    (int)node_mask_count(state->running) - MAX((int)state->needed, 1));
	return spare;
}

/* Returns the remedy if the fault lies with the machine that asks, and else NULL. */
static const char *
advise_asker(const struct answer *answer)
{
	if (answer->refused)
		return "ask from another node, or add this machine to allow in section [check]";
	if (answer->lacks_socket || answer->is_forbidden)
		return "let this process open network connections, or run the command from a shell";
	return NULL;
}

void
silent_node_report(
    const struct cluster_state *state, const struct node *node, json_t *findings)
{
	const struct answer *answer = &state->answers[node - state->cluster->nodes];
	const char *remedy = advise_asker(answer);
	int spare = remedy ? -1 : count_spare(state, node);
	AUTO(text) text = {0}, advice = {0};
	json_t *finding;

	text_addf(&text, "%s", answer->fault);
	if (spare == 0)
		text_addf(
		    &text, "; without it, one more failure would end the service");
	else if (spare > 0)
		text_addf(&text, "; without it, the cluster can bear %d more failure%s",
		    spare, spare > 1 ? "s" : "");
	if (!remedy)
		text_addf(&advice,
		    "check that %s and its health check are running, and that port %d is open; "
		    "if it is gone for good, follow \"Replace a dead node\" in cmonha-ui-tasks(7)",
		    node->name, state->cluster->check_port);
	finding = finding_add(
	    findings, "node", remedy ? remedy : advice.data, "%s", text.data);
	member_set_string(finding, "node", node->name);
	member_set_bool(finding, "is_silent", true);
}
