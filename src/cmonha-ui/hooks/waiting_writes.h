/*
 * Finds the write requests that wait for their reply, and answers them with the error
 * that their outcome is unknown. Such a request has a stream of its own in the stage
 * write-inner.cfg. When that is shut down, the stage before it sends the error.
 *
 * This is silent, and gives up at the deadline on a HAProxy that hangs.
 */
#ifndef CMONHA_HOOKS_WAITING_WRITES_H
#define CMONHA_HOOKS_WAITING_WRITES_H

#include <stdbool.h>

#include "base/clock.h"

/* The templates mark the requests that a drain strands; see write-stage.cfg. */
enum write_scope {
	WRITES_ALL,
	WRITES_MARKED,
	WRITES_MARKED_OR_IN_OLD_WORKER,
	WRITES_AT_LEADER_PORT,
};

struct write_choice {
	enum write_scope scope;
	int waited_seconds; /* at least; it must be below 60 */
};

bool waiting_writes_exist(
    const char *root, const struct write_choice *choice, clock_ms_t deadline);

/* Returns whether there were any. HAProxy needs a moment to send the answers. */
bool waiting_writes_answer(
    const char *root, const struct write_choice *choice, clock_ms_t deadline);

#endif
