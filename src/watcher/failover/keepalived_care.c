#include "failover/keepalived_care.h"

#include <stddef.h>

#define STUCK_ATTEMPTS 2 /* a reload and a restart */

static const char stuck[] = "keepalived stays in the state FAULT";

static const char *
find_ailment(const struct keepalived_facts *facts)
{
	if (!facts->is_declared_fit)
		return facts->is_active ? "the virtual IP has not been released" : NULL;
	if (facts->has_new_interface)
		return "its interface was recreated";
	if (facts->misses_election)
		return "this node has not taken over the virtual IP, which no other node advertises";
	return facts->is_in_fault ? stuck : NULL;
}

/* The attempts themselves take keepalived out of the FAULT state for a moment. */
static void
forget_attempts(struct keepalived_care *care, const struct keepalived_facts *facts,
    const char *ailment)
{
	care->calm_seconds =
	    ailment == stuck || !care->attempts ? 0 : care->calm_seconds + 1;
	if (facts->lacks_address || care->calm_seconds >= KEEPALIVED_CALM_SECONDS)
		care->attempts = care->calm_seconds = 0;
}

const char *
keepalived_care(struct keepalived_care *care, const struct keepalived_facts *facts)
{
	const char *ailment = find_ailment(facts);

	forget_attempts(care, facts, ailment);
	if (!ailment || ailment != care->ailment) {
		care->ailment = ailment;
		care->pause = 1;
		care->seconds = 0;
		return NULL;
	}
	if (ailment == stuck && care->attempts == STUCK_ATTEMPTS)
		return NULL;
	if (++care->seconds < care->pause)
		return NULL;
	care->seconds = 0;
	care->pause = care->pause < 32 ? 2 * care->pause : 60;
	/* A reload that did not help is followed by a restart. */
	return ailment == stuck && ++care->attempts == 1 ? "try-reload-or-restart"
							 : "try-restart";
}
