/*
 * What verify finds where the lab has nothing to try: SELinux, firewalls, clocks,
 * pools.
 */
#include "base/member.h"
#include "s9s/s9s_result.h"
#include "reported.h"
#include "scratch.h"
#include "stand_in.h"
#include "verify/verification.h"

static struct verification verification;
static const struct host_facts facts = {.has_nft = true, .default_ports = true};

static void
begin(void)
{
	stand_in_begin();
	stand_in_program("firewall-cmd", "exit 252");
	stand_in_program("ufw", "echo Status: inactive");
	stand_in_program("iptables-save", "");
	stand_in_program("ip6tables-save", "");
	stand_in_program("nft", "");
	reported_cluster->nodes[0].roles = NODE_CONTROLLER | NODE_PROXY;
	reported_cluster->forwards =
	    (struct forward_list){{{.listen = 81, .port = 80}}, 1};
	reported_cluster->check_port = 9201;
	reported_cluster->rpc_port = 9501;
	reported_cluster->stats = 9600;
	verification = (struct verification){.facts = &facts,
	    .cluster = reported_cluster,
	    .self = reported_cluster->nodes,
	    .has_default_ports = true,
	    .findings = json_array(),
	    .seen = json_array()};
}

static void
end(void)
{
	query_free(verification.answers);
	json_decref(verification.findings);
	json_decref(verification.seen);
}

static void
answer(size_t node, const char *json)
{
	verification.answers[node].status = json_loads(json, 0, NULL);
	ck_assert_ptr_nonnull(verification.answers[node].status);
}

/* Expects these findings since the last call. */
static void
expect(const char *lines)
{
	struct text found = {0};

	for (size_t i = 0; i < json_array_size(verification.findings); i++)
		text_addf(&found, "%s\n",
		    member_string(json_array_get(verification.findings, i), "text"));
	ck_assert_str_eq(text_string(&found), lines);
	json_array_clear(verification.findings);
	text_free(&found);
}

static const struct {
	const char *semodule, *finding;
} modules[] = {
    {"echo '200 cmonha_ui         cil'", ""},
    {"echo '100 haproxy           pp'",
	"SELinux is enforcing, and the policy module cmonha_ui is not loaded\n"},
    {"echo '200 cmonha_ui         cil disabled'",
	"SELinux is enforcing, and the policy module cmonha_ui is disabled\n"},
    {"echo '400 cmonha_ui         pp'; echo '200 cmonha_ui         cil'",
	"the SELinux module cmonha_ui of an earlier version hides the packaged one\n"},
    {"exit 1", "SELinux is enforcing, and its modules cannot be listed\n"},
};

TEST_CASE(all)
{
	tcase_add_unchecked_fixture(tcase, scratch_create, scratch_remove);
	tcase_add_checked_fixture(tcase, scratch_empty, NULL);
	tcase_add_checked_fixture(tcase, reported_begin, reported_end);
	tcase_add_checked_fixture(tcase, begin, end);
}

/* The default ports need no semanage, which not every host has. */
TEST_EACH(selinux_module, COUNT_OF(modules))
{
	((struct cluster *)verification.cluster)->rpc_address = true;
	stand_in_program("semodule", modules[_i].semodule);
	stand_in_program("semanage", "exit 127");
	scratch_put("sys/fs/selinux/enforce", "1", 0644);
	verify_host_security(&verification, scratch);
	expect(modules[_i].finding);
}

TEST(selinux)
{
	struct cluster *changed = (struct cluster *)verification.cluster;

	changed->stats = 9601;
	changed->check_port = 9202;
	changed->forwards.at[0].listen = 8080;
	stand_in_program("semodule", modules[0].semodule);
	stand_in_program("semanage",
	    "echo 'http_cache_port_t    tcp  8080, 10001-10010'\n"
	    "echo 'http_cache_port_t    udp  9601'\n"
	    "echo 'http_port_t          tcp  80, 81, 443'\n"
	    "echo 'pegasus_http_port_t  tcp  9202'");
	scratch_put("sys/fs/selinux/enforce", "0", 0644);
	verify_host_security(&verification, scratch);
	expect("");
	scratch_put("sys/fs/selinux/enforce", "1", 0644);
	verify_host_security(&verification, scratch);
	expect("SELinux does not let HAProxy use the ports 9601 9202\n");
	stand_in_program("semanage", "exit 1");
	verify_host_security(&verification, scratch);
	expect("SELinux is enforcing, and the types of ports cannot be read\n");
	scratch_put("sys/fs/selinux/booleans/haproxy_connect_any", "1 1", 0644);
	verify_host_security(&verification, scratch);
	expect("");
}

/* check_firewall.c has the rules. */
TEST(firewall_is_asked)
{
	reported_cluster->node_count = 1;
	stand_in_program("iptables-save",
	    "echo '*filter\n:INPUT DROP [0:0]\n:ufw-user-input - [0:0]'");
	verify_host_security(&verification, scratch);
	expect("ufw does not let users in on the ports 80\n");
}

TEST(clocks)
{
	answer(0, "{\"time\": 1001}");
	answer(1, "{\"time\": 1062}");
	answer(2, "{\"time\": 990}");
	verify_clocks(&verification, 1000, 1002);
	expect("the clock of cc2 is 60 s ahead of that of cc1\n"
	       "the clock of cc3 is 10 s behind that of cc1\n");
}

