/*
 * HAProxy gives a health check only `interval` to connect. A node that is further away
 * therefore counts as down, although all its ports are open.
 */
#include "base/member.h"
#include "base/text.h"
#include "cluster/services.h"
#include "verify/verification.h"

/* These kinds can follow from the distance, but their remedies look elsewhere. */
#define SYMPTOMS "no-page no-service not-served disputed cut-off impaired"

static bool
checks(const struct cluster *cluster, const struct node *from, const struct node *to)
{
	return from != to && to->roles & NODE_CONTROLLER &&
	       service_traits(cluster, from) &
		   ((unsigned)NODE_PROXY | NODE_NEEDS_LEADER);
}

/*
 * Returns the shortest handshake with that node, since a lost or delayed packet can
 * lengthen a single one, or -1 if none was measured.
 */
static json_int_t
find_round_trip(const struct answer *report, const struct node *to)
{
	json_int_t shortest = -1;

	FOR_EACH_ITEM (attempt, member(report->status, "ports")) {
		const json_t *time = member(attempt, "round_trip_ms");

		if (!member_is(attempt, "node", to->name) || !json_is_integer(time))
			continue;
		if (shortest < 0 || json_integer_value(time) < shortest)
			shortest = json_integer_value(time);
	}
	return shortest;
}

void
verify_judge_round_trips(
    const struct cluster *cluster, const struct answer *reports, json_t *findings)
{
	const struct node *near = NULL, *far = NULL;
	json_int_t longest = 0, seconds;

	FOR_EACH_NODE (from, cluster)
		FOR_EACH_NODE (to, cluster) {
			json_int_t time =
			    find_round_trip(&reports[from - cluster->nodes], to);

			if (time <= longest || !checks(cluster, from, to))
				continue;
			longest = time;
			near = from;
			far = to;
		}
	if (!far || longest < cluster->interval)
		return;
	/* More than twice the round trip leaves room for a busy link. */
	seconds = longest / 500 + 1;
	finding_add(findings, "round-trip",
	    FORMAT(
		"set interval = %llds in section [check], and run \"cmonha-ui apply --cluster\"; see \"Several sites\" in cmonha-ui-network(7)",
		seconds),
	    "a round trip from %s to %s takes %lld ms, but a health check must connect within %d ms",
	    near->name, far->name, longest, cluster->interval);
}

void
verify_blame_round_trip(struct verification *verification)
{
	if (!findings_count(verification->findings, "round-trip"))
		return;
	FOR_EACH_ITEM (finding, verification->findings)
		if (finding_is_one_of(finding, SYMPTOMS))
			finding_advise(finding, APPLIES_NOTHING,
			    "raise interval first, since the long round trip can cause this");
}
