#include "watch/inspection_timer.h"

#include "host/inspection_report.h"

/*
 * A check that restarts, or a machine that is frozen for a snapshot, is silent for
 * less.
 */
#define SILENCE_SECONDS 3
/* A check that is silent for longer was stopped on purpose, or cannot be started. */
#define EAGER_SECONDS 20
#define LATER_SECONDS 60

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
