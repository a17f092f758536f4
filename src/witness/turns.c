#include "witness/turns.h"

#include <sys/param.h>

#define STEP_MS 1000
/*
 * A node that passes vouches for the time until its next turn, which must hide no
 * outage that matters.
 */
#define STEPS_MAX 3

int
turns_find_pause(const struct node_report *reports, size_t count, size_t self,
    int64_t time, bool is_undecided)
{
	bool is_urgent = is_undecided || !span_has_passed(reports[self].span.result);
	int nodes = 0, place = 0, period, phase;

	for (size_t i = 0; i < count; i++) {
		enum span_result result = reports[i].span.result;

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
