/* What the failed probes of a way mean, in words. Pure. */
#ifndef CMONHA_WATCH_WAY_FAULT_H
#define CMONHA_WATCH_WAY_FAULT_H

#include "watch/way_probe.h"

/* Zeroed while the way works. */
struct way_fault {
	const char *subject; /* what is broken, if it is less than the whole way */
	char why[128];
	char remedy[192];
	bool stops_browsers; /* if they take this way */
	bool is_login_silent;
	bool is_stalled; /* connections are accepted, and not one byte comes back */
};

/* None of the probes has passed. Those that still wait are open. */
struct way_fault
way_fault_find(const struct way *way, const struct way_probe *probes, size_t count);

#endif
