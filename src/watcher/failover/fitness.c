#include "failover/fitness.h"

#include <stddef.h>

#include "base/network.h"

static const char giving_way[] =
    "another node has it, and VRRP does not pass between the two";

void
fitness_pass(struct fitness *fitness, int milliseconds)
{
	clock_count_down(&fitness->address_grace, milliseconds);
	clock_count_down(&fitness->peers_wait, milliseconds);
}

static void
note_network(struct fitness *fitness, const struct fitness_facts *facts)
{
	if (fitness->had_address)
		fitness->address_grace = ADDRESS_GRACE_MS;
	fitness->had_address = facts->has_address;
	if (!facts->has_link) {
		fitness->link_was_down = true;
		fitness->peers_wait = 0;
	} else if (fitness->link_was_down && facts->has_address) {
		fitness->link_was_down = false;
		fitness->peers_wait = NETWORK_FORWARDS_MS;
	}
	if (facts->reaches_peer)
		fitness->peers_wait = 0;
}

static const char *
find_reason(const struct fitness *fitness, const struct fitness_facts *facts)
{
	if (facts->is_drained)
		return "it is drained";
	if (facts->is_replaced)
		return "another node is the primary now";
	if (fitness->link_was_down)
		return "its link is down, or came up without this node's address";
	if (fitness->peers_wait)
		return "its link came up, and no other node can be reached yet";
	if (!facts->has_address && !fitness->address_grace)
		return "this node does not have its own address";
	if (facts->impairment)
		return facts->impairment;
	if (facts->gives_way)
		return giving_way;
	if (facts->is_moving)
		return "the virtual IP changes, and another node may have the new one";
	if (facts->is_refused)
		return "HAProxy has no server, and another node's check refuses it";
	return facts->haproxy == LIVENESS_SILENT ? "HAProxy does not answer" : NULL;
}

/*
 * HAProxy's unit writes the same file, and knows of its process alone. Its "fit" is
 * overruled by any reason; its "unfit" only when a reason ends and HAProxy answers.
 */
bool
fitness_judge(struct fitness *fitness, const struct fitness_facts *facts)
{
	bool was_fit = fitness->is_judged && !fitness->reason;
	const char *reason;

	note_network(fitness, facts);
	reason = find_reason(fitness, facts);
	if (!reason && (was_fit || facts->haproxy != LIVENESS_ANSWERS))
		return facts->is_declared_fit;
	fitness->reason = reason;
	fitness->is_judged = true;
	return !reason;
}

bool
fitness_only_gives_way(const struct fitness *fitness)
{
	return fitness->reason == giving_way;
}
