#include "failover/holders.h"

#include <string.h>

#include "base/macros.h"

/*
 * keepalived.conf repeats the gratuitous ARP at the first interval
 * (garp_master_refresh). The second time is the delay that we tolerate.
 */
#define REFRESH_MS 1000
#define LATE_MS    200

/*
 * Returns the longest time between two announcements. Up to version 2.2, keepalived
 * delays each until its next advertisement.
 */
static int
announcing_period(int interval)
{
	return (REFRESH_MS / interval + 1) * interval + LATE_MS;
}

void
holders_begin(struct holders *holders, int interval)
{
	if (!holders->period || holders->hearing > 2 * interval)
		holders->hearing = 2 * interval;
	holders->doubt = holders->period = announcing_period(interval);
}

unsigned
holder_vips(const struct holder *holder)
{
	return holder->is_echo ? 0 : holder->answers[0] | holder->answers[1];
}

void
holders_pass(struct holders *holders, int milliseconds)
{
	clock_count_down(&holders->hearing, milliseconds);
	clock_count_down(&holders->doubt, milliseconds);
	clock_count_down(&holders->question, milliseconds);
	FOR_EACH_IN (holder, holders)
		clock_count_down(&holder->announced, milliseconds);
	if (holders->contest)
		holders->contest += milliseconds;
}

/*
 * The last third of keepalived's timeout is left for queries. Priority 0 means that a
 * node resigns: the election follows at once, and that node's earlier announcements do
 * not make it a rival.
 */
void
holders_note_advert(struct holders *holders, int priority, int interval, int count)
{
	holders->hearing = priority ? interval * count * 2 / 3 : 0;
	holders->period = announcing_period(interval);
	holders->doubt = 0;
	if (priority == 0 && !holders->gives_way)
		FOR_EACH_IN (holder, holders)
			holder->announced = 0;
}

static struct holder *
find(struct holders *holders, const unsigned char *mac)
{
	FOR_EACH_IN (holder, holders)
		if (memcmp(holder->mac, mac, MAC_LENGTH) == 0)
			return holder;
	return NULL;
}

/*
 * Returns whether the holder's announcements are current. A node that already gives way
 * tolerates one lost announcement.
 */
static bool
announces(const struct holders *holders, const struct holder *holder)
{
	return holder->announced > (holders->gives_way ? 0 : holders->period);
}

void
holders_note(struct holders *holders, enum neighbour_kind kind,
    const unsigned char *mac, size_t vip)
{
	struct holder *holder = find(holders, mac);

	if (!holder && kind != NEIGHBOUR_ASKS && holders->count < HOLDERS_MAX) {
		holder = &holders->at[holders->count++];
		memcpy(holder->mac, mac, MAC_LENGTH);
		holders->must_ask = true;
	}
	if (!holder)
		return;
	if (kind == NEIGHBOUR_ANSWERS)
		holder->answers[0] |= (uint16_t)(1U << vip);
	else if (kind == NEIGHBOUR_ANNOUNCES)
		holder->announced = 2 * holders->period;
	else if (announces(holders, holder))
		holder->is_node = true;
}

/*
 * A machine that answers for this node's own address answers for addresses that it does
 * not have.
 */
void
holders_identify(
    struct holders *holders, const unsigned char *mac, const struct address *peer)
{
	struct holder *holder = find(holders, mac);

	if (holder && peer) {
		holder->address = *peer;
		holder->is_node = true;
	} else if (holder) {
		holder->is_echo = true;
	}
}

/*
 * Returns how many holders are normal: one for a backup that receives advertisements,
 * and otherwise none. With two holders a backup gives way too. If the holder that it
 * hears resigned for the other, the backup would hold an election and prolong the
 * conflict.
 */
static size_t
expected(const struct holders *holders, bool is_active)
{
	return !is_active && holders->hearing ? 1 : 0;
}

static bool
is_in_doubt(const struct holders *holders, bool is_active)
{
	return holders->doubt && !holders->hearing && !is_active;
}

static void
begin_question(struct holders *holders, bool forget_answers)
{
	size_t kept = 0;

	FOR_EACH_IN (holder, holders) {
		if (!holder->announced && !holder->answers[0] && !holder->answers[1])
			continue;
		holder->answers[1] = forget_answers ? 0 : holder->answers[0];
		holder->answers[0] = 0;
		holders->at[kept++] = *holder;
	}
	memset(&holders->at[kept], 0, (holders->count - kept) * sizeof(*holders->at));
	holders->count = kept;
	holders->question = HOLDERS_ASK_MS;
	holders->must_ask = false;
}

bool
holders_question_is_due(struct holders *holders, bool is_active)
{
	bool was_alert = holders->is_alert;
	size_t announcing = 0;

	FOR_EACH_IN (holder, holders)
		announcing += announces(holders, holder);
	holders->is_alert = announcing > expected(holders, is_active) ||
			    is_in_doubt(holders, is_active);
	/* A holder that answered before the alert may be the one that has just died. */
	if (holders->is_alert && !was_alert)
		begin_question(holders, true);
	else if (holders->must_ask || (holders->is_alert && !holders->question))
		begin_question(holders, false);
	else
		return false;
	return true;
}

/*
 * Returns how long this active node waits before it resigns for a rival. Two rivals
 * notice each other less than a period apart, so their turns are a period apart. A node
 * without a server goes first, then the node with the lower MAC address. A node that
 * receives the other's advertisements goes last: as a backup it would not give way, and
 * with preempt it would take the address back at once.
 */
static int
turn(const struct holders *holders, bool serves, bool is_highest)
{
	int place = holders->hearing ? 4 : 2 * serves + is_highest;

	return (1 + place) * holders->period;
}

bool
holders_judge(struct holders *holders, bool is_active, bool serves)
{
	bool before = holders->gives_way, is_highest = true;
	size_t rivals = 0;

	FOR_EACH_IN (holder, holders) {
		bool is_alive = holder->is_node && announces(holders, holder);

		if (!holder_vips(holder) ||
		    !(is_alive || is_in_doubt(holders, is_active)))
			continue;
		rivals++;
		if (memcmp(holder->mac, holders->own_mac, MAC_LENGTH) > 0)
			is_highest = false;
	}
	holders->gives_way = rivals > expected(holders, is_active) &&
			     (!is_active || before ||
				 holders->contest > turn(holders, serves, is_highest));
	if (!is_active || !rivals || holders->gives_way)
		holders->contest = 0;
	else if (!holders->contest)
		holders->contest = 1;
	return holders->gives_way != before;
}
