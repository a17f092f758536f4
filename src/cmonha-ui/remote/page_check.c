#include "remote/page_check.h"

#include <poll.h>

#include "apply/users_served.h"
#include "base/member.h"
#include "base/waiting.h"
#include "clustercontrol/timing.h"
#include "overview/cluster_state.h"

#define STEP_MS  120000
#define PAUSE_MS 250

static bool
may_get_leader(const struct cluster *cluster)
{
	AUTO_ANSWERS(answers);

	query_nodes(cluster, query_time_limit(cluster), -1, answers);
	return users_served_is_possible(cluster, answers);
}

/* Asks one agent after the other to request the page, until one gets it. */
static enum page_check_result
ask_nodes(struct sessions *sessions, const struct cluster *cluster, const char *vip,
    clock_ms_t deadline, struct text *fault)
{
	json_auto_t *request = json_pack("{s:s, s:s}", "step", "visit", "vip", vip);
	enum page_check_result result = PAGE_CHECK_UNTRIED;

	FOR_EACH_IN (session, sessions) {
		json_auto_t *reply = session_ask(session, request, STEP_MS);

		if (member_is_true(reply, "served"))
			return PAGE_CHECK_SERVED;
		if (!member(reply, "served"))
			continue;
		result = PAGE_CHECK_FAILED;
		text_clear(fault);
		text_addf(fault, "%s gets no page through %s: %s", session->name,
		    cluster_is_balanced(cluster) ? "a proxy" : "the virtual IP",
		    member_string(reply, "fault"));
		if (*sessions->is_interrupted || clock_left(deadline) == 0)
			break;
	}
	return result;
}

static struct prefix_list
find_entrances(const struct cluster *cluster)
{
	struct cluster_state state;
	AUTO_ANSWERS(answers);

	if (!cluster_is_balanced(cluster))
		return cluster->vips;
	query_nodes(cluster, query_time_limit(cluster), -1, answers);
	state = cluster_state_find(cluster, answers);
	/* The checks may refuse this host, which need not be a node. */
	return state.holders[0] ? cluster_state_entrances(&state)
				: cluster_entrances(cluster);
}

enum page_check_result
page_check_all(
    struct sessions *sessions, const struct cluster *cluster, struct text *faults)
{
	clock_ms_t deadline = clock_now() + STARTING_MS;
	const struct prefix_list entrances = find_entrances(cluster);
	enum page_check_result worst = PAGE_CHECK_SERVED;

	FOR_EACH_IN (vip, &entrances) {
		const char *address = ADDRESS_TEXT(&vip->address);
		AUTO(text) fault = {0};
		enum page_check_result result;
		WAITING("another node to get the page at %s", address);

		while ((result = ask_nodes(sessions, cluster, address, deadline,
			    &fault)) == PAGE_CHECK_FAILED &&
		       !*sessions->is_interrupted && clock_left(deadline) > 0 &&
		       may_get_leader(cluster))
			poll(NULL, 0, PAUSE_MS);
		if (result == PAGE_CHECK_FAILED)
			text_addf(
			    faults, "warning: %s\n", text_make_printable(fault.data));
		else if (result == PAGE_CHECK_UNTRIED)
			text_addf(faults,
			    "no other node could ask for a page at %s; try that address from a user's machine\n",
			    address);
		worst = result > worst ? result : worst;
	}
	return worst;
}
