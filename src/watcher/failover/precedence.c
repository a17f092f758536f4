#include "failover/precedence.h"

#include <limits.h>
#include <sys/param.h>

#include "base/clock.h"
#include "base/macros.h"

#define PRIORITY_MAX 254 /* RFC 5798, 5.2.4 */
/* After a long absence each side may need a second to resolve the other's address. */
#define RESOLUTION_MS 2000

void
precedence_begin(struct precedence *self, int interval)
{
	self->settling = RESOLUTION_MS + 2 * interval;
}

static bool
is_present(const struct precedence_peer *peer)
{
	return peer->contact > PRECEDENCE_SILENCE_MS;
}

/* A master whose keepalived hangs sends no advertisement, but its heartbeats go on. */
static void
age_peer(const struct precedence *self, struct precedence_peer *peer, int milliseconds)
{
	bool was_present = is_present(peer);

	clock_count_down(&peer->contact, milliseconds);
	if (was_present && !is_present(peer))
		peer->rivalry = self->settling;
	else if (was_present && !peer->says_active)
		clock_count_down(&peer->rivalry, milliseconds);
	if (!peer->rivalry)
		peer->advertised = 0;
}

void
precedence_pass(struct precedence *self, struct precedence_peer *peers, size_t count,
    int milliseconds)
{
	size_t present = 0, just_lost = 0;

	/* The watcher runs every second, so this node has stalled and not its peers. */
	if (milliseconds >= PRECEDENCE_SILENCE_MS) {
		self->restraint = self->settling;
		return;
	}
	clock_count_down(&self->restraint, milliseconds);
	if (self->is_cut_off)
		self->restraint = self->settling;
	FOR_EACH (peer, peers, count) {
		age_peer(self, peer, milliseconds);
		if (is_present(peer)) {
			present++;
			self->companion = peer->configured;
		} else if (peer->contact) {
			just_lost++;
		}
	}
	self->is_cut_off =
	    just_lost > present + 1 || (self->is_cut_off && present <= self->present);
	self->present = (uint8_t)present;
}

void
precedence_note_contact(struct precedence_peer *peer)
{
	peer->contact = 2 * PRECEDENCE_SILENCE_MS;
}

void
precedence_note_advert(
    struct precedence *self, struct precedence_peer *peer, int priority, bool is_active)
{
	peer->advertised = (uint8_t)priority;
	peer->rivalry = priority ? self->settling : 0;
	/* A master to which keepalived defers is not outranked while it is heard. */
	if (!is_active || priority >= self->priority)
		self->restraint = MAX(self->restraint, PRECEDENCE_SILENCE_MS);
}

/* Lowers a configured priority to the ceiling, and keeps the order of the nodes. */
static int
capped(const struct precedence *self, const struct precedence_peer *peers, size_t count,
    int configured)
{
	int ceiling = PRECEDENCE_CEILING - (self->configured > configured);

	FOR_EACH (peer, peers, count)
		ceiling -= peer->configured > configured;
	return MIN(configured, ceiling);
}

static int
outrank(
    const struct precedence *self, const struct precedence_peer *peers, size_t count)
{
	int priority = capped(self, peers, count, self->configured);
	bool has_rival = false, has_witness = false, is_alone = true;

	FOR_EACH (peer, peers, count) {
		int usual = capped(self, peers, count, peer->configured);

		is_alone &= !is_present(peer);
		if (peer->rivalry) {
			has_rival = true;
			priority = MAX(priority, MAX(usual, peer->advertised) + 1);
		} else if (is_present(peer)) {
			has_witness = true;
		}
	}
	/*
	 * Each of the last two nodes outranks the other's last priority. One that hears
	 * the other is not cut off, and goes further. If neither does, they cannot tell
	 * who is away, and the configured priorities decide.
	 */
	if (has_rival && !has_witness &&
	    (!is_alone || self->configured > self->companion))
		priority += 2;
	return MIN(priority, PRIORITY_MAX);
}

void
precedence_judge(struct precedence *self, const struct precedence_peer *peers,
    size_t count, bool is_active)
{
	if (!is_active || self->is_cut_off)
		self->priority = (uint8_t)capped(self, peers, count, self->configured);
	else if (!self->restraint)
		self->priority = (uint8_t)outrank(self, peers, count);
}

int
precedence_next_change(const struct precedence_peer *peers, size_t count)
{
	int next = INT_MAX;

	FOR_EACH (peer, peers, count)
		if (is_present(peer))
			next = MIN(next, peer->contact - PRECEDENCE_SILENCE_MS);
	return next;
}
