#include "base/member.h"
#include "overview/html.h"
#include "overview/page.h"
#include "overview/view.h"
#include "probe/verdict.h"

/* Why there is no leader, the worst first; the words of one node decide. */
static const struct {
	enum reason reason;
	const char *words;
} causes[] = {
    {REASON_TWO_LEADERS,
	"Two controllers claim to lead. Until only one does, neither is shown."},
    {REASON_NO_QUORUM,
	"A controller claims to lead, but no majority of the controllers "
	"can be reached."},
    {REASON_UI_DOWN, "The leader's web interface does not respond."},
    {REASON_FOLLOWER, "The controllers are electing a new leader. This usually takes "
		      "less than ten seconds."},
};

static enum reason
reason_of(const json_t *node)
{
	const json_t *status = member(node, "status");
	enum reason reason = 0;

	while (reason < REASONS && !member_is(status, "reason", reason_name(reason)))
		reason++;
	return reason;
}

static const char *
find_cause(const struct cluster *cluster, const json_t *judged)
{
	if (cluster->node_count == 0)
		return "The cluster file of this node cannot be used.";
	if (!judged)
		return "The nodes are being queried.";
	FOR_EACH_ITEM (node, member(judged, "nodes"))
		if (view_has_data(member(node, "status")))
			return "There is a leader again, and its web UI will appear shortly.";
	if (cluster->show == SHOW_ANY)
		return "No node has a controller and a web interface that respond.";
	for (size_t cause = 0; cause < COUNT_OF(causes); cause++)
		FOR_EACH_ITEM (node, member(judged, "nodes"))
			if (reason_of(node) == causes[cause].reason)
				return causes[cause].words;
	return "No controller says that it is the leader.";
}

/* With the cause's words. */
/* clang-format off */
static const char body[] =
    "<header>\n<h1 class=\"critical\">{{title}}</h1>\n</header>\n<main>\n"
    "<p>%s</p>\n"
    "<p>This page reloads automatically and shows ClusterControl as soon as that is possible.</p>\n"
    "{{#judged}}" HTML_TABLE("controllers", "What the nodes report",
	HTML_COLUMN("Node") HTML_COLUMN("Its controller"))
    "{{#controllers}}" HTML_ROW("{{name}}", HTML_CELL("Its controller", "{{words}}"))
    "{{/controllers}}" HTML_TABLE_END "{{/judged}}</main>\n"
    "<footer>\n<p>For administrators: <code>cmonha-ui status --cluster</code></p>\n</footer>\n";
/* clang-format on */

static const char *
describe(const json_t *node)
{
	enum reason reason = reason_of(node);

	if (!json_is_object(member(node, "status")))
		return "The node does not answer.";
	return reason < REASONS ? reason_sentence(reason) : "Unknown.";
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
				"words", describe(node)));
	html_add_page(page, whole,
	    json_pack("{s:s, s:i, s:b, s:o}", "title",
		cluster->show == SHOW_ANY
		    ? "No ClusterControl node can be shown right now"
		    : "No ClusterControl leader right now",
		"refresh", view->refresh, "judged", judged && cluster->node_count > 0,
		"controllers", controllers));
}
