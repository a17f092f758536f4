#include "failover/withdrawal.h"

#include "unit.h"

#define NEVER  100
#define SILENT 9

/* The first of `nodes` has no data, and yields after so many seconds. */
static const struct row {
	size_t nodes;
	enum proxy_state proxies[3];
	int silences[3];
	bool is_new, must_stay, lacks_quorum;
	size_t mere_proxies; /* so many of the first nodes have no controller */
	int seconds;
} rows[] = {
    {3, {PROXY_IN, PROXY_IN, PROXY_HEALTHY}, .seconds = WITHDRAWAL_SECONDS},
    {3, {PROXY_IN, PROXY_IN, PROXY_HEALTHY}, .must_stay = true, .seconds = NEVER},
    /* All share the fault, and this node's own report is a second old. */
    {3, {PROXY_HEALTHY, PROXY_IN, PROXY_IN}, .seconds = NEVER},
    {3, {PROXY_IN, PROXY_OUT, PROXY_UNKNOWN}, .seconds = NEVER},
    /* One node alone elects no leader, whatever it has said last. */
    {3, {PROXY_IN, PROXY_IN, PROXY_HEALTHY}, {0, 0, SILENT}, .seconds = NEVER},
    {2, {PROXY_IN, PROXY_HEALTHY}, {0, SILENT}, .seconds = NEVER},
    {3, {PROXY_IN}, {0, SILENT, SILENT}, .seconds = 1},
    {3, {PROXY_IN}, {0, SILENT, SILENT}, .is_new = true, .seconds = NEVER},
    /* Without a quorum, the loss of one node leaves a doubt only if there are two. */
    {3, {PROXY_IN}, {0, 0, SILENT}, .lacks_quorum = true, .seconds = NEVER},
    {3, {PROXY_IN}, {0, 0, SILENT}, .lacks_quorum = true, .mere_proxies = 1,
	.seconds = NEVER},
    {2, {PROXY_IN}, {0, SILENT}, .lacks_quorum = true, .seconds = 1},
    {3, {PROXY_IN}, {0, SILENT, SILENT}, .lacks_quorum = true, .seconds = 1},
    /* The only controller is silent, and may serve through its own proxy. */
    {3, {PROXY_IN}, {0, 0, SILENT}, .lacks_quorum = true, .mere_proxies = 2,
	.seconds = 1},
};

TEST_EACH(a_proxy_yields_only_if_another_may_serve, COUNT_OF(rows))
{
	static struct cluster cluster;
	const struct row *row = &rows[_i];
	struct withdrawal_facts facts = {.cluster = &cluster,
	    .self = cluster.nodes,
	    .defect = DEFECT_NO_DATA,
	    .has_joined = !row->is_new,
	    .proxies = row->proxies,
	    .silences = row->silences};
	struct withdrawal withdrawal = {0};
	int seconds = 0;

	cluster.node_count = row->nodes;
	cluster.yield_when_impaired = !row->must_stay;
	cluster.quorum = !row->lacks_quorum;
	for (size_t i = 0; i < row->nodes; i++)
		cluster.nodes[i].roles =
		    NODE_PROXY | (i < row->mere_proxies ? 0 : NODE_CONTROLLER);
	for (; seconds < NEVER && !withdrawal.yields; seconds++)
		withdrawal_tick(&withdrawal, &facts);
	ck_assert_int_eq(seconds, row->seconds);
	ck_assert_int_eq(withdrawal.is_impaired, seconds < NEVER || row->must_stay);
	facts.defect = DEFECT_NONE;
	withdrawal_tick(&withdrawal, &facts);
	ck_assert(!withdrawal.yields && !withdrawal.is_impaired);
}
