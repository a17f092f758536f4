/*
 * The pages for people: the words for each state of the cluster, what is marked as good
 * or wrong, that text of other machines stays text, and what the public page keeps
 * back.
 */
#include <stdlib.h>
#include <string.h>

#include "base/file.h"
#include "base/member.h"
#include "clustercontrol/verdict.h"
#include "overview/html.h"
#include "overview/page.h"
#include "overview/view.h"
#include "reported.h"
#include "unit.h"

#define NOW 1796025000

static struct text page;
static struct page_view view = {.node = "cc2", .second = NOW, .refresh = 5};

static void
end(void)
{
	text_free(&page);
	json_decref((json_t *)view.range.analysis);
	view.range.analysis = NULL;
	view.period = NULL;
	reported_end();
}

static void
make(void (*add)(
    struct text *, const struct cluster *, const json_t *, const struct page_view *))
{
	json_t *judged = reported_judgement();

	text_clear(&page);
	add(&page, reported_cluster, judged, &view);
	json_decref(judged);
}

/* The body: a message of Check has a limit. */
static void
page_has(const char *words)
{
	ck_assert_msg(strstr(page.data, words) != NULL, "no \"%s\" in:\n%.3500s", words,
	    strstr(page.data, "<body>"));
}

static void
page_lacks(const char *words)
{
	ck_assert_msg(strstr(page.data, words) == NULL, "\"%s\" in:\n%.3500s", words,
	    strstr(page.data, "<body>"));
}

static void
overview_has(const char *words)
{
	make(page_add_overview);
	page_has(words);
}

static void
no_leader_has(const char *words)
{
	make(page_add_no_leader);
	page_has(words);
}

#define H1(class, words) "<h1 class=\"" class "\">" words "</h1>"

#define SERVED    H1("good", "Users are served")
#define ATTENTION H1("warning", "Users are served, but the cluster needs attention")
#define UNSERVED  H1("critical", "Users are not served")

/* Adds members, with ' in place of the quotation mark. */
static void
update(json_t *object, const char *members)
{
	AUTO_FREE char *text = format_string("{%s}", members);

	for (char *at = text; (at = strchr(at, '\''));)
		*at = '"';
	ck_assert_int_eq(json_object_update_new(object, json_loads(text, 0, NULL)), 0);
}

static void
reports(size_t node, const char *members)
{
	update(reported_answers[node].status, members);
}

/* That node's HAProxy sends users to cc1. */
static void
serves(size_t node)
{
	reports(
	    node, "'haproxy':{'answers':true,'servers':[{'name':'cc1','state':'up'}]}");
	reports(node, "'service':{'served':true,'measuring':true}");
}

TEST_CASE(all)
{
	tcase_add_checked_fixture(tcase, reported_begin, end);
}

TEST(link_to_the_ui)
{
	reported_all_is_well();
	reported_cluster->forwards =
	    (struct forward_list){{{.listen = 81, .port = 80, .http = true}}, 1};
	overview_has("href=\"https://10.0.0.200:81/\"");
}

TEST(the_link_is_the_url_that_the_nodes_report)
{
	reported_all_is_well();
	reported_cluster->forwards = (struct forward_list){
	    {{.listen = 81, .port = 443}, {.listen = 82, .port = 8443},
		{.listen = 2222, .port = 22, .bytes = true}},
	    3};
	reports(0, "'service':{'url':'https://10.0.0.200/'}");
	overview_has(
	    "for users is <a href=\"https://10.0.0.200/\">https://10.0.0.200/</a>");
	overview_has(
	    "<li><a href=\"https://10.0.0.200:82/\">ClusterControl, port 82</a></li>\n"
	    "<li><a href=\"/haproxy\">");
}

TEST(only_a_proxy_knows_the_address)
{
	reported_all_is_well();
	reported_cluster->nodes[0].roles = NODE_CONTROLLER;
	reports(0, "'service':{'url':'https://10.0.0.200:81/'}");
	reports(1, "'service':{'url':'https://10.0.0.200/'}");
	overview_has(">https://10.0.0.200/</a>");
}

TEST(a_reported_url_that_would_run_a_script_is_no_link)
{
	reported_all_is_well();
	reports(0, "'service':{'url':'javascript:alert(1)'}");
	overview_has("<a href=\"/haproxy\">");
	page_lacks("href=\"javascript:");
}

