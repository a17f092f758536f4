/*
 * Explains in words what the failed probes of a request path mean. The function is
 * pure.
 */
#ifndef CMONHA_PROBES_PATH_FAULT_H
#define CMONHA_PROBES_PATH_FAULT_H

#include "probes/path_probe.h"

/* This structure is zeroed while the request path works. */
struct path_fault {
	const char *subject; /* the broken part, if it is not the whole path */
	char why[128];
	char remedy[192];
	bool stops_browsers; /* browsers that use this path are not served */
	bool is_login_silent;
	bool is_stalled; /* connections are accepted, and not one byte comes back */
};

/*
 * Call this when none of the probes has passed. Probes that are still waiting are open.
 */
struct path_fault path_fault_find(
    const struct request_path *path, const struct path_probe *probes, size_t count);

#endif
