#include <ctype.h>

#include "base/member.h"
#include "cluster/finding.h"
#include "host/drain.h"
#include "overview/html.h"
#include "overview/page.h"
#include "overview/timeline.h"
#include "overview/view.h"
#include "plan/vip.h"

#define TIME "<time datetime=\"{{machine}}\">{{people}}</time>"

/* The paths are those of HAProxy's frontend, see conf/haproxy/cluster-page.cfg. */
/* clang-format off */
static const char body[] =
    "<header>\n<h1 class=\"{{class}}\">{{state}}</h1>\n</header>\n<main>\n"
    "{{^node_count}}<p>Run <code>cmonha-ui check</code> for the reason.</p>\n{{/node_count}}"
    "{{#judged}}<dl>\n"
    "{{#nodes}}{{#leads}}<div><dt>{{name}} has {{verb}} for</dt>"
    "<dd>{{duration}}<small>since " TIME "</small></dd></div>\n{{/leads}}{{/nodes}}"
    "{{#vips}}<div><dt>Virtual IP {{address}} is on</dt>"
    "<dd{{^well}} class=\"critical\"{{/well}}>{{holders}}{{^holders}}no node that answers{{/holders}}</dd></div>\n{{/vips}}"
    "{{#nodes}}{{#drain}}<div><dt>{{name}} is</dt><dd>drained<small>{{drain}}</small></dd></div>\n{{/drain}}{{/nodes}}"
    "<div><dt>Nodes that answer</dt>"
    "<dd{{#silent}} class=\"warning\"{{/silent}}>{{answering}} of {{node_count}}</dd></div>\n"
    "<div><dt>Problems</dt>{{^problem_count}}<dd>none{{/problem_count}}"
    "{{#problem_count}}<dd class=\"{{class}}\">{{problem_count}}{{/problem_count}}</dd></div>\n"
    "</dl>\n"
    "{{#problem_count}}<h2 id=\"problems\">Problems</h2>\n<ul aria-labelledby=\"problems\">\n"
    "{{#problems}}<li class=\"{{severity}}\"><strong>{{word}}:</strong> {{text}}</li>\n{{/problems}}"
    "</ul>\n{{/problem_count}}"
    HTML_TABLE("nodes", "Nodes",
	HTML_COLUMN("Node") HTML_COLUMN("Role") HTML_COLUMN("Reason") HTML_COLUMN("Virtual IP")
	HTML_COLUMN("Users are on") HTML_COLUMN("Version"))
    "{{#nodes}}" HTML_ROW("{{name}}<small>{{address}}</small>",
	HTML_CELL("Role", "<span class=\"role{{class}}\">{{role}}</span>")
	HTML_CELL("Reason", "{{explanation}}") HTML_CELL("Virtual IP", "{{vips}}")
	HTML_CELL("Users are on", "{{users}}{{#is_proxy}} <small>(available: {{servers}})</small>{{/is_proxy}}")
	 HTML_CELL("Version", "{{version}}"))
    "{{/nodes}}" HTML_TABLE_END
    "{{#changed}}" HTML_TABLE("history", "History",
	HTML_COLUMN("Time") HTML_COLUMN("Ago") HTML_COLUMN("Event") HTML_COLUMN("Seen by"))
    "{{#events}}" HTML_ROW(TIME, HTML_CELL("Ago", "{{duration}}")
	HTML_CELL("Event", "{{text}}") HTML_CELL("Seen by", "{{witnesses}}"))
    "{{/events}}" HTML_TABLE_END
    "<p>For earlier events run <code>cmonha-ui history</code>.</p>\n{{/changed}}"
    "{{/judged}}</main>\n<footer>\n<nav aria-label=\"Links\">\n<ul>\n"
    "{{#forwards}}<li><a href=\"{{url}}\">ClusterControl, port {{port}}</a></li>\n"
    "{{/forwards}}<li><a href=\"/haproxy\">HAProxy's statistics</a></li>\n"
    "{{#refresh}}<li><a href=\"/still\">Pause refresh</a></li>\n{{/refresh}}"
    "{{^refresh}}<li><a href=\"/\">Resume refresh</a></li>\n{{/refresh}}"
    "</ul>\n</nav>\n<p>As seen by {{viewer}} at " TIME ". In a shell: "
    "<code>cmonha-ui status --cluster --watch</code></p>\n</footer>\n";
/* clang-format on */

/* Whether users are sent to every node that works: also to those of a pool. */
static bool
has_no_leader(const struct cluster *cluster, const json_t *judged)
{
	FOR_EACH_ITEM (node, member(judged, "nodes"))
		if (member_is(node, "status.reason", "serving"))
			return true;
	return cluster->show == SHOW_ANY;
}