TEST(leader)
{
	reported_all_is_well();
	serves(1);
	overview_has(SERVED);
	overview_has("<title>Users are served</title>");
	overview_has("<dd>cc1 is the leader</dd>");
	overview_has("<span class=\"role good\">leader</span>");
	overview_has("<span class=\"role\">follower</span>");
	overview_has("<dt>Virtual IP 10.0.0.200 is on</dt><dd>cc2</dd>");
	overview_has("<dd>3 of 3</dd>");
	overview_has("<dt>Problems</dt><dd>none</dd>");
	/* Red is for what is wrong alone. */
	page_lacks("class=\"critical");
	page_lacks("class=\"role critical");
	page_lacks("class=\"warning");
}

TEST(since_when)
{
	reported_all_is_well();
	serves(1);
	/* The check has been restarted, which is no change of the leader. */
	reports(0, "'since_ms':7,'leader':{'name':'cc1','since':1796012655}");
	reports(
	    1, "'service':{'served':true,'measuring':true,'since_ms':1796024900000}");
	overview_has("2026-11-30 07:48:20 UTC</time>, for 1 min 40 s.");
	overview_has("<small>leader for 3 h 25 min, since <time "
		     "datetime=\"2026-11-30T04:24:15Z\">2026-11-30 04:24:15 "
		     "UTC</time></small></dd>");
	overview_has("As seen by cc2 at <time datetime=\"2026-11-30T07:50:00Z\">");
}

TEST(no_leader)
{
	reported_all_is_well();
	reported_answer(0, false, false, "");
	overview_has(UNSERVED);
	overview_has("<title>Users are not served (1 problem)</title>");
	overview_has("<li class=\"critical\"><strong>Critical:</strong> no backend is "
		     "available: users reach no leader: if this lasts "
		     "longer than an election, run &quot;cmonha-ui verify&quot;</li>");
	page_lacks("class=\"role good\"");
	reported_unknown(0, "leader", "ui-down");
	overview_has("<dd>There is no leader</dd>");
	overview_has("<span class=\"role critical\">claims to lead</span>");
}

TEST(two_leaders)
{
	reported_all_is_well();
	reported_unknown(0, "leader", "two-leaders");
	reported_unknown(2, "leader", "two-leaders");
	overview_has(UNSERVED);
	overview_has("<dd>2 controllers claim to lead: cc1, cc3</dd>");
	page_lacks("class=\"role good\"");
	/* They do not know of each other. */
	reported_answer(0, true, false, "");
	reported_answer(2, true, false, "");
	overview_has("<dd>2 nodes are leaders: cc1, cc3</dd>");
}

TEST(silent_node)
{
	reported_all_is_well();
	reported_silence(2, "no answer in time");
	serves(1);
	overview_has(ATTENTION);
	overview_has("<span class=\"role critical\">no answer</span>");
	overview_has("<td role=\"cell\" data-label=\"Reason\">no answer in time</td>");
	overview_has("<dd class=\"warning\">2 of 3</dd>");
}

TEST(a_silent_node_has_a_consequence_and_a_remedy_elsewhere)
{
	reported_answer(0, true, false, ",\"claim\":\"leader\"");
	reported_answer(1, false, true, ",\"claim\":\"follower\"");
	reported_silence(2, "no answer");
	overview_has(
	    "cc3: no answer; without it, one more failure would end the service: "
	    "check that cc3 and its health check are running");
	page_lacks("on cc3");
	reported_answer(0, false, false, ",\"claim\":\"follower\"");
	overview_has("the leader may be a node whose health check does not answer");
	page_lacks("on cc3");
}

TEST(a_drained_node_that_is_off_stays_drained)
{
	reported_all_is_well();
	reported_silence(2, "no answer");
	reports(1,
	    "'drained_peers':['cc3'],'peer_drains':[{'name':'cc3','drain':{'author':'ann','reason':'new disk','until':1796025600}}]");
	overview_has(
	    "<dt>cc3 is</dt><dd>drained<small>by ann until 2026-11-30 08:00:00 UTC: new disk");
	page_has("<li class=\"note\">cc3: is drained, and does not answer</li>");
}

/* The others' HAProxy and the measurement have not noticed the leader's loss yet. */
TEST(the_headline_is_no_older_than_the_reports)
{
	reported_cluster->follow = true;
	reported_silence(0, "no answer");
	reported_answer(1, false, true, ",\"claim\":\"follower\"");
	reported_answer(2, false, false, ",\"claim\":\"follower\"");
	serves(1);
	reports(1, "'time':1000,'leader':{'name':'cc1','since':1}");
	overview_has(ATTENTION);
	page_lacks("There is no leader");
	reports(1, "'leader':{'name':null,'since':999}");
	overview_has(H1("warning", "An election is in progress"));
	page_has("<dd>There is no leader</dd>");
}

