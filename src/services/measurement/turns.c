#include "measurement/turns.h"

#include <sys/param.h>

#define STEP_MS 1000
/*
 * A node's turns are at most this many steps apart. A pass counts until the node's next
 * turn, and a longer time could hide an outage that matters.
 */
#define STEPS_MAX  3
#define LASTING_MS 10000

/*
 * Returns the result that a span has for the choice of the interval. A closed port or a
 * defect may last for days, and faster requests would keep a connection limit
 * exhausted. So after LASTING_MS both count as a pass.
 */
static enum span_result
find_effect(const struct span *span)
{
	bool may_last =
	    span->result == SPAN_UNREACHABLE || span->result == SPAN_DOUBTED;

	return may_last && span->end - span->begin > LASTING_MS ? SPAN_PASSED
								: span->result;
}

int
turns_find_pause(const struct node_report *reports, size_t count, size_t self,
    int64_t time, bool is_undecided)
{
	bool is_urgent = is_undecided;
	int nodes = 0, place = 0, period, phase;

	for (size_t i = 0; i < count; i++) {
		enum span_result result = find_effect(&reports[i].span);

		if (i != self && (result == SPAN_NONE || result == SPAN_BARRED))
			continue;
		is_urgent |= !span_has_passed(result);
		place += i < self;
		nodes++;
	}
	nodes = MAX(MIN(nodes, STEPS_MAX), 1);
	period = is_urgent ? STEP_MS : nodes * STEP_MS;
	phase = place % nodes * period / nodes;
	/* A sample that was a little early or late must not be repeated at once. */
	return STEP_MS / 2 + period - (int)((time + STEP_MS / 2 - phase) % period);
}
