/*
 * Finds out the role of this node: queries its controller and, if that says leader,
 * checks the web interface and queries the peers. One round makes one verdict. Owns the
 * connections, and what is remembered of the peers between rounds; never serves
 * clients.
 *
 * Belongs to one thread; the last three functions may be called from others.
 */
#ifndef CMONHA_ROLE_PROBE_H
#define CMONHA_ROLE_PROBE_H

#include <stdbool.h>

#include "clustercontrol/config.h"
#include "clustercontrol/verdict.h"

struct probe;

struct probe *probe_create(const struct config *config);
void probe_free(struct probe *probe);

/* One round, at most until the deadline. False, and no verdict, after probe_stop(). */
bool probe_round(struct probe *probe, clock_ms_t deadline, struct verdict *verdict);

/*
 * Between rounds: handles late replies until then, or until probe_wake() is called.
 * False after probe_stop().
 */
bool probe_idle(struct probe *probe, clock_ms_t until);

/* Another node doubts its own way to the leader, and needs fresh news of this one's. */
void probe_note_doubt(struct probe *probe);

void probe_wake(struct probe *probe);
/* Aborts the running round, and all later ones. */
void probe_stop(struct probe *probe);

#endif
