#include "failover/stickiness.h"

#include <limits.h>
#include <sys/param.h>

#include "base/clock.h"
#include "base/macros.h"

#define PRIORITY_MAX 254 /* RFC 5798, 5.2.4 */
/*
 * After a long absence, each of two nodes may need a second to resolve the other's
 * address by ARP.
 */
#define RESOLUTION_MS 2000

void
stickiness_begin(struct stickiness *self, int interval)
{
	self->convergence_ms = RESOLUTION_MS + 2 * interval;
}

static bool
is_present(const struct stickiness_peer *peer)
{
	return peer->presence_ms > STICKINESS_SILENCE_MS;
}

/*
 * Advances the peer's timers. A peer whose heartbeat says that it is active stays a
 * rival without advertisements, because its keepalived may only hang.
 */
static void
age_peer(const struct stickiness *self, struct stickiness_peer *peer, int milliseconds)
{
	bool was_present = is_present(peer);

	clock_count_down(&peer->presence_ms, milliseconds);
	if (was_present && !is_present(peer))
		peer->rival_ms = self->convergence_ms;
	else if (was_present && !peer->says_active)
		clock_count_down(&peer->rival_ms, milliseconds);
	if (!peer->rival_ms)
		peer->advertised = 0;
}

void
stickiness_pass(struct stickiness *self, struct stickiness_peer *peers, size_t count,
    int milliseconds)
{
	size_t present = 0, just_lost = 0;

	/*
	 * The watcher runs every second, so a longer gap shows that this node was
	 * frozen. Its peers were not absent.
	 */
	if (milliseconds >= STICKINESS_SILENCE_MS) {
		self->hold_down_ms = self->convergence_ms;
		return;
	}
	clock_count_down(&self->hold_down_ms, milliseconds);
	if (self->is_cut_off)
		self->hold_down_ms = self->convergence_ms;
	FOR_EACH (peer, peers, count) {
		age_peer(self, peer, milliseconds);
		if (is_present(peer)) {
			present++;
			self->last_peer_priority = peer->configured;
		} else if (peer->presence_ms) {
			just_lost++;
		}
	}
	self->is_cut_off =
	    just_lost > present + 1 || (self->is_cut_off && present <= self->present);
	self->present = (uint8_t)present;
}

void
stickiness_note_contact(struct stickiness_peer *peer)
{
	peer->presence_ms = 2 * STICKINESS_SILENCE_MS;
}

void
stickiness_note_advert(
    struct stickiness *self, struct stickiness_peer *peer, int priority, bool is_active)
{
	peer->advertised = (uint8_t)priority;
	peer->rival_ms = priority ? self->convergence_ms : 0;
	/*
	 * keepalived is about to defer to this master, or already does. Raising the
	 * priority now would take the address from a node that has it rightly.
	 */
	if (!is_active || priority >= self->priority)
		self->hold_down_ms = MAX(self->hold_down_ms, STICKINESS_SILENCE_MS);
}

/* Lowers a configured priority to the ceiling, and keeps the order of the nodes. */
static int
capped(const struct stickiness *self, const struct stickiness_peer *peers, size_t count,
    int configured)
{
	int ceiling = STICKINESS_CEILING - (self->configured > configured);

	FOR_EACH (peer, peers, count)
		ceiling -= peer->configured > configured;
	return MIN(configured, ceiling);
}

/*
 * Returns the priority with which this active node wins against every peer that may be
 * a master.
 */
static int
outrank(
    const struct stickiness *self, const struct stickiness_peer *peers, size_t count)
{
	int priority = capped(self, peers, count, self->configured);
	bool has_rival = false, has_plain_backup = false, is_alone = true;

	FOR_EACH (peer, peers, count) {
		int usual = capped(self, peers, count, peer->configured);

		is_alone &= !is_present(peer);
		if (peer->rival_ms) {
			has_rival = true;
			priority = MAX(priority, MAX(usual, peer->advertised) + 1);
		} else if (is_present(peer)) {
			has_plain_backup = true;
		}
	}
	/*
	 * When only two nodes are left, each raises its priority above the other's last
	 * one, so one must go further. A node that still hears its rival does, because
	 * it is not cut off. If neither hears the other, the higher configured priority
	 * does.
	 */
	if (has_rival && !has_plain_backup &&
	    (!is_alone || self->configured > self->last_peer_priority))
		priority += 2;
	return MIN(priority, PRIORITY_MAX);
}

void
stickiness_judge(struct stickiness *self, const struct stickiness_peer *peers,
    size_t count, bool is_active)
{
	if (!is_active || self->is_cut_off)
		self->priority = (uint8_t)capped(self, peers, count, self->configured);
	else if (!self->hold_down_ms)
		self->priority = (uint8_t)outrank(self, peers, count);
}

int
stickiness_next_change(const struct stickiness_peer *peers, size_t count)
{
	int next = INT_MAX;

	FOR_EACH (peer, peers, count)
		if (is_present(peer))
			next = MIN(next, peer->presence_ms - STICKINESS_SILENCE_MS);
	return next;
}
