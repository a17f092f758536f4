#include "measurement/pace.h"

/*
 * Under a limit, new connections are this far apart. "ufw limit" allows five
 * connections in 30 s, and the watcher's probes need four of them.
 */
#define CONNECTION_MS 35000

/*
 * This many refusals suggest a limit, if they are no more than GAP_MS apart. Lost
 * packets and restarts cause fewer refusals, or leave longer gaps.
 */
#define REFUSALS 10
#define GAP_MS   30000

#define HOUR_MS INT64_C(3600000)

/*
 * Returns the position of the node that has the virtual IP, counted from 1. Returns 0
 * if no node has it, or several.
 */
static size_t
find_holder(const struct node_report *reports, size_t count)
{
	size_t holder = 0, holders = 0;

	for (size_t i = 0; i < count; i++)
		if (reports[i].holds) {
			holder = i + 1;
			holders++;
		}
	return holders == 1 ? holder : 0;
}

/*
 * Returns whether span_judge() can do without a node that cannot connect. That is so if
 * the holder reports a defect, or if the requests of a node other than the holder pass.
 */
static bool
is_dispensable(const struct node_report *reports, size_t count)
{
	for (size_t i = 0; i < count; i++)
		if (reports[i].has_defect || reports[i].span.result == SPAN_PASSED)
			return true;
	return false;
}

enum pace_step
pace_choose(
    struct pace *pace, const struct node_report *reports, size_t count, clock_ms_t now)
{
	size_t holder = find_holder(reports, count);
	bool has_defect = holder && reports[holder - 1].has_defect;
	bool is_due =
	    now - pace->closed >= CONNECTION_MS || (pace->had_defect && !has_defect);

	if (!holder || holder != pace->holder)
		pace->refusals = 0;
	pace->holder = holder;
	pace->had_defect = has_defect;
	pace->pauses = pace->refusals == REFUSALS &&
		       (pace->pauses || is_dispensable(reports, count));
	if (pace->pauses && !is_due)
		return PACE_SKIP;
	if (now < pace->reuses_until && !is_due)
		return PACE_KEEP;
	pace->closed = now;
	/* A port that has only just opened may have room for no second connection. */
	return pace->pauses ? PACE_KEEP : PACE_CLOSE;
}

void
pace_note(struct pace *pace, bool has_connected, clock_ms_t now)
{
	if (!has_connected) {
		pace->refusals += pace->refusals < REFUSALS;
		pace->refused = now;
	} else if (pace->refusals == REFUSALS) {
		if (pace->reopened && now - pace->reopened < HOUR_MS)
			pace->reuses_until = now + 24 * HOUR_MS;
		pace->reopened = now;
		pace->refusals = 0;
	} else if (now - pace->refused > GAP_MS) {
		pace->refusals = 0;
	}
}
