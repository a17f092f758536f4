#include "daemon/inspection_timer.h"

#include "host/inspection_report.h"

/*
 * A check that restarts, or a machine that is frozen for a snapshot, is silent for less
 * than this.
 */
#define SILENCE_SECONDS 3
/* A check that is silent for longer was stopped on purpose, or cannot be started. */
#define EAGER_SECONDS 20
#define LATER_SECONDS 60
/*
 * Together with the wait for the inspection and its run time, this is less than a
 * minute.
 */
#define UNSEEN_SECONDS 40

bool
inspection_is_due(int *seconds, int silence, bool is_requested)
{
	int pause = is_requested ? INSPECTION_SOON_SECONDS : INSPECTION_SECONDS;

	if (silence >= SILENCE_SECONDS && silence < EAGER_SECONDS)
		pause = SILENCE_SECONDS;
	else if (silence >= EAGER_SECONDS && pause > LATER_SECONDS)
		pause = LATER_SECONDS;
	if (++*seconds < pause)
		return false;
	*seconds = 0;
	return true;
}

bool
renewal_is_due(struct renewal_timer *timer, uint64_t stamp)
{
	bool has_changed = stamp != timer->stamp;

	timer->stamp = stamp;
	if (stamp)
		timer->unseen_seconds = 0;
	return has_changed || (!stamp && timer->unseen_seconds++ % UNSEEN_SECONDS == 0);
}
