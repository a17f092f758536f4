#include "watch/impairment.h"

#include "base/macros.h"

/*
 * A withdrawn proxy waits this long for a holder. The proxy that has yielded becomes a
 * candidate first, so that a failed handover does not end on a node that is no better.
 */
#define FORMER_HOLDER_WAITS 2
#define BACKUP_WAITS        4

const struct impairment_times impairment_usual_times = {
    .patience = 10, .doublings = 6, .memory = 1800};

static const struct {
	const char *sentence, *remedy;
} defects[] = {
    [DEFECT_NONE] = {"it has not been healthy for long enough", NULL},
    [DEFECT_NO_DATA] = {"its HAProxy reaches no web UI that has the leader's data",
	"run \"cmonha-ui verify\" on it, which names the blocked ports"},
    [DEFECT_BROKEN_PATH] = {"a request path of its users is broken",
	"see \"cmonha-ui status\" on it"},
    [DEFECT_NO_ROUTE] = {"it has lost its default route",
	"restore the route, or if that was intended run \"systemctl restart cmonha-ui-watch\""},
    [DEFECT_UNREACHABLE] = {"no other proxy gets a request through its users' ports",
	"open those ports for users and nodes, and check the MTU of its link"},
};

const char *
defect_sentence(enum defect defect)
{
	return defects[defect].sentence;
}

const char *
defect_remedy(enum defect defect)
{
	return defects[defect].remedy;
}

/* Returns whether a peer has all the bits of `with`, and none of `without`. */
static bool
any_peer(const struct impairment_facts *facts, unsigned with, unsigned without)
{
	FOR_EACH (peer, facts->peers, facts->peer_count)
		if ((*peer & (with | without)) == with)
			return true;
	return false;
}

static bool
has_successor(const struct impairment_facts *facts)
{
	return any_peer(facts, STANDING_SOUND | STANDING_CANDIDATE, 0);
}

static bool
has_sound_holder(const struct impairment_facts *facts)
{
	return any_peer(facts, STANDING_SOUND | STANDING_ACTIVE, 0);
}

static void
count_bad_second(struct impairment *self, const struct impairment_facts *facts,
    const struct impairment_times *times)
{
	self->defect = facts->defect;
	self->good = 0;
	self->is_sound = false;
	if (self->bad < times->patience)
		self->bad++;
	if (self->bad < times->patience)
		return;
	self->is_impaired |= has_successor(facts) || has_sound_holder(facts);
}

/* Each move doubles the time until the address can return, and so move again. */
static void
count_good_second(struct impairment *self, const struct impairment_times *times)
{
	int probation = times->patience << (self->moves ? self->moves - 1 : 0);

	self->bad = 0;
	if (++self->good >= times->patience) {
		self->is_impaired = false;
		self->pause = 0;
	}
	self->is_sound = self->good >= probation;
	if (self->good >= times->memory)
		self->moves = 0;
	if (self->is_sound && !self->moves)
		self->good = (int16_t)times->patience;
}

static void
judge_as_holder(struct impairment *self, const struct impairment_facts *facts,
    const struct impairment_times *times)
{
	self->wants_relief =
	    self->is_impaired && self->bad && !self->pause && has_successor(facts);
	self->withdraws =
	    self->wants_relief && !any_peer(facts, STANDING_CANDIDATE, STANDING_SOUND);
	if (!self->withdraws)
		return;
	if (self->moves <= times->doublings)
		self->moves++;
	self->pause = (int16_t)(times->patience << self->moves);
}

/*
 * Leaving the state FAULT takes keepalived as long as a takeover. So a backup withdraws
 * only while a better one would survive a crash of the holder, or if it would otherwise
 * take the address back.
 */
static bool
must_backup_withdraw(
    const struct impairment *self, const struct impairment_facts *facts)
{
	if (self->is_sound)
		return false;
	if (facts->would_preempt && (self->is_impaired || self->moves ||
					(self->bad && has_sound_holder(facts))))
		return true;
	return has_successor(facts) &&
	       (self->is_impaired || any_peer(facts, STANDING_WANTS_RELIEF, 0));
}

static void
judge_as_backup(struct impairment *self, const struct impairment_facts *facts)
{
	if (facts->is_held) {
		self->wants_relief = false;
		self->vacancy = 0;
		self->withdraws = must_backup_withdraw(self, facts);
	} else if (self->withdraws && self->wants_relief) {
		self->withdraws = ++self->vacancy < FORMER_HOLDER_WAITS;
	} else if (self->withdraws) {
		self->withdraws = ++self->vacancy < BACKUP_WAITS && !self->is_sound &&
				  has_successor(facts);
	}
	self->wants_relief &= self->withdraws;
}

void
impairment_tick(struct impairment *impairment, const struct impairment_facts *facts,
    const struct impairment_times *times)
{
	if (impairment->pause)
		impairment->pause--;
	if (facts->is_excused) {
		impairment->bad = 0;
		impairment->is_sound = false;
	} else if (facts->defect) {
		count_bad_second(impairment, facts, times);
	} else {
		count_good_second(impairment, times);
	}
	if (!impairment->bad && !impairment->is_impaired)
		impairment->defect = DEFECT_NONE;
	if (!facts->may_yield)
		impairment->withdraws = impairment->wants_relief = false;
	else if (facts->is_active && !impairment->withdraws)
		judge_as_holder(impairment, facts, times);
	else
		judge_as_backup(impairment, facts);
	impairment->is_muted =
	    facts->may_yield && facts->is_active && facts->is_isolated &&
	    impairment->defect == DEFECT_NO_DATA && impairment->bad == times->patience;
	if (!impairment->withdraws)
		impairment->vacancy = 0;
}

uint8_t
impairment_standing(const struct impairment *impairment, bool is_active, bool is_ready)
{
	return (uint8_t)((impairment->is_sound ? STANDING_SOUND : 0) |
			 (is_active ? STANDING_ACTIVE : 0) |
			 (is_ready && !is_active && !impairment->withdraws
				 ? STANDING_CANDIDATE
				 : 0) |
			 (impairment->wants_relief ? STANDING_WANTS_RELIEF : 0) |
			 (impairment->bad ? STANDING_DEFECTIVE : 0));
}

const char *
impairment_reason(const struct impairment *impairment)
{
	return impairment->withdraws ? defect_sentence(impairment->defect) : NULL;
}
