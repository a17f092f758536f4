/*
 * The worker processes of the two HAProxys. The present one has a socket of its own.
 * Those that reloads have replaced can be reached only through their master.
 */
#ifndef CMONHA_HAPROXY_WORKERS_H
#define CMONHA_HAPROXY_WORKERS_H

#include "base/clock.h"
#include "base/text.h"

struct worker {
	bool is_leader_port;
	int old_pid; /* 0 for the present worker */
};

struct workers {
	struct worker at[16];
	size_t count;
};

/* Appends the output of the commands, which ";" separates. A failure is silent. */
void workers_ask(const char *root, const struct worker *worker, const char *commands,
    clock_ms_t deadline, struct text *output);

/* Finds the newest of the workers that `present` has replaced. */
struct workers
workers_find_old(const char *root, const struct worker *present, clock_ms_t deadline);

#endif
