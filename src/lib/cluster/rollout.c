#include "cluster/rollout.h"

#include "base/file.h"
#include "base/value.h"
#include "cluster/ini.h"

static void
set(struct rollout *rollout, const char *key, const char *value)
{
	int64_t port;

	if (streq(key, "node") && rollout->node_count < NODES_MAX &&
	    !address_parse(value, &rollout->nodes[rollout->node_count]))
		rollout->node_count++;
	else if (streq(key, "port") && !value_number(value, 1, 65535, &port))
		rollout->port = (int)port;
	else if (streq(key, "asked"))
		value_bool(value, &rollout->is_asked);
}

void
rollout_read(const char *root, struct rollout *rollout)
{
	AUTO(text) content = {0};
	struct ini ini;

	*rollout = (struct rollout){.port = 0};
	file_read_below(root, ROLLOUT_FILE, &content);
	for (ini_begin(&ini, &content, NULL); ini_next_key(&ini);)
		set(rollout, ini.key, ini.value);
}

void
rollout_write(const struct rollout *rollout, struct text *content)
{
	if (rollout->node_count || rollout->port)
		text_addf(content, "[former]\n");
	FOR_EACH_NODE (node, rollout)
		text_addf(content, "node = %s\n", ADDRESS_TEXT(node));
	if (rollout->port)
		text_addf(content, "port = %d\nasked = %s\n", rollout->port,
		    rollout->is_asked ? "yes" : "no");
}

int
rollout_asked_port(const struct rollout *rollout, const struct cluster *cluster)
{
	return rollout->port && rollout->is_asked ? rollout->port : cluster->check_port;
}
