#include "plan/applied.h"

#include "base/file.h"
#include "plan/plan.h"

/* The word after `before` in the file, if it can be a node's name; or NULL. */
static char *
find_name(const char *root, const char *target, const char *before)
{
	AUTO(text) content = {0};
	const char *at;
	size_t length;

	if (file_read_below(root, target, &content) < 0 ||
	    !(at = strstr(content.data, before)))
		return NULL;
	at += strlen(before);
	length = cluster_name_span(at);
	return length && length <= NAME_LENGTH ? format_string("%.*s", (int)length, at)
					       : NULL;
}

char *
applied_node(const char *root)
{
	/* Version 0.1.0 had no NODE_FILE, and these. */
	static const char *const files[] = {HAPROXY_CFG, KEEPALIVED_CONF, XINETD_FILE,
	    UNITS_DIRECTORY "/cmonha-ui-check.socket",
	    UNITS_DIRECTORY "/cmonha-ui-check.service"};
	static const char *const marks[] = {PLAN_MARK " for node ", "--node "};
	char *name = find_name(root, NODE_FILE, "");

	FOR_EACH_OF (mark, marks)
		FOR_EACH_OF (file, files)
			if (!name)
				name = find_name(root, *file, *mark);
	return name;
}

struct applied *
applied_read(const char *root)
{
	struct applied *applied = allocate(sizeof(*applied));
	AUTO(problems) ignored = {0};
	AUTO_FREE char *name = NULL;

	if (cluster_read_applied(root, &applied->cluster, &ignored) < 0)
		applied->cluster.node_count = applied->cluster.vips.count = 0;
	else if ((name = applied_node(root)))
		applied->self = cluster_node(&applied->cluster, name);
	rollout_read(root, &applied->rollout);
	return applied;
}
