/*
 * Decides which services a run may start. An administrator's apply starts all that the
 * plan wants. An automatic one finds a node that may be in maintenance: it writes all
 * files, but what is stopped, before it or meanwhile, stays stopped.
 */
#ifndef CMONHA_APPLY_SCOPE_H
#define CMONHA_APPLY_SCOPE_H

#include "plan/plan.h"
#include "deploy/machine.h"
#include "programs/served_certificate.h"

enum scope_kind {
	SCOPE_ALL,
	SCOPE_RUNNING,
	/*
	 * This is SCOPE_RUNNING for a run that systemd awaits before it stops xinetd.
	 */
	SCOPE_XINETD_STOPS,
};

struct scope {
	enum scope_kind kind;
	struct certificate_order certificate;
	bool stopped[SERVICES]; /* the services that were inactive when the run began */
	/* These services replace another one, or were stopped by this run. */
	bool startable[SERVICES];
	/* These services already had the planned files, but had loaded others. */
	bool stale[SERVICES];
};

#define WHOLE_SCOPE (&(struct scope){.kind = SCOPE_ALL})

#define SCOPE_JOBS_MS 30000 /* longer than both services take to stop */

/* Waits while systemd starts, stops or reloads the service, until the deadline. */
void scope_await_job(enum service service, clock_ms_t deadline);

/* Waits for systemd's pending jobs, and records which services are not active. */
void scope_note_stopped(struct scope *scope);

/*
 * Changes the plan so that the transaction neither starts, enables, reloads nor
 * verifies a stopped service; its files are still written. The check is an exception
 * when it moves between xinetd and systemd: the one follows the other.
 */
void scope_limit(struct scope *scope, const struct machine *machine, struct plan *plan);

bool scope_may_start(const struct scope *scope, enum service service);

/* Returns whether the service must be left alone at this moment. */
bool scope_excludes(const struct scope *scope, enum service service);

#endif
