#include "history/loss.h"

/* The steps of a shutdown, and those of a return, lie within this time. */
#define STEPS_MS 30000
/* After this time, another node would have taken the address from a dead one. */
#define CONFIRMED_MS 5000

struct absence {
	int64_t end; /* 0 while it lasts */
	bool has_resigned, has_booted, was_cut_off;
};

static struct absence
find_absence(const struct timeline *timeline, const struct event *loss)
{
	const struct event *event = loss, *last = timeline->at + timeline->count;
	struct absence absence = {0};

	while (event > timeline->at && event[-1].time >= loss->time - STEPS_MS)
		event--;
	for (; event < last && (!absence.end || event->time < absence.end + STEPS_MS);
	     event++) {
		bool is_own = event->node == loss->node;

		if (event->kind == EVENT_NODE_LOST && !absence.end &&
		    event->seen_by == NODE_BIT(loss->node) &&
		    event->time < loss->time + STEPS_MS)
			absence.was_cut_off = true;
		/* The last change of the address before the absence counts. */
		if (is_own && !absence.end && event->time < loss->time + STEPS_MS &&
		    (event->kind == EVENT_ADDRESS_TAKEN ||
			event->kind == EVENT_ADDRESS_RELEASED))
			absence.has_resigned = event->kind == EVENT_ADDRESS_RELEASED;
		if (!is_own || event < loss)
			continue;
		absence.has_booted |= event->kind == EVENT_STARTED;
		if (!absence.end &&
		    (event->kind == EVENT_STARTED || event->kind == EVENT_NODE_BACK))
			absence.end = event->time;
	}
	return absence;
}

/*
 * Returns whether the virtual IP is known to have gone on accepting connections. An
 * outage that still lasts has no event yet, so the latest phase stands for it.
 */
static bool
has_kept_address(const struct timeline *timeline, const struct incident *incident,
    const struct absence *absence)
{
	const unsigned gone = OUTAGE_DOWN | OUTAGE_NO_HOLDER | OUTAGE_UNREACHABLE;
	const struct phases *phases = &timeline->phases;
	const struct phase *latest =
	    phases->count ? &phases->at[phases->count - 1] : NULL;
	unsigned causes;

	if (incident->holder.to != NOBODY)
		return false;
	if (!incident->outage && absence->end)
		return !incident->is_unmeasured;
	/* A release that did not measure has only guessed its phases. */
	if (!incident->outage &&
	    (!latest || incident->cause->is_inferred ||
		latest->end < incident->cause->time + CONFIRMED_MS))
		return false;
	if (!incident->outage && latest->level == USERS_SERVED)
		return true;
	causes = incident->outage ? incident->outage->causes : latest->causes;
	return causes && !(causes & gone);
}

enum loss
loss_explain(const struct timeline *timeline, const struct incident *incident)
{
	struct absence absence = find_absence(timeline, incident->cause);

	if (absence.was_cut_off)
		return LOSS_UNEXPLAINED;
	/* A node without power cannot give the address up. */
	if (absence.has_resigned && incident->was_holder)
		return absence.has_booted || !absence.end ? LOSS_SHUTDOWN
							  : LOSS_UNEXPLAINED;
	if (absence.has_booted)
		return LOSS_UNEXPLAINED;
	return (incident->was_holder ? has_kept_address(timeline, incident, &absence)
				     : absence.end != 0)
		   ? LOSS_OF_CHECK
		   : LOSS_UNEXPLAINED;
}
