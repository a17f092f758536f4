/* The cluster for the fuzzers of what nodes tell each other. */
#ifndef CMONHA_FUZZ_THREE_NODES_H
#define CMONHA_FUZZ_THREE_NODES_H

#include "cluster/cluster.h"
#include "fuzz.h"

static inline const struct cluster *
three_nodes(void)
{
	static struct cluster cluster;
	AUTO(problems) problems = {.file = "cluster.conf"};
	AUTO(text) file = {0};

	if (cluster.node_count)
		return &cluster;
	text_addf(&file, "[cluster]\nvip = 10.0.0.200/24\n");
	for (int i = 1; i <= 3; i++)
		text_addf(&file, "[node cc%d]\naddress = 10.0.0.10%d\n", i, i);
	assert(cluster_parse(&file, &cluster, &problems) == 0);
	return &cluster;
}

/* No node may move the cursor of a terminal, or bring a script into a page. */
static inline void
assert_harmless(const struct text *printed, const struct text *page)
{
	assert(!strpbrk(text_string(printed), "\033\r\b"));
	assert(!strstr(text_string(page), "<script"));
}

#endif
