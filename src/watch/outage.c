#include "watch/outage.h"

#include <sys/param.h>

unsigned
outage_judge(
    struct outage *outage, const struct outage_facts *facts, clock_ms_t *length)
{
	bool hears_holder = facts->now <= facts->holder_until;
	bool has_holder = facts->is_active || hears_holder;
	unsigned causes;

	/* Nothing may have woken the watcher between the loss and the takeover. */
	if (!hears_holder && !(facts->is_active && outage->was_active))
		outage->causes |= OUTAGE_NO_HOLDER;
	outage->was_active = facts->is_active;
	if (!facts->has_data)
		outage->causes |= OUTAGE_NO_LEADER;
	else if (!facts->has_server && facts->now <= facts->data_until)
		outage->causes |= OUTAGE_NO_SERVER;
	/* An outage does not end by the word of a leader that has fallen silent. */
	if (!has_holder || !facts->has_data || !facts->has_server ||
	    facts->now > facts->data_until + OUTAGE_SHORTEST_MS / 3)
		return 0;
	causes = outage->causes;
	*length = outage->was_served ? facts->now - outage->served_until : 0;
	outage->causes = 0;
	outage->was_served = true;
	outage->served_until =
	    MIN(facts->data_until, facts->is_active ? facts->now : facts->holder_until);
	return *length >= OUTAGE_SHORTEST_MS ? causes : 0;
}
