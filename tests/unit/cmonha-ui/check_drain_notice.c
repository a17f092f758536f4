/* What a drain says about users, and about the other nodes that are drained. */
#include "base/member.h"
#include "cli/drain_notice.h"
#include "reported.h"
#include "unit.h"

#define SERVER(name, state, rest)                                                      \
	"{\"name\":\"" name "\",\"state\":\"" state "\"" rest "}"
#define SERVERS(list) ",\"haproxy\":{\"servers\":[" list "]}"
#define BOTH(own, other)                                                               \
	SERVERS(SERVER("cc1", "up", own) "," SERVER("cc2", "up", other))
#define BUSY ",\"sessions\":2,\"recent\":98"

#define REQUESTS "the web UI of cc1 has had 98 requests in the last minute: "
#define AGAIN    "these users will have to log in again when it stops\n"
#define STAY                                                                           \
	"with shared_login, users stay logged in when cc1 stops, unless every "        \
	"other web UI has been down or restarted since their login\n"
#define IDLE                                                                                 \
	"the web UI of cc1 seems idle, but anyone who is logged in there must log in again " \
	"when it stops\n"

/* cc1 is drained. */
static const struct {
	bool shared_login, has_vip;
	const char *status, *lines;
} users_rows[] = {
    {false, true, BOTH(BUSY, ""), REQUESTS AGAIN},
    /* The node's version counts no requests, or it has only an old connection. */
    {false, true, BOTH(",\"sessions\":1", ""),
	"the web UI of cc1 has 1 connection: " AGAIN},
    {false, true, BOTH(",\"sessions\":0,\"recent\":0", ""), IDLE},
    {true, true, BOTH(BUSY, ""), REQUESTS STAY},
    {true, true, BOTH("", BUSY), STAY},
    /* No other web UI has got the login. */
    {true, true, SERVERS(SERVER("cc1", "up", BUSY) "," SERVER("cc2", "down", "")),
	REQUESTS AGAIN},
    {false, true, SERVERS(SERVER("cc1", "down", "") "," SERVER("cc2", "up", BUSY)), ""},
    {false, true, BOTH("", ",\"recent\":5"),
	IDLE
	"users of the web UI of cc2 are now sent to cc1, and may have to log in again\n"},
    /* The virtual IP had left before. */
    {false, false, BOTH("", ",\"recent\":5"), IDLE},
    {true, true, "", ""},
};

TEST_CASE(all)
{
	tcase_add_checked_fixture(tcase, reported_begin, reported_end);
}

TEST_EACH(users, COUNT_OF(users_rows))
{
	AUTO(text) lines = {0};

	reported_cluster->show = SHOW_AUTO;
	reported_cluster->shared_login = users_rows[_i].shared_login;
	reported_answer(0, true, users_rows[_i].has_vip, users_rows[_i].status);
	reported_silence(1, "no answer in time");
	reported_silence(2, "no answer in time");
	drain_notice_users(
	    reported_cluster, reported_cluster->nodes, reported_answers, &lines);
	ck_assert_str_eq(text_string(&lines), users_rows[_i].lines);
}

TEST(the_only_controller)
{
	struct node *nodes = reported_cluster->nodes;
	AUTO(text) lines = {0};

	nodes[1].roles = NODE_PROXY;
	nodes[2].roles = NODE_PROXY;
	reported_all_is_well();
	drain_notice_users(reported_cluster, &nodes[1], reported_answers, &lines);
	ck_assert_str_eq(text_string(&lines), "");
	drain_notice_users(reported_cluster, &nodes[0], reported_answers, &lines);
	ck_assert_str_eq(text_string(&lines),
	    "cc1 has the only controller, so nobody is served while it is stopped\n");
}

TEST(users_behind_a_load_balancer)
{
	AUTO(text) lines = {0};

	reported_cluster->show = SHOW_AUTO;
	reported_cluster->vips.count = 0;
	reported_cluster->vips.is_none = true;
	reported_answer(0, true, false, ",\"takes_users\":true" BOTH("", BUSY));
	reported_silence(1, "no answer in time");
	reported_silence(2, "no answer in time");
	drain_notice_users(
	    reported_cluster, reported_cluster->nodes, reported_answers, &lines);
	ck_assert_str_eq(text_string(&lines), IDLE
	    "users of the web UI of cc2 may have to log in again at another proxy\n");
}

#define DRAIN ",\"drain\":{\"author\":\"al\\u001bice\",\"until\":0,\"reason\":\"disk\"}"
#define ALSO(name)                                                                     \
	name " is also drained, by al?ice until 1970-01-01 00:00:00 UTC: disk\n"
#define NO_MAJORITY "warning: no majority of the controllers is left undrained: "
#define ONE_OF(names)                                                                  \
	NO_MAJORITY "only one of " names " may be stopped at a time, and the next "    \
		    "only when that one is back\n"
#define NO_SPARE                                                                       \
	NO_MAJORITY "only 2 run and a leader needs 2, so none of them can be spared\n"

/* cc1 is drained. NULL stands for a node that is not responding. */
static const struct {
	enum show show;
	const char *second, *third, *lines;
} others_rows[] = {
    {SHOW_AUTO, "", "", ""},
    {SHOW_AUTO, DRAIN, "", ALSO("cc2") ONE_OF("cc1, cc2")},
    {SHOW_AUTO, DRAIN, DRAIN, ALSO("cc2") ALSO("cc3") ONE_OF("cc1, cc2, cc3")},
    {SHOW_AUTO, NULL, ",\"drained_peers\":[\"cc2\"]",
	"cc2 is also drained, and does not answer\n" NO_SPARE},
    {SHOW_AUTO, NULL, "", NO_SPARE},
    /* A node knows better than its peers that its drain has ended. */
    {SHOW_AUTO, "", ",\"drained_peers\":[\"cc2\"]", ""},
    /* No leader is needed. */
    {SHOW_ANY, DRAIN, "", ALSO("cc2")},
};

TEST_EACH(others, COUNT_OF(others_rows))
{
	AUTO(text) lines = {0};

	reported_cluster->show = others_rows[_i].show;
	reported_answer(0, true, false, "");
	if (others_rows[_i].second)
		reported_answer(1, false, false, others_rows[_i].second);
	else
		reported_silence(1, "no answer in time");
	reported_answer(2, false, true, others_rows[_i].third);
	for (size_t i = 0; i < reported_cluster->node_count; i++)
		if (reported_answers[i].status)
			member_set_string(reported_answers[i].status, "claim",
			    i ? "follower" : "leader");
	drain_notice_others(
	    reported_cluster, reported_cluster->nodes, reported_answers, &lines);
	ck_assert_str_eq(text_string(&lines), others_rows[_i].lines);
}
