#include "overview/timeline_query.h"

#include <sys/param.h>

#include "base/clock.h"
#include "base/member.h"
#include "history/records.h"
#include "history/chronicle.h"
#include "overview/headline.h"
#include "overview/judgement.h"
#include "plan/applied.h"

#define QUERY_MS 3000

#define PAGE_PATH "/history?since=%lld"

/* The nodes' events, as they come in pages. */
struct collection {
	const struct cluster *cluster;
	struct timeline *timeline;
	char *paths[NODES_MAX]; /* of each node's next page; NULL: there is none */
	int64_t since[NODES_MAX];
	bool has_answered[NODES_MAX];
	json_t *missing;
};

static const char *
explain(const struct answer *answer)
{
	if (answer->status || streq(answer->fault, "HTTP status 404"))
		return "its version of cmonha-ui keeps no history";
	return answer->fault;
}

/* Returns whether the node has more. */
static bool
add_page(struct collection *all, size_t node, const struct answer *answer)
{
	const json_t *events = member(answer->status, "events");
	json_int_t next = member_integer(answer->status, "next_ms");

	free(all->paths[node]);
	all->paths[node] = NULL;
	all->has_answered[node] = answer->status != NULL;
	if (!json_is_array(events))
		json_array_append_new(all->missing,
		    json_pack("{s:s, s:s}", "node", all->cluster->nodes[node].name,
			"fault", explain(answer)));
	FOR_EACH_ITEM (event, events)
		timeline_add(event, all->timeline);
	if (next <= all->since[node])
		return false;
	all->since[node] = next;
	all->paths[node] = format_string(PAGE_PATH, next);
	return true;
}

static void
collect(struct collection *all, const struct node *self)
{
	const struct cluster *cluster = all->cluster;
	bool has_more = true;

	for (size_t i = 0; i < cluster->node_count; i++)
		if (&cluster->nodes[i] == self)
			all->has_answered[i] = true;
		else
			all->paths[i] = format_string(PAGE_PATH, 0LL);
	for (int page = 0; has_more && page < RECORDS_PAGES_MAX; page++) {
		AUTO_ANSWERS(answers);

		query_paths(
		    cluster, (const char *const *)all->paths, QUERY_MS, -1, answers);
		has_more = false;
		for (size_t i = 0; i < cluster->node_count; i++)
			has_more |= all->paths[i] && add_page(all, i, &answers[i]);
	}
	FOR_EACH_OF (path, all->paths)
		free(*path);
}

/* Nodes that have just been silent are not waited for again. */
static json_t *
find_headline(const struct collection *all)
{
	const char *paths[NODES_MAX] = {0};
	json_auto_t *findings = json_array();
	AUTO_ANSWERS(answers);

	for (size_t i = 0; i < all->cluster->node_count; i++)
		paths[i] = all->has_answered[i] ? "/status" : NULL;
	query_paths(all->cluster, paths, QUERY_MS, -1, answers);
	json_decref(judgement_find(all->cluster, answers, findings));
	return headline_find(all->cluster, answers, findings);
}

/* Whether the silent nodes could be serving by themselves, and this host be cut off. */
static bool
may_be_cut_off(const struct collection *all)
{
	size_t silent = 0;

	for (size_t i = 0; i < all->cluster->node_count; i++)
		silent += !all->has_answered[i] &&
			  all->cluster->nodes[i].roles & NODE_CONTROLLER;
	return silent > cluster_count(all->cluster, NODE_CONTROLLER) / 2;
}

json_t *
timeline_query(const struct cluster *cluster, int64_t since)
{
	AUTO_FREE struct applied *applied = applied_read("");
	const struct node *self =
	    applied->self ? cluster_node_at(cluster, &applied->self->address) : NULL;
	AUTO(timeline) timeline = {.keeps_all = true};
	struct collection all = {
	    .cluster = cluster, .timeline = &timeline, .missing = json_array()};
	struct review review = {.since = MAX(since, 0) * 1000};
	json_auto_t *chronicle = NULL, *headline = NULL;

	/* With --config it may be another cluster, of which this host knows nothing. */
	if (self || !cluster->node_count)
		records_scan(
		    "", &(struct event_scan){0, INT64_MAX, timeline_add, &timeline});
	collect(&all, self);
	headline = find_headline(&all);
	timeline_merge(&timeline);
	review.until = clock_wall();
	chronicle =
	    chronicle_make(&timeline, cluster, review.since, review.until, SIZE_MAX);
	review.chronicle = chronicle;
	headline_complete_review(headline, &review);
	if (review.unserved_since && may_be_cut_off(&all)) {
		review.until = MIN(review.until, review.unserved_since);
		review.unserved_since = 0;
		review.has_unknown_end = true;
	}
	/* Without a word of any node, nothing is known of the time since the last
	 * event. */
	if (member_is(headline, "cause", "no-answer") && timeline.count)
		review.until = MIN(review.until, timeline.at[timeline.count - 1].time);
	return json_pack("{s:o, s:o, s:o, s:o}", "events",
	    timeline_list(&timeline, review.since), "missing", all.missing,
	    "availability", availability_make(&review), "incidents",
	    availability_list_incidents(&review, SIZE_MAX));
}
