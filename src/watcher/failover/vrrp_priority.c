#include "failover/vrrp_priority.h"

#include <string.h>
#include <sys/param.h>

#include "cluster/finding.h"
#include "failover/impairment.h"
#include "vrrp/vrrp_directory.h"

static struct stickiness_peer *
find_peer(struct vrrp_priority *self, const struct address *address)
{
	for (size_t i = 0; i < self->count; i++)
		if (address_equal(&self->addresses[i], address))
			return &self->peers[i];
	return NULL;
}

void
vrrp_priority_note_contact(struct vrrp_priority *self, const struct address *sender)
{
	struct stickiness_peer *peer = find_peer(self, sender);

	if (peer)
		stickiness_note_contact(peer);
}

void
vrrp_priority_note_advert(struct vrrp_priority *self, const struct address *sender,
    int priority, bool is_active)
{
	struct stickiness_peer *peer = find_peer(self, sender);

	if (!peer)
		return;
	stickiness_note_advert(&self->stickiness, peer, priority, is_active);
	self->last_master = *sender;
}

static void
follow_nodes(struct vrrp_priority *self, const struct priority_facts *facts)
{
	/* A new cluster file may list the peers in another order. */
	struct vrrp_priority before = *self;

	self->count = 0;
	for (size_t i = 0; i < facts->cluster->node_count; i++) {
		const struct node *node = &facts->cluster->nodes[i];
		struct stickiness_peer *peer = &self->peers[self->count];
		const struct stickiness_peer *known =
		    find_peer(&before, &node->address);

		if (node == facts->self)
			continue;
		*peer = known ? *known : (struct stickiness_peer){0};
		self->addresses[self->count++] = node->address;
		peer->configured =
		    node->roles & NODE_PROXY ? (uint8_t)node->priority : 0;
		peer->says_active = facts->heartbeats->at[i].flags & FLAG_ACTIVE;
		/*
		 * A node without keepalived sends no heartbeat. Its health check still
		 * helps to tell which of the other nodes is cut off.
		 */
		if (!peer->configured && facts->has_answered[i])
			stickiness_note_contact(peer);
	}
	if (self->stickiness.configured != facts->self->priority)
		self->stickiness.priority = (uint8_t)facts->self->priority;
	self->stickiness.configured = (uint8_t)facts->self->priority;
}

/*
 * Records a loss if this node has become a backup although it had raised its priority.
 * A loss after an absence of this node itself is intended. Such an absence shows in a
 * hold-down timer that is longer than an advertisement can set it.
 */
static void
count_loss(struct vrrp_priority *self, enum vrrp_state state)
{
	if (self->stickiness.hold_down_ms > STICKINESS_SILENCE_MS)
		self->is_defending = false;
	if (self->is_defending && state == VRRP_BACKUP) {
		memmove(self->losses, self->losses + 1,
		    sizeof(self->losses) - sizeof(*self->losses));
		self->losses[LOSSES_REPORTED - 1] =
		    clock_now() + LOSSES_MINUTES * INT64_C(60000);
		self->winner = self->last_master;
	}
	if (state != VRRP_MASTER)
		self->is_defending = false;
	else if (!self->stickiness.hold_down_ms)
		self->is_defending =
		    self->stickiness.priority >
		    MIN(self->stickiness.configured, STICKINESS_CEILING);
}

void
vrrp_priority_run(
    struct vrrp_priority *self, const struct priority_facts *facts, const char *root)
{
	int offset = 0;

	if (facts->self && !facts->cluster->preempt) {
		follow_nodes(self, facts);
		stickiness_judge(&self->stickiness, self->peers, self->count,
		    facts->state == VRRP_MASTER);
		count_loss(self, facts->state);
		offset = self->stickiness.priority - self->stickiness.configured;
	}
	/*
	 * When the active node resigns, a backup takes over almost at once. If the
	 * backup's priority changes meanwhile, it waits for the whole timeout instead;
	 * see vrrp_set_effective_priority() in keepalived.
	 */
	if (facts->awaits_election && facts->state == VRRP_BACKUP)
		return;
	if (!self->has_written || offset != self->offset)
		self->has_written = vrrp_set_priority_offset(root, offset) == 0;
	self->offset = offset;
}

void
vrrp_priority_add_finding(const struct vrrp_priority *self, json_t *findings)
{
	if (clock_left(self->losses[0]) > 0)
		finding_add(findings, "flapping", NULL,
		    "the virtual IP was taken from this working node %d times within %d minutes, last by %s",
		    LOSSES_REPORTED, LOSSES_MINUTES, ADDRESS_TEXT(&self->winner));
}
