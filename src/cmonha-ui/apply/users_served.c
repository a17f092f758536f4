#include "apply/users_served.h"

#include <poll.h>

#include "base/clock.h"
#include "base/log.h"
#include "clustercontrol/timing.h"
#include "overview/query.h"
#include "overview/view.h"

#define RETRY_MS 250
/* The time that leader.cfg needs to switch the web UI to its own controller. */
#define FALLBACK_MS 2000

static bool
replies_without_role(const json_t *status)
{
	return json_is_integer(member(status, "controller.reply_ms")) &&
	       member_is(status, "claim", "unknown") &&
	       !member_is(status, "controller.mode", "pool") &&
	       !member_is(status, "controller.mode", "single");
}

/*
 * Returns the index of a node whose reason explains why nobody can be served, or -1 if
 * there is nothing to report.
 */
static int
find_undecided(const struct cluster *cluster, const struct answer *answers)
{
	int found = -1;

	for (size_t i = cluster->node_count; i-- > 0;) {
		if (view_has_data(answers[i].status))
			return -1;
		if (replies_without_role(answers[i].status))
			found = (int)i;
	}
	return found;
}

void
users_served_check(const struct cluster *cluster)
{
	clock_ms_t deadline = clock_now() + ELECTION_MS + FALLBACK_MS;

	for (;; poll(NULL, 0, RETRY_MS)) {
		AUTO_ANSWERS(answers);
		AUTO_FREE char *reason = NULL;
		int at;

		query_nodes(cluster, query_time_limit(cluster), -1, answers);
		at = find_undecided(cluster, answers);
		if (at < 0)
			return;
		if (clock_left(deadline) > 0)
			continue;
		reason = copy_string(member_string(answers[at].status, "explanation"));
		log_warnx(
		    "nobody can be served at the %s, because no controller is "
		    "known to lead. %s says: %s Meanwhile each web UI works with its own "
		    "controller if it is opened directly.",
		    cluster_is_balanced(cluster) ? "load balancer" : "virtual IP",
		    cluster->nodes[at].name, text_make_printable(reason));
		return;
	}
}