TEST(an_outage_that_an_election_has_just_ended_is_not_called_present)
{
	reported_all_is_well();
	serves(1);
	reports(1, "'service':{'served':false,'measuring':true,'since_ms':990000}");
	reports(1, "'time':1000,'leader':{'name':'cc1','since':998}");
	overview_has(H1("warning", "There is a leader again"));
	page_has("<strong>Critical:</strong>");
	reports(1, "'time':1010");
	overview_has(UNSERVED);
	reports(1, "'time':1000,'leader':{'name':'cc1','since':980}");
	overview_has(UNSERVED);
}

TEST(vip_on_none_and_on_two)
{
	reported_all_is_well();
	reported_answer(0, true, true, "");
	overview_has("<dd class=\"critical\">cc1, cc2</dd>");
	serves(0);
	overview_has(ATTENTION);
	reported_answer(0, true, false, "");
	reported_answer(1, false, false, "");
	overview_has("<dd class=\"critical\">no node that answers</dd>");
	overview_has(UNSERVED);
}

TEST(several_are_shown)
{
	reported_all_is_well();
	reported_cluster->show = SHOW_ANY;
	reported_answer(1, true, true, "");
	overview_has("<dd>Users may be sent to cc1, cc2</dd>");
	reported_unknown(0, "unknown", "refused");
	reported_unknown(1, "unknown", "refused");
	overview_has("No backend is available</dd>");
	no_leader_has("No ClusterControl node is available right now</h1>");
	no_leader_has("<p>No node has a controller and a web interface");
}

/* Without a setting too: its controllers have no role. */
TEST(pool)
{
	reported_pool();
	serves(0);
	overview_has(SERVED);
	overview_has("<dd>Users may be sent to cc1, cc2, cc3</dd>");
}

TEST(a_dead_controller_is_not_green)
{
	reported_all_is_well();
	reported_unknown(2, "unknown", "refused");
	reports(2, "'shown':true,'web_ui':{},'problems':[{'kind':'controller'}]");
	overview_has("<span class=\"role critical\">unknown</span>");
}

/* Only what is known is said. */
TEST(the_holder_decides)
{
	reported_all_is_well();
	overview_has(H1("warning", "It is not known whether users are served"));
	reports(1, "'haproxy':{'answers':true,'servers':[]}");
	overview_has("The node with the virtual IP reaches no web UI.");
	serves(1);
	reports(0, "'problems':[{'kind':'way','way_of_users':true}]");
	overview_has(ATTENTION);
	reports(0, "'problems':[{'kind':'way','of_all_proxies':true}]");
	overview_has("It is not known whether");
	overview_has("A service that users need is broken.");
	reports(0, "'problems':[]");
	reports(1, "'problems':[{'kind':'way','way_of_users':true}]");
	overview_has("It is not known whether");
	overview_has("A service that users need is broken.");
	reported_silence(1, "refused");
	overview_has("It is not known whether");
	reports(2, "'service':{'served':true,'measuring':true}");
	overview_has(ATTENTION);
	reports(2, "'service':{'served':false,'measuring':true}");
	overview_has(UNSERVED);
}

TEST(all_follow)
{
	for (size_t i = 0; i < 3; i++) {
		reported_answer(i, false, i == 0, ",\"claim\":\"follower\"");
		reports(i, "'time':105,'leader':{'name':null,'since':100}");
	}
	no_leader_has("electing a new leader");
	overview_has("their leader is outside the cluster file");
	for (size_t i = 0; i < 3; i++)
		reports(i, "'time':160");
	no_leader_has("their leader may be missing from the cluster file");
	reported_silence(1, "no answer");
	no_leader_has("<p>No controller says that it is the leader.</p>");
	reported_unknown(2, "unknown", "refused");
	no_leader_has("too few of its servers are running");
	reported_unknown(1, "unknown", "refused");
	no_leader_has("<p>ClusterControl is unavailable because too few");
}

TEST(two_seconds_show_in_a_month)
{
	json_t *analysis = json_object();

	update(analysis,
	    "'known_since_ms':1794729001000,'outages':[1795377001000,1795377003000],"
	    "'nodes':{'cc3':{'away':[1795938601000]}},'incidents':[{'began_ms':"
	    "1795377001000,'waited_ms':2000,'text':'<cc1> was lost'}]");
	view.range.analysis = analysis;
	reported_all_is_well();
	reported_silence(2, "no answer");
	overview_has("<strong>100 % available</strong> no outage</p>");
	page_lacks("was lost");
	page_has("cc3 has been down for 23 h 59 min");
	view.period = period_find("month");
	overview_has(
	    "<strong>99.999 % available</strong> 1 outage of 2 s; the records begin");
	page_has("<rect class=\"unknown\" x=\"0.0%\" width=\"50.0%\"");
	page_has("<rect class=\"outage\" x=\"75.0%\" width=\"0.1%\"");
	page_has("aria-label=\"down for 24 h 0 min\"");
	page_has("&lt;cc1&gt; was lost");
}

