#include "overview/timeline_query.h"

#include "base/member.h"
#include "host/event_log.h"
#include "overview/query.h"
#include "overview/timeline.h"
#include "plan/applied.h"

#define QUERY_MS 3000

static const char *
explain(const struct answer *answer)
{
	if (answer->status || streq(answer->fault, "HTTP status 404"))
		return "its version of cmonha-ui keeps no history";
	return answer->fault;
}

json_t *
timeline_query(const struct cluster *cluster, int64_t since)
{
	AUTO_FREE struct applied *applied = applied_read("");
	const struct node *self =
	    applied->self ? cluster_node_at(cluster, &applied->self->address) : NULL;
	/* With --config it may be another cluster, of which this host knows nothing. */
	json_auto_t *events =
	    self || !cluster->node_count ? event_log_read("", SIZE_MAX) : json_array();
	json_t *missing = json_array(), *timeline;
	AUTO_ANSWERS(answers);

	query_path(cluster, "/history", QUERY_MS, -1, answers);
	for (size_t i = 0; i < cluster->node_count; i++) {
		json_t *told = member(answers[i].status, "events");

		if (&cluster->nodes[i] == self)
			continue;
		if (json_is_array(told))
			json_array_extend(events, told);
		else
			json_array_append_new(missing,
			    json_pack("{s:s, s:s}", "node", cluster->nodes[i].name,
				"fault", explain(&answers[i])));
	}
	timeline = timeline_merge(events);
	while (json_array_size(timeline) &&
	       member_integer(json_array_get(timeline, 0), "time_ms") / 1000 < since)
		json_array_remove(timeline, 0);
	return json_pack("{s:o, s:o}", "events", timeline, "missing", missing);
}

void
timeline_query_add_text(struct text *text, const json_t *found)
{
	if (json_array_size(member(found, "events")))
		timeline_add_table(text, member(found, "events"));
	else
		text_addf(text, "no events\n");
	FOR_EACH_ITEM (node, member(found, "missing"))
		text_addf(text,
		    "warning: the events that only %s has seen are missing: %s\n",
		    member_string(node, "node"), member_string(node, "fault"));
}