/* What the page is about, in a few words. `any`: see has_no_leader(). */
static json_t *
make_state(const struct cluster *cluster, const json_t *judged, bool any)
{
	AUTO(text) shown = {0}, claims = {0};
	int leaders = 0, claimants = 0;

	if (cluster->node_count == 0)
		return json_string("This node has no usable cluster file");
	if (!judged)
		return json_string("Querying the nodes");
	FOR_EACH_ITEM (node, member(judged, "nodes"))
		if (view_has_data(member(node, "status"))) {
			text_add_item(&shown, member_string(node, "name"));
			leaders++;
		} else if (view_claims_to_lead(member(node, "status"))) {
			text_add_item(&claims, member_string(node, "name"));
			claimants++;
		}
	if (any)
		return leaders ? json_sprintf("Users may be sent to %s", shown.data)
			       : json_string("No web UI is shown");
	if (leaders > 1)
		return json_sprintf("%d nodes are leaders: %s", leaders, shown.data);
	if (leaders == 1)
		return json_sprintf("%s is the leader", shown.data);
	if (claimants > 1)
		return json_sprintf(
		    "%d controllers claim to lead: %s", claimants, claims.data);
	return json_string("There is no leader");
}

/* The class of the style for a severity. */
static const char *
class_of(const json_t *judged)
{
	if (!judged)
		return "calm";
	return finding_severity(judged) == SEVERITY_OK
		   ? "good"
		   : member_string(judged, "severity");
}

static json_t *
make_problems(const json_t *judged)
{
	json_t *problems = json_deep_copy(member(judged, "problems"));

	FOR_EACH_ITEM (problem, problems) {
		const char *severity = member_string(problem, "severity");

		json_object_set_new(problem, "word",
		    json_sprintf("%c%s", toupper(*severity), severity + 1));
	}
	return problems;
}

/* A leader is good, a follower and a mere proxy are calm, all else is wrong. */
static const char *
find_role(const struct node *node, const json_t *status, const char **class)
{
	*class = "";
	if (status && !(node->roles & NODE_CONTROLLER))
		return "proxy only";
	if (member_is(status, "role", "follower"))
		return "follower";
	*class = " good";
	if (member_is(status, "role", "leader"))
		return "leader";
	if (member_is_true(status, "shown"))
		return "shown";
	*class = " critical";
	if (!status)
		return "no answer";
	return view_claims_to_lead(status) ? "claims to lead" : "unknown";
}

/* A row of the table, and for how long it has been the one that users are sent to. */
static json_t *
make_node(const struct node *node, const json_t *report, int64_t second)
{
	const json_t *status =
	    json_is_object(member(report, "status")) ? member(report, "status") : NULL;
	json_int_t since = member_integer(status, "since_ms");
	AUTO_FREE char *drain = drain_describe(member(status, "drain"));
	json_t *made = view_make_row(status);
	const char *class;

	member_set_string(made, "role", find_role(node, status, &class));
	member_set_string(made, "class", class);
	member_set_string(made, "name", node->name);
	member_set_string(made, "address", ADDRESS_TEXT(&node->address));
	member_set_string(made, "drain", drain);
	member_set_bool(made, "is_proxy", json_is_object(member(status, "haproxy")));
	member_set_bool(made, "leads", view_has_data(status));
	if (!status)
		member_set_string(made, "explanation", member_string(report, "fault"));
	timeline_set_time(made, second - since / 1000, since);
	return made;
}

static json_t *
make_forwards(const struct cluster *cluster)
{
	json_t *forwards = json_array();
	char url[VIP_URL_MAX];

	FOR_EACH_IN (forward, &cluster->forwards)
		if (cluster->vips.count)
			json_array_append_new(forwards,
			    json_pack("{s:i, s:s}", "port", forward->listen, "url",
				vip_url(&cluster->vips.at[0].address, forward,
				    *cluster->certificate, url)));
	return forwards;
}

void
page_add_overview(struct text *page, const struct cluster *cluster,
    const json_t *judged, const struct page_view *view)
{
	int problems = (int)json_array_size(member(judged, "problems"));
	bool any = has_no_leader(cluster, judged);
	json_t *state = make_state(cluster, judged, any),
	       *events = timeline_make(judged, view->second);
	json_t *nodes = json_array(), *all = json_object(), *node;
	int answering = 0;
	size_t i;

	json_array_foreach (member(judged, "nodes"), i, node) {
		answering += json_is_object(member(node, "status"));
		if (i < cluster->node_count)
			json_array_append_new(
			    nodes, make_node(&cluster->nodes[i], node, view->second));
	}
	json_object_set_new(all, "title",
	    problems ? json_sprintf("%s (%d problem%s)", json_string_value(state),
			   problems, problems > 1 ? "s" : "")
		     : json_copy(state));
	json_object_set_new(all, "state", state);
	json_object_set_new(all, "nodes", nodes);
	json_object_set_new(all, "vips", json_deep_copy(member(judged, "vips")));
	json_object_set_new(all, "problems", make_problems(judged));
	json_object_set_new(all, "events", events);
	json_object_set_new(all, "forwards", make_forwards(cluster));
	member_set_string(all, "class", class_of(judged));
	member_set_string(all, "viewer", view->node);
	member_set_string(all, "verb", any ? "been shown" : "led");
	member_set_integer(all, "refresh", view->refresh);
	member_set_integer(all, "problem_count", problems);
	member_set_integer(all, "node_count", (int)cluster->node_count);
	member_set_integer(all, "answering", answering);
	member_set_bool(all, "silent", answering != (int)cluster->node_count);
	member_set_bool(all, "changed", json_array_size(events));
	member_set_bool(all, "judged", judged && cluster->node_count > 0);
	timeline_set_time(all, view->second, 0);
	html_add_page(page, body, all);
}