TEST(the_latest_events_come_first)
{
	const char *first;

	reported_all_is_well();
	for (size_t node = 0; node < 3; node++) {
		json_t *events = json_array();

		for (int i = 0; i < 8; i++)
			json_array_append_new(
			    events, json_pack("{s:I, s:s, s:s}", "time_ms",
					(NOW - 3 - i * 3 - (json_int_t)node) * 1000,
					"kind", "undrain", "observer", "cc1"));
		json_object_set_new(reported_answers[node].status, "history", events);
	}
	overview_has("<details>");
	first = strstr(page.data, "\"Ago\">");
	ck_assert(starts_with(first, "\"Ago\">3 s<"));
	page_has("\"Ago\">14 s<");
	page_lacks("\"Ago\">15 s<");
}

TEST(nothing_is_known)
{
	page_add_overview(&page, reported_cluster, NULL, &view);
	page_has(H1("calm", "Querying the nodes"));
	text_clear(&page);
	page_add_no_leader(&page, reported_cluster, NULL, &view);
	page_has("<p>The nodes are being queried.</p>");
	reported_cluster->node_count = 0;
	text_clear(&page);
	page_add_overview(&page, reported_cluster, NULL, &view);
	page_has("This node has no usable cluster file</h1>");
	text_clear(&page);
	page_add_no_leader(&page, reported_cluster, NULL, &view);
	page_has("<p>The cluster file of this node cannot be used.</p>");
}

TEST(reloads_unless_it_is_not_to)
{
	struct page_view still = view;

	overview_has("<meta http-equiv=\"refresh\" content=\"5; url=/\">");
	ck_assert(
	    starts_with(strstr(page.data, "<a "), "<a href=\"/still\">Pause refresh"));
	page_has("</time>. It has not been able to reload: try the address of");
	still.refresh = 0;
	still.is_paused = true;
	text_clear(&page);
	page_add_overview(&page, reported_cluster, NULL, &still);
	page_lacks("http-equiv");
	page_lacks("/still");
	page_has("</time>. Its refresh is paused.</p>");
}

/* In each place where a node's own text is printed. */
TEST(foreign_text_stays_text)
{
#define EVIL "</td><script>alert('x')&\\\"\\u001b\\u00e4"
#define TAME "&lt;/td&gt;&lt;script&gt;alert(&#39;x&#39;)&amp;&quot;?"
	static const char rest[] =
	    ",\"explanation\":\"" EVIL "\",\"problems\":[{\"text\":\"" EVIL
	    "\"}],\"history\":[{\"time_ms\":1,\"kind\":\"" EVIL
	    "\",\"observer\":\"" EVIL "\"}],\"haproxy\":{\"servers\":[{\"name\":\"" EVIL
	    "\",\"state\":\"up\"}]}";
	json_t *evil = json_loads("[\"" EVIL "\"]", 0, NULL);
	size_t count = 0;

	reported_all_is_well();
	reported_answer(0, true, false, rest);
	member_set_integer(
	    json_array_get(member(reported_answers[0].status, "haproxy.servers"), 0),
	    "sessions", 1);
	json_object_set(reported_answers[0].status, "version", json_array_get(evil, 0));
	json_object_set_new(reported_answers[0].status, "vips",
	    json_pack("[{s:O, s:b}]", "address", json_array_get(evil, 0), "here", 1));
	json_object_set(reported_answers[1].status, "reason", json_array_get(evil, 0));
	json_decref(evil);
	make(page_add_overview);
	page_lacks("<script");
	page_lacks("\x1b");
	page_lacks("alert('");
	for (const char *at = page.data; (at = strstr(at, TAME)); at++)
		count++;
	/* Explanation, problem, role, version twice, virtual IP, server. */
	ck_assert_int_ge(count, 7);
	make(page_add_no_leader);
	page_lacks("script");
	page_lacks("alert");
}

