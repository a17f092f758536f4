#include "cli/others.h"

#include "overview/query.h"
#include "overview/view.h"
#include "plan/applied.h"

#define QUERY_MS 2000

static bool
is_active(const struct cluster *cluster, const json_t *status)
{
	FOR_EACH_IN (vip, &cluster->vips)
		if (view_has_vip(status, &vip->address))
			return true;
	return false;
}

void
peers_report_leaving(const struct machine *machine, const struct cluster *cluster,
    const struct node *self)
{
	AUTO_FREE struct applied *applied = applied_read(machine->root);
	const struct cluster *before = &applied->cluster;
	AUTO_ANSWERS(answers);
	bool asked = false;

	for (size_t i = 0; i < before->node_count; i++) {
		const struct node *node = &before->nodes[i];

		if (cluster_node_at(cluster, &node->address) ||
		    streq(node->name, self->name))
			continue;
		if (!asked)
			query_nodes(before, QUERY_MS, -1, answers);
		asked = true;
		if (answers[i].status)
			log_info("%s at %s is not in the new file, and still %s: %s",
			    node->name, ADDRESS_TEXT(&node->address),
			    is_active(before, answers[i].status) ? "has the virtual IP"
								 : "runs",
			    cluster_node(cluster, node->name)
				? "apply this file there, or if it is replaced run \"cmonha-ui remove\""
				: "run \"cmonha-ui remove\" there");
	}
}

void
peers_report_behind(const struct cluster *cluster, const struct rollout *rollout)
{
	AUTO_ANSWERS(answers);

	if (rollout->port)
		log_info(
		    "the check stays on port %d too, until all nodes have this file",
		    rollout->port);
	query_nodes(cluster, QUERY_MS, -1, answers);
	for (size_t i = 0; i < cluster->node_count; i++) {
		const char *name = cluster->nodes[i].name;

		if (answers[i].refused)
			log_info(
			    "%s does not know this node yet: apply the same file there",
			    name);
		else if (answers[i].status &&
			 !member_is(answers[i].status, "checksum", cluster->checksum))
			log_info(
			    "%s has another cluster file: apply the same one there",
			    name);
	}
}
