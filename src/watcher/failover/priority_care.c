#include "failover/priority_care.h"

#include <string.h>
#include <sys/param.h>

#include "cluster/finding.h"
#include "failover/impairment.h"
#include "vrrp/vrrp_directory.h"

static struct stickiness_peer *
find_peer(struct priority_care *care, const struct address *address)
{
	for (size_t i = 0; i < care->count; i++)
		if (address_equal(&care->addresses[i], address))
			return &care->peers[i];
	return NULL;
}

void
priority_care_note_contact(struct priority_care *care, const struct address *sender)
{
	struct stickiness_peer *peer = find_peer(care, sender);

	if (peer)
		stickiness_note_contact(peer);
}

void
priority_care_note_advert(struct priority_care *care, const struct address *sender,
    int priority, bool is_active)
{
	struct stickiness_peer *peer = find_peer(care, sender);

	if (!peer)
		return;
	stickiness_note_advert(&care->stickiness, peer, priority, is_active);
	care->last_master = *sender;
}

static void
follow_nodes(struct priority_care *care, const struct priority_facts *facts)
{
	/* A new cluster file may have given the peers other places. */
	struct priority_care before = *care;

	care->count = 0;
	for (size_t i = 0; i < facts->cluster->node_count; i++) {
		const struct node *node = &facts->cluster->nodes[i];
		struct stickiness_peer *peer = &care->peers[care->count];
		const struct stickiness_peer *known =
		    find_peer(&before, &node->address);

		if (node == facts->self)
			continue;
		*peer = known ? *known : (struct stickiness_peer){0};
		care->addresses[care->count++] = node->address;
		peer->configured =
		    node->roles & NODE_PROXY ? (uint8_t)node->priority : 0;
		peer->says_active = facts->heartbeats->at[i].flags & FLAG_ACTIVE;
		/* Such a node sends no heartbeat, but can show who is cut off. */
		if (!peer->configured && facts->has_answered[i])
			stickiness_note_contact(peer);
	}
	if (care->stickiness.configured != facts->self->priority)
		care->stickiness.priority = (uint8_t)facts->self->priority;
	care->stickiness.configured = (uint8_t)facts->self->priority;
}

/*
 * Only another master turns a master into a backup. Its advertisement restrains this
 * node too, but for a shorter time than an absence of its own does.
 */
static void
count_loss(struct priority_care *care, enum vrrp_state state)
{
	if (care->stickiness.hold_down_ms > STICKINESS_SILENCE_MS)
		care->is_defending = false;
	if (care->is_defending && state == VRRP_BACKUP) {
		memmove(care->losses, care->losses + 1,
		    sizeof(care->losses) - sizeof(*care->losses));
		care->losses[LOSSES_REPORTED - 1] =
		    clock_now() + LOSSES_MINUTES * INT64_C(60000);
		care->winner = care->last_master;
	}
	if (state != VRRP_MASTER)
		care->is_defending = false;
	else if (!care->stickiness.hold_down_ms)
		care->is_defending =
		    care->stickiness.priority >
		    MIN(care->stickiness.configured, STICKINESS_CEILING);
}

void
priority_care_run(
    struct priority_care *care, const struct priority_facts *facts, const char *root)
{
	int offset = 0;

	if (facts->self && !facts->cluster->preempt) {
		follow_nodes(care, facts);
		stickiness_judge(&care->stickiness, care->peers, care->count,
		    facts->state == VRRP_MASTER);
		count_loss(care, facts->state);
		offset = care->stickiness.priority - care->stickiness.configured;
	}
	/*
	 * A backup whose priority changes forgets a resignation, and waits for the
	 * whole timeout: vrrp_set_effective_priority() of keepalived.
	 */
	if (facts->awaits_election && facts->state == VRRP_BACKUP)
		return;
	if (!care->has_written || offset != care->offset)
		care->has_written = vrrp_set_priority_offset(root, offset) == 0;
	care->offset = offset;
}

void
priority_care_add_finding(const struct priority_care *care, json_t *findings)
{
	if (clock_left(care->losses[0]) > 0)
		finding_add(findings, "flapping", NULL,
		    "the virtual IP was taken from this working node %d times within %d minutes, last by %s",
		    LOSSES_REPORTED, LOSSES_MINUTES, ADDRESS_TEXT(&care->winner));
}