TEST_EACH(each_reason_has_its_sentence, REASONS)
{
	enum reason reason = (enum reason)_i;
	char *sentence = html_escape(
	    reason == REASON_FOLLOWER ? VIEW_AWAITS_LEADER : reason_sentence(reason));
	struct text cell = {0};

	reported_all_is_well();
	reported_unknown(0, "unknown", reason_name(reason));
	text_addf(&cell, "<td role=\"cell\" data-label=\"State\">");
	text_addf(&cell, "%s</td>", sentence);
	free(sentence);
	no_leader_has(cell.data);
	text_free(&cell);
}

/* The head, which says who leads, is there all the same. */
TEST(page_that_is_too_large_is_cut)
{
	struct text huge = {0};

	memset(text_reserve(&huge, FILE_LIMIT), 'x', FILE_LIMIT);
	reported_all_is_well();
	json_object_set_new(reported_answers[1].status, "explanation",
	    json_stringn(huge.data, FILE_LIMIT));
	text_free(&huge);
	make(page_add_overview);
	ck_assert_ptr_nonnull(strstr(page.data, "<dd>cc1 is the leader</dd>"));
	ck_assert_str_eq(page.data + page.length - 8, "</html>\n");
	ck_assert_uint_lt(page.length, 2 * FILE_LIMIT);
}

/* Members that are missing, empty, or of another type. */
TEST(strange_reports)
{
	static const char *const texts[] = {"{}",
	    "{\"role\":\"\",\"explanation\":\"\",\"version\":\"\",\"reason\":\"\","
	    "\"vips\":[{\"address\":\"\",\"here\":true}],\"haproxy\":{\"servers\":["
	    "{\"name\":\"\",\"state\":\"up\"}]},\"problems\":[{\"text\":\"\"}]}",
	    "{\"role\":7,\"claim\":[],\"shown\":true,\"since_ms\":-9,\"vips\":{},"
	    "\"haproxy\":3,\"history\":7,\"problems\":[1,{}]}"};

	for (size_t i = 0; i < 3; i++)
		reported_answers[i].status = json_loads(texts[i], 0, NULL);
	overview_has(UNSERVED);
	no_leader_has("<td role=\"cell\" data-label=\"State\">Unknown.</td>");
}

static const struct {
	const char *claim, *reason, *words;
} causes[] = {
    {"leader", "two-leaders", "<p>Two controllers claim to lead. "},
    {"leader", "no-quorum", "<p>ClusterControl is unavailable because too few"},
    {"leader", "ui-down", "<p>The leader's web interface does not respond.</p>"},
    {"unknown", "refused", "<p>The controllers are electing a new leader. "},
};

TEST_EACH(no_leader_page_names_the_cause, COUNT_OF(causes))
{
	reported_all_is_well();
	reported_unknown(0, causes[_i].claim, causes[_i].reason);
	no_leader_has(causes[_i].words);
	page_has(H1("critical", "No ClusterControl node is available right now"));
}

TEST(no_leader_page_of_dead_controllers)
{
	for (size_t i = 0; i < 2; i++)
		reported_unknown(i, "unknown", "refused");
	reported_silence(2, "no answer in time");
	no_leader_has(
	    "<p>ClusterControl is unavailable because too few of its servers");
	no_leader_has("The node does not answer.");
}

TEST(no_leader_page_of_two_nodes_that_are_off)
{
	reported_answer(0, false, true, ",\"claim\":\"follower\"");
	reported_silence(1, "no answer");
	reported_silence(2, "no answer");
	no_leader_has(
	    "<p>ClusterControl is unavailable because too few of its servers");
	page_has(VIEW_AWAITS_LEADER);
	page_lacks("follows another");
	page_lacks(" data ");
	overview_has(VIEW_AWAITS_LEADER);
	page_lacks("follows another");
}

TEST(no_leader_page_when_there_is_one)
{
	reported_all_is_well();
	no_leader_has(
	    "<p>There is a leader again, and its web UI will appear shortly.</p>");
}

/* Everybody may read it: no address, version, problem, detail or fault. */
TEST(no_leader_page_keeps_to_itself)
{
	reported_all_is_well();
	reported_answer(0, false, true,
	    ",\"explanation\":\"secret detail\",\"problems\":[{\"text\":\"secret "
	    "problem\"}],\"node\":\"secret\"");
	json_object_set_new(
	    reported_answers[0].status, "version", json_string("secret"));
	reported_silence(2, "secret fault");
	make(page_add_no_leader);
	page_lacks("secret");
	page_lacks("10.0.0");
	/* A mere proxy has no controller to report of. */
	reported_cluster->nodes[1].roles = NODE_PROXY;
	make(page_add_no_leader);
	page_lacks("cc2");
}
