/*
 * Sends systemd a command for a unit through systemctl(1), without waiting: a busy
 * systemd may take longer than the watcher may be silent.
 */
#ifndef CMONHA_DAEMON_UNIT_COMMAND_H
#define CMONHA_DAEMON_UNIT_COMMAND_H

#include <sys/types.h>

struct unit_command {
	const char *unit;
	const char *verb; /* the pending command; NULL: none */
	pid_t systemctl;  /* 0: none runs */
};

/*
 * Starts the pending command once the previous one has ended; the last verb set wins.
 * Call this on every tick and after a change. The output of systemctl goes to the log.
 */
void unit_command_run(struct unit_command *command);

#endif
