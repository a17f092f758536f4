#include "base/member.h"
#include "clustercontrol/verdict.h"
#include "overview/html.h"
#include "overview/page.h"
#include "overview/view.h"

/* The page also appears while there is a leader, for example if its web UI is down. */
#define HEADING "No ClusterControl node is available right now"

/* The words for administrators speak of majorities and health checks. */
static bool
has_too_few(const struct cluster *cluster, const json_t *judged)
{
	size_t running = 0;

	FOR_EACH_ITEM (node, member(judged, "nodes"))
		running += view_controller_runs(member(node, "status"));
	return member_is(judged, "service.cause", "no-majority") ||
	       member_is(judged, "service.cause", "silent-checks") ||
	       (member_is(judged, "service.cause", "no-leader") &&
		   2 * running <= cluster_count(cluster, NODE_CONTROLLER));
}

static const char *
find_cause(const struct cluster *cluster, const json_t *judged)
{
	if (cluster->node_count == 0)
		return "The cluster file of this node cannot be used.";
	if (!judged)
		return "The nodes are being queried.";
	if (member_is_true(judged, "service.served") ||
	    member_is(judged, "service.cause", "recovering") ||
	    member_is(judged, "service.cause", "no-report") ||
	    member_is(judged, "service.cause", "not-measured"))
		return "There is a leader again, and its web UI will appear shortly.";
	if (has_too_few(cluster, judged))
		return "ClusterControl is unavailable because too few of its servers are running, or can reach each other.";
	return member_string(judged, "service.text");
}

/* With the cause's words. */
/* clang-format off */
static const char body[] =
    "<header>\n<h1 class=\"critical\">" HEADING "</h1>\n</header>\n<main>\n"
    "<p>%s</p>\n"
    "<p>This page reloads automatically and shows ClusterControl as soon as that is possible.</p>\n"
    "{{#judged}}" HTML_TABLE("controllers", "What the nodes report",
	HTML_COLUMN("Node") HTML_COLUMN("State"))
    "{{#controllers}}" HTML_ROW("{{name}}", HTML_CELL("State", "{{words}}"))
    "{{/controllers}}" HTML_TABLE_END "{{/judged}}</main>\n"
    "<footer>\n<p>For administrators: <code>cmonha-ui status --cluster</code></p>\n</footer>\n";
/* clang-format on */

static const char *
describe(const json_t *node, const json_t *judged)
{
	if (!json_is_object(member(node, "status")))
		return "The node does not answer.";
	if (view_awaits_leader(member(node, "status"), judged))
		return VIEW_AWAITS_LEADER;
	for (enum reason reason = 0; reason < REASONS; reason++)
		if (member_is(node, "status.reason", reason_name(reason)))
			return reason_sentence(reason);
	return "Unknown.";
}

void
page_add_no_leader(struct text *page, const struct cluster *cluster,
    const json_t *judged, const struct page_view *view)
{
	AUTO_FREE char *whole = format_string(body, find_cause(cluster, judged));
	json_t *controllers = json_array(), *node;
	size_t i;

	json_array_foreach (member(judged, "nodes"), i, node)
		if (i < cluster->node_count &&
		    cluster->nodes[i].roles & NODE_CONTROLLER)
			json_array_append_new(controllers,
			    json_pack("{s:s, s:s}", "name", cluster->nodes[i].name,
				"words", describe(node, judged)));
	html_begin(page, HEADING, view->refresh, "/");
	html_add(page, whole,
	    json_pack("{s:b, s:o}", "judged", judged && cluster->node_count > 0,
		"controllers", controllers));
	html_end(page);
}
