/*
 * What a node keeps for nodes with an earlier cluster file, and what it renders of
 * that.
 */
#include "apply/peers.h"
#include "fake_cmon.h"
#include "planned.h"

#define KEPT "root" ROLLOUT_FILE

static bool
has(const char *file, const char *words)
{
	return strstr(text_string(&planned_file(planned, file)->content), words);
}

TEST_CASE(all)
{
	tcase_add_unchecked_fixture(tcase, scratch_create, scratch_remove);
	tcase_add_checked_fixture(tcase, rooted_begin, rooted_end);
	tcase_add_checked_fixture(tcase, NULL, planned_end);
}

TEST(is_rendered)
{
	static const char kept[] =
	    "[former]\nnode = fd00::4\nport = 9100\nasked = yes\n";

	scratch_put(KEPT, kept, 0644);
	planned =
	    planned_make(PLANNED_CLUSTER "[ui]\nfollow = yes\n" PLANNED_NODES, "cc1");
	ck_assert(has("former.conf", kept));
	ck_assert(has("haproxy.cfg", "check port 9100 ") &&
		  has("leader.cfg", "check port 9100 "));
	ck_assert(has("cmonha-ui-check.socket", "ListenStream=9201\n"));
	ck_assert(has("cmonha-ui-check-former.socket", "ListenStream=9100\n"));
}

enum step { NONE, LISTENS, ASKS };
enum peer { IS_OFF, HAS_FORMER_FILE, ASKS_FORMER, ASKS_NEW };

static const struct {
	enum step before;
	enum peer peer;
	enum step after;
} port_rows[] = {
    {NONE, IS_OFF, NONE},
    {NONE, HAS_FORMER_FILE, ASKS},
    {NONE, ASKS_FORMER, LISTENS},
    {NONE, ASKS_NEW, NONE},
    {ASKS, IS_OFF, ASKS},
    {ASKS, ASKS_FORMER, LISTENS},
    {ASKS, ASKS_NEW, NONE},
    {LISTENS, IS_OFF, LISTENS},
    {LISTENS, HAS_FORMER_FILE, ASKS},
    {LISTENS, ASKS_NEW, NONE},
};

/* Stores an applied cluster file with this node and another on 127.0.0.1. */
static void
put_applied(int port, struct cluster *cluster)
{
	AUTO(problems) ignored = {0};
	char *text = format_string(PLANNED_CLUSTER
	    "[check]\nport = %d\n[node cc1]\n"
	    "address = 127.0.0.2\n[node cc2]\naddress = 127.0.0.1\n",
	    port);

	scratch_put("root" CLUSTER_FILE_APPLIED, text, 0644);
	ck_assert_int_eq(
	    cluster_read_applied(rooted_machine.root, cluster, &ignored), 0);
	free(text);
}

TEST_EACH(port, COUNT_OF(port_rows))
{
	static struct cluster cluster;
	static struct fake_cmon old, next;
	enum peer peer = port_rows[_i].peer;
	enum step before = port_rows[_i].before;
	struct rollout rollout;
	char text[64];

	fake_cmon_open(&old, "");
	fake_cmon_open(&next, "");
	snprintf(text, sizeof(text), "{\"asked_port\": %d}",
	    peer == ASKS_NEW ? next.port : old.port);
	fake_cmon_reply_json(&next, text);
	if (peer == IS_OFF)
		fake_cmon_reply(&old, "");
	if (peer <= HAS_FORMER_FILE)
		fake_cmon_reply(&next, "");
	old.is_check = next.is_check = true;
	fake_cmon_start(&old);
	fake_cmon_start(&next);
	snprintf(text, sizeof(text), "[former]\nport = %d\nasked = %s\n", old.port,
	    before == ASKS ? "yes" : "no");
	scratch_put(KEPT, before == NONE ? "" : text, 0644);
	put_applied(before == NONE ? old.port : next.port, &cluster);
	cluster.check_port = next.port;
	peers_find_rollout(&rooted_machine, &cluster, cluster.nodes, &rollout);
	ck_assert_int_eq(rollout.port, port_rows[_i].after == NONE ? 0 : old.port);
	ck_assert_int_eq(rollout.is_asked, port_rows[_i].after == ASKS);
	fake_cmon_stop(&old);
	fake_cmon_stop(&next);
}

TEST(node_is_kept_while_it_runs)
{
	static struct cluster cluster;
	static struct fake_cmon check;
	struct rollout rollout;

	fake_cmon_open(&check, "");
	check.is_check = true;
	fake_cmon_start(&check);
	put_applied(check.port, &cluster);
	cluster.node_count = 1;
	peers_find_rollout(&rooted_machine, &cluster, cluster.nodes, &rollout);
	ck_assert_uint_eq(rollout.node_count, 1);
	ck_assert(address_equal(rollout.nodes, &cluster.nodes[1].address));
	fake_cmon_stop(&check);
	peers_find_rollout(&rooted_machine, &cluster, cluster.nodes, &rollout);
	ck_assert_uint_eq(rollout.node_count, 0);
}
