#include "base/member.h"
#include "cluster/finding.h"
#include "overview/page.h"

#include <ctype.h>
#include <stdlib.h>

#include "host/drain.h"
#include "overview/html.h"
#include "overview/timeline.h"
#include "overview/view.h"

#define TIME "<time datetime=\"{{machine}}\">{{people}}</time>"

/* The paths are those of HAProxy's frontend, see conf/templates/haproxy.cfg. */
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
	HTML_COLUMN("HAProxy sends users to") HTML_COLUMN("Version"))
    "{{#nodes}}" HTML_ROW("{{name}}<small>{{address}}</small>",
	HTML_CELL("Role", "<span class=\"role{{class}}\">{{role}}</span>")
	HTML_CELL("Reason", "{{explanation}}") HTML_CELL("Virtual IP", "{{vips}}")
	HTML_CELL("HAProxy sends users to", "{{servers}}") HTML_CELL("Version", "{{version}}"))
    "{{/nodes}}" HTML_TABLE_END
    "{{#changed}}" HTML_TABLE("transitions", "Last transitions",
	HTML_COLUMN("Time") HTML_COLUMN("Ago") HTML_COLUMN("Node") HTML_COLUMN("New state"))
    "{{#events}}" HTML_ROW(TIME, HTML_CELL("Ago", "{{duration}}")
	HTML_CELL("Node", "{{node}}") HTML_CELL("New state", "{{text}}"))
    "{{/events}}" HTML_TABLE_END "{{/changed}}"
    "{{/judged}}</main>\n<footer>\n<nav aria-label=\"Links\">\n<ul>\n"
    "{{#forwards}}<li><a href=\"{{scheme}}://{{vip}}:{{port}}/\">ClusterControl, port {{port}}</a></li>\n"
    "{{/forwards}}<li><a href=\"/haproxy\">HAProxy's statistics</a></li>\n"
    "{{#refresh}}<li><a href=\"/still\">Do not reload</a></li>\n{{/refresh}}"
    "{{^refresh}}<li><a href=\"/\">Reload automatically</a></li>\n{{/refresh}}"
    "</ul>\n</nav>\n<p>As seen by {{viewer}} at " TIME ". In a shell: "
    "<code>cmonha-ui status --cluster --watch</code></p>\n</footer>\n";
/* clang-format on */

/* Names with commas between them. */
struct names {
	struct text text;
	int count;
};

static void
add_name(struct names *names, const json_t *node)
{
	text_addf(&names->text, "%s%s", names->count++ ? ", " : "",
	    member_string(node, "name"));
}

/* Whether users are sent to every node that works: also to those of a pool. */
static bool
has_no_leader(const struct cluster *cluster, const json_t *judged)
{
	json_t *node;
	size_t i;

	json_array_foreach (json_object_get(judged, "nodes"), i, node)
		if (member_is(node, "status.reason", "serving"))
			return true;
	return cluster->show == SHOW_ANY;
}