TEST(web_uis)
{
	answer(0, "{\"web_ui\": {\"follows\": true, \"reaches_leader\": true}}");
	answer(1, "{\"web_ui\": {\"follows\": false, \"reason\": \"why\"}}");
	answer(2, "{\"web_ui\": {\"follows\": true, \"reaches_leader\": false}}");
	verify_web_uis(&verification);
	ck_assert_int_eq(
	    finding_severity(json_array_get(verification.findings, 1)), SEVERITY_OK);
	expect(
	    "the web UI of cc3 does not reach the leader\n"
	    "follow has no effect on cc2 (why), so users are sent to the leader's own "
	    "web UI, and log in again when the leader changes\n");
}

#define OF_CC3(check)                                                                  \
	"{\"ports\": [{\"node\": \"cc3\", \"port\": 9201, \"error\": " check "},"      \
	"{\"node\": \"cc3\", \"port\": 9501, \"error\": \"Connection refused\"}]}"

/* cc3 cannot be asked, and its controller listens on loopback, as in a pool. */
TEST(blocked_or_closed)
{
	answer(0, OF_CC3("\"no answer\""));
	answer(1, OF_CC3("null"));
	ck_assert_uint_eq(verify_judge_tcp(reported_cluster, verification.answers,
			      verification.findings),
	    1);
	expect("TCP port 9201 of cc3 cannot be reached from cc1 (no answer)\n");
}

#define ATTEMPT(rest) "{\"node\": \"cc3\", \"port\": 9201, \"error\": " rest "}"
#define TOOK(ms)      ATTEMPT("null, \"round_trip_ms\": " #ms)
#define LOST          ATTEMPT("\"no answer\"")

/* These are cc1's attempts in both tries. */
static const struct {
	const char *attempts;
	int interval;
	unsigned roles; /* of cc3 */
	const char *advice;
} trips[] = {
    {TOOK(249), 250, NODE_CONTROLLER, NULL},
    {TOOK(250), 250, NODE_CONTROLLER, "set interval = 1s "},
    {TOOK(120), 100, NODE_CONTROLLER, "set interval = 1s "},
    {TOOK(300), 1000, NODE_CONTROLLER, NULL},
    {TOOK(1200), 1000, NODE_CONTROLLER, "set interval = 3s "},
    /* No HAProxy checks a node without a controller. */
    {TOOK(300), 250, NODE_PROXY, NULL},
    /* One packet is late or lost. */
    {TOOK(1000) "," TOOK(0), 250, NODE_CONTROLLER, NULL},
    {TOOK(0) "," TOOK(1000), 250, NODE_CONTROLLER, NULL},
    {LOST "," TOOK(300), 250, NODE_CONTROLLER, "set interval = 1s "},
    {TOOK(300) "," LOST, 250, NODE_CONTROLLER, "set interval = 1s "},
    {ATTEMPT("null") "," TOOK(300), 250, NODE_CONTROLLER, "set interval = 1s "},
    /* An earlier version measures nothing. */
    {ATTEMPT("null"), 250, NODE_CONTROLLER, NULL},
};

TEST_EACH(round_trips, COUNT_OF(trips))
{
	AUTO_FREE char *report = format_string("{\"ports\": [%s]}", trips[_i].attempts);

	reported_cluster->interval = trips[_i].interval;
	reported_cluster->nodes[2].roles = trips[_i].roles;
	answer(0, report);
	answer(2, OF_CC3("null"));
	verify_judge_tcp(reported_cluster, verification.answers, verification.findings);
	ck_assert_uint_eq(
	    json_array_size(verification.findings), trips[_i].advice != NULL);
	FOR_EACH_ITEM (finding, verification.findings)
		ck_assert(
		    starts_with(member_string(finding, "remedy"), trips[_i].advice));
}

TEST(a_long_round_trip_replaces_the_remedies_of_its_symptoms)
{
	json_t *findings = verification.findings;
	json_t *page = finding_add(findings, "no-page", "open it", "no page");
	json_t *cut_off = finding_add(findings, "node", "open it", "cut off");
	json_t *full = finding_add(findings, "node", "open it", "full");

	member_set_string(cut_off, "reported_kind", "cut-off");
	member_set_string(full, "reported_kind", "full");
	verify_blame_round_trip(&verification);
	ck_assert_str_eq(member_string(page, "remedy"), "open it");
	finding_add(findings, "round-trip", NULL, "too far");
	verify_blame_round_trip(&verification);
	ck_assert(strstr(member_string(page, "remedy"), "raise interval"));
	ck_assert(strstr(member_string(cut_off, "remedy"), "raise interval"));
	ck_assert_str_eq(member_string(full, "remedy"), "open it");
	ck_assert_int_eq(finding_severity(page), SEVERITY_CRITICAL);
}

TEST(s9s_is_compared_with_the_checks)
{
	struct s9s_result result = {.has_list = true, .leader_name = "cc1.example.net"};

	answer(0, "{\"claim\": \"leader\"}");
	answer(1, "{\"claim\": \"follower\"}");
	verify_judge_s9s(&verification, &result);
	expect("");
	ck_assert_str_eq(json_string_value(json_array_get(verification.seen, 0)),
	    "s9s agrees that cc1 leads");
	strcpy(result.leader_name, "cc10");
	verify_judge_s9s(&verification, &result);
	expect("s9s lists cc10 as the leader, but the checks have found cc1\n");
	strcpy(result.leader_name, "");
	verify_judge_s9s(&verification, &result);
	expect("s9s lists nobody as the leader, but the checks have found cc1\n");
	strcpy(reported_cluster->nodes[0].name, "cc1.example.net");
	strcpy(result.leader_name, "cc1");
	verify_judge_s9s(&verification, &result);
	expect("");
}
