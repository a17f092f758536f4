/*
 * The HAProxy workers that a reload has replaced. They finish what they have begun, as
 * long as hard-stop-after allows, but check no server any more.
 */
#ifndef CMONHA_DAEMON_OLD_WORKERS_H
#define CMONHA_DAEMON_OLD_WORKERS_H

#include "base/clock.h"
#include "base/text.h"

/* On the machine below the directory `root`. */
int old_workers_count(const char *root);

typedef bool
old_workers_choice(const char *backend, const char *server, const void *context);

/*
 * Closes their connections to the nodes that `must_close` chooses, as many as the time
 * allows. `report` has the "show info" of the present worker.
 */
void old_workers_close(const struct text *report, old_workers_choice *must_close,
    const void *context, clock_ms_t deadline);

#endif