/* What the page is about, in a few words. `any`: see has_no_leader(). */
static json_t *
make_state(const struct cluster *cluster, const json_t *judged, bool any)
{
	struct names shown = {0}, claims = {0};
	json_t *node, *state;
	size_t i;

	json_array_foreach (json_object_get(judged, "nodes"), i, node) {
		const json_t *status = json_object_get(node, "status");

		if (view_has_data(status))
			add_name(&shown, node);
		if (view_claims_to_lead(status))
			add_name(&claims, node);
	}
	if (cluster->node_count == 0)
		state = json_string("This node has no usable cluster file");
	else if (!judged)
		state = json_string("Querying the nodes");
	else if (any && shown.count > 0)
		state = json_sprintf("Users may be sent to %s", shown.text.data);
	else if (any)
		state = json_string("No web UI is shown");
	else if (shown.count > 1)
		state = json_sprintf(
		    "%d nodes are leaders: %s", shown.count, shown.text.data);
	else if (shown.count == 1)
		state = json_sprintf("%s is the leader", shown.text.data);
	else if (claims.count > 1)
		state = json_sprintf(
		    "%d controllers claim to lead: %s", claims.count, claims.text.data);
	else
		state = json_string("There is no leader");
	text_free(&shown.text);
	text_free(&claims.text);
	return state;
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
	json_t *problems = json_deep_copy(json_object_get(judged, "problems"));
	json_t *problem;
	size_t i;

	json_array_foreach (problems, i, problem) {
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
	const json_t *status = json_object_get(report, "status");
	json_int_t since = json_integer_value(json_object_get(status, "since_ms"));
	char address[ADDRESS_TEXT_MAX];
	const char *class, *role;
	char *drain = drain_describe(member(status, "drain"));
	json_t *made;

	if (!json_is_object(status))
		status = NULL;
	made = view_make_row(status);
	role = find_role(node, status, &class);
	json_object_set_new(made, "role", json_string(role));
	json_object_set_new(made, "class", json_string(class));
	json_object_set_new(made, "name", json_string(node->name));
	json_object_set_new(
	    made, "address", json_string(address_format(&node->address, address)));
	json_object_set_new(made, "leads", json_boolean(view_has_data(status)));
	if (!status)
		json_object_set_new(
		    made, "explanation", json_copy(json_object_get(report, "fault")));
	json_object_set_new(made, "drain",
	    json_string(json_is_object(member(status, "drain")) ? drain : ""));
	free(drain);
	timeline_set_time(made, second - since / 1000, since);
	return made;
}

static json_t *
make_forwards(const struct cluster *cluster)
{
	json_t *forwards = json_array();

	for (size_t i = 0; i < cluster->forwards.count && cluster->vips.count > 0;
	     i++) {
		const struct forward *forward = &cluster->forwards.at[i];

		json_array_append_new(forwards,
		    json_pack("{s:s, s:i}", "scheme", forward->http ? "http" : "https",
			"port", forward->listen));
	}
	return forwards;
}

void
page_add_overview(struct text *page, const struct cluster *cluster,
    const json_t *judged, const struct page_view *view)
{
	int problems = (int)json_array_size(json_object_get(judged, "problems"));
	bool any = has_no_leader(cluster, judged);
	json_t *state = make_state(cluster, judged, any),
	       *events = timeline_make(judged);
	json_t *nodes = json_array(), *variables, *node;
	char vip[ADDRESS_TEXT_MAX];
	size_t i, answering = 0;

	json_array_foreach (json_object_get(judged, "nodes"), i, node) {
		answering += json_is_object(json_object_get(node, "status"));
		if (i < cluster->node_count)
			json_array_append_new(
			    nodes, make_node(&cluster->nodes[i], node, view->second));
	}
	variables = json_pack(
	    "{s:o, s:o, s:o, s:o*, s:o*, s:o, s:o, s:s, s:s, s:s, s:s, "
	    "s:i, s:i, s:i, s:i, s:b, s:b, s:b}",
	    "title",
	    problems ? json_sprintf("%s (%d problem%s)", json_string_value(state),
			   problems, problems > 1 ? "s" : "")
		     : json_copy(state),
	    "state", state, "nodes", nodes, "vips",
	    json_deep_copy(member(judged, "vips")), "problems", make_problems(judged),
	    "events", events, "forwards", make_forwards(cluster), "class",
	    class_of(judged), "viewer", view->node, "verb", any ? "been shown" : "led",
	    "vip", address_format_url(&cluster->vips.at[0].address, vip), "refresh",
	    view->refresh, "problem_count", problems, "node_count",
	    (int)cluster->node_count, "answering", (int)answering, "silent",
	    answering != cluster->node_count, "changed", json_array_size(events) != 0,
	    "judged", judged && cluster->node_count > 0);
	timeline_set_time(variables, view->second, 0);
	html_add_page(page, body, variables);
}
