#include "cluster/former.h"

#include "base/file.h"
#include "base/value.h"
#include "cluster/ini.h"

static void
set(struct former *former, const char *key, const char *value)
{
	int64_t port;

	if (streq(key, "node") && former->node_count < NODES_MAX &&
	    !address_parse(value, &former->nodes[former->node_count]))
		former->node_count++;
	else if (streq(key, "port") && !value_number(value, 1, 65535, &port))
		former->port = (int)port;
	else if (streq(key, "asked"))
		value_bool(value, &former->is_asked);
}

void
former_read(const char *root, struct former *former)
{
	AUTO(text) content = {0};
	struct ini ini;

	*former = (struct former){.port = 0};
	file_read_below(root, FORMER_FILE, &content);
	for (ini_begin(&ini, &content, NULL); ini_next_key(&ini);)
		set(former, ini.key, ini.value);
}

void
former_write(const struct former *former, struct text *content)
{
	if (former->node_count || former->port)
		text_addf(content, "[former]\n");
	FOR_EACH_NODE (node, former)
		text_addf(content, "node = %s\n", ADDRESS_TEXT(node));
	if (former->port)
		text_addf(content, "port = %d\nasked = %s\n", former->port,
		    former->is_asked ? "yes" : "no");
}

int
former_asked_port(const struct former *former, const struct cluster *cluster)
{
	return former->port && former->is_asked ? former->port : cluster->check_port;
}
