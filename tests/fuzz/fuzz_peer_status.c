/*
 * An array of what three nodes report at /status, through the judgement to the output
 * of "status --cluster" and to the pages.
 */
#include "cli/cluster_status.h"
#include "json_mutator.h"
#include "overview/page.h"
#include "three_nodes.h"

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	const struct cluster *cluster = three_nodes();
	const struct page_view view = {.node = "cc1", .second = 1800000000};
	json_auto_t *all = json_loadb((const char *)data, size, 0, NULL),
		    *judged = NULL;
	AUTO(text) printed = {0}, page = {0};
	AUTO_ANSWERS(answers);

	for (size_t i = 0; i < cluster->node_count; i++)
		if (json_is_object(json_array_get(all, i)))
			answers[i].status = json_incref(json_array_get(all, i));
		else
			strcpy(answers[i].fault, "no answer");
	judged = judgement_make(cluster, answers);
	assert(json_array_size(member(judged, "nodes")) == cluster->node_count);
	cluster_status_add_plugin(&printed, judged);
	assert(strcspn(printed.data, "\n") == printed.length - 1);
	cluster_status_add_table(&printed, judged);
	json_decref(cluster_status_make_json(judged));
	page_add_overview(&page, cluster, judged, &view);
	page_add_no_leader(&page, cluster, judged, &view);
	assert_harmless(&printed, &page);
	return 0;
}
