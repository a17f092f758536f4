/*
 * Sends systemd a command for a unit through systemctl(1), without waiting: a busy
 * systemd may take longer than the watcher may be silent.
 */
#ifndef CMONHA_DAEMON_UNIT_COMMAND_H
#define CMONHA_DAEMON_UNIT_COMMAND_H

#include <stdbool.h>
#include <sys/types.h>

#include "base/clock.h"

struct unit_command {
	const char *unit;
	const char *verb; /* the pending command; NULL: none */
	pid_t systemctl;  /* 0: none runs */

	const char *unconfirmed; /* the last verb that was sent, until it succeeds */
	int pause;               /* milliseconds from its last failure to `repeat_at` */
	clock_ms_t repeat_at;
};

/*
 * Starts the pending command once the previous one has ended; the last verb set wins.
 * Call this on every tick and after a change. The output of systemctl goes to the log.
 */
void unit_command_run(struct unit_command *command);

/*
 * Does the same, and repeats the latest command until it succeeds. A start is repeated
 * only while `may_start` holds. This is for targets alone: by the time of a repetition,
 * a service may no longer need its restart.
 */
void unit_command_run_until_done(struct unit_command *command, bool may_start);

#endif
