#include <jansson.h>

#include "apply/context.h"
#include "base/member.h"
#include "cli/command.h"

/*
 * Prints the format "file_sd_config" of the Prometheus documentation: a list of groups,
 * each with addresses and the labels for their samples. Each node has its own group,
 * because a label holds its name.
 */
int
command_targets(const struct arguments *arguments)
{
	AUTO_CONTEXT *context = context_follow(&arguments->inputs);
	const struct cluster *cluster = &context->cluster;
	json_auto_t *groups = json_array();
	int status = context_read(context);
	const struct prefix_list entrances = cluster_entrances(cluster);

	if (status)
		return status;
	FOR_EACH_NODE (node, cluster)
		json_array_append_new(groups,
		    json_pack("{s:[o], s:{s:s, s:s}}", "targets",
			json_sprintf(
			    "%s:%d", ADDRESS_URL(&node->address), cluster->check_port),
			"labels", "cluster", ADDRESS_TEXT(&entrances.at[0].address),
			"node", node->name));
	members_show(groups);
	return 0;
}
