#include "failover/keepalived_care.h"

#include <stddef.h>

static const char stuck[] = "keepalived stays in the state FAULT";

static const char *
find_ailment(const struct keepalived_facts *facts)
{
	if (!facts->is_declared_fit)
		return facts->is_active ? "the virtual IP has not been released" : NULL;
	if (facts->has_new_interface)
		return "its interface was recreated";
	if (facts->misses_election)
		return "this node has not taken over the released virtual IP";
	return facts->is_in_fault ? stuck : NULL;
}

const char *
keepalived_care(struct keepalived_care *care, const struct keepalived_facts *facts)
{
	const char *ailment = find_ailment(facts);
	bool is_first = care->pause == 1;

	if (!ailment || ailment != care->ailment) {
		*care = (struct keepalived_care){.ailment = ailment, .pause = 1};
		return NULL;
	}
	if (++care->seconds < care->pause)
		return NULL;
	care->seconds = 0;
	care->pause = care->pause < 32 ? 2 * care->pause : 60;
	/* A reload that did not help is followed by a restart. */
	return is_first && ailment == stuck ? "try-reload-or-restart" : "try-restart";
}
