#include "failover/impairment.h"

#include "base/macros.h"
#include "cluster/finding.h"

/*
 * A withdrawn proxy waits this long for a holder. The proxy that has yielded becomes a
 * candidate first, so that a failed handover does not end on a node that is no better.
 */
#define FORMER_HOLDER_WAITS 2
#define BACKUP_WAITS        4
/* A return waits this long for other backups to withdraw; they may not hear it. */
#define RETURN_WAITS 4

#define READY_LENDER (STANDING_LENDER | STANDING_CANDIDATE)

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
    [DEFECT_NO_ROUTE] = {"it has no route to a user",
	"restore the route, or if that was intended run \"systemctl restart cmonha-ui-watch\""},
    [DEFECT_UNREACHABLE] = {"no other proxy gets a request through its users' ports",
	"open those ports for users and nodes, check the MTU of its link, or see \"Cloud networks\" in cmonha-ui-network(7)" OR_FULL_TRACKING},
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

bool
impairment_is_urgent(const struct impairment *impairment)
{
	return impairment->bad &&
	       !(impairment->is_suspicion &&
		   impairment->bad == impairment_usual_times.patience);
}

bool
impairment_is_dismissed(const struct impairment *impairment)
{
	return impairment->is_suspicion &&
	       impairment->dismissed & 1U << impairment->defect;
}

static void
count_bad_second(struct impairment *self, const struct impairment_facts *facts,
    const struct impairment_times *times)
{
	bool has_lasted = self->is_impaired || self->bad == times->patience;

	/* A lasting suspicion must not let a brief defect move the address at once. */
	if (facts->is_active && has_lasted && self->is_suspicion &&
	    !facts->is_suspicion) {
		self->bad = 0;
		self->is_impaired = false;
	}
	self->defect = facts->defect;
	self->is_suspicion = facts->is_suspicion;
	if (impairment_is_dismissed(self))
		self->clearing = (uint8_t)times->patience;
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
	if (self->clearing && --self->clearing == 0)
		self->dismissed = 0;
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

/* A loan ends when the address is back, or when its holder has admitted a user. */
static void
follow_loan(struct impairment *self, const struct impairment_facts *facts,
    const struct impairment_times *times)
{
	bool is_back = facts->is_active && !self->withdraws;

	if (is_back && self->is_recalled) {
		self->dismissed |= self->lent_for;
		/* A suspicion that only a holder can have takes time to come back. */
		self->clearing = (uint8_t)(3 * times->patience);
	}
	if (is_back || any_peer(facts, STANDING_ACTIVE, STANDING_UNPROVEN))
		self->lent_for = 0;
	self->is_recalled = self->lent_for &&
			    (self->is_recalled || any_peer(facts, STANDING_RETURNS, 0));
	self->has_returned &= any_peer(facts, STANDING_LENDER, 0);
	if (!facts->is_unproven || self->dismissed)
		self->unproven = 0;
	else if (self->unproven < times->patience / 2)
		self->unproven++;
}

/* A peer that only this node's firewall bars needs a round of probes to be seen. */
static bool
users_fail(const struct impairment_facts *facts, const struct impairment_times *times)
{
	return facts->users_fail || (facts->defect == DEFECT_UNREACHABLE &&
					facts->unvisited > times->patience * 3 / 2);
}

/*
 * Users get some time to arrive, since a barred stranger may be quicker than they are.
 */
static bool
must_return(const struct impairment *self, const struct impairment_facts *facts,
    const struct impairment_times *times)
{
	return self->unproven == times->patience / 2 && users_fail(facts, times) &&
	       !self->has_returned && any_peer(facts, STANDING_LENDER, 0);
}

/*
 * Returns whether the return is under way. A lender that has withdrawn needs some
 * seconds to stand for election again, and a drained one never does.
 */
static bool
return_address(struct impairment *self, const struct impairment_facts *facts,
    const struct impairment_times *times)
{
	if (!any_peer(facts, READY_LENDER, 0)) {
		self->returning = 1;
		if (self->recalling < times->patience)
			self->recalling++;
		return self->recalling < times->patience;
	}
	self->withdraws = ++self->returning > RETURN_WAITS ||
			  (self->returning > 1 &&
			      !any_peer(facts, STANDING_CANDIDATE, STANDING_LENDER));
	self->wants_relief = self->has_returned = self->makes_way = self->withdraws;
	return true;
}

static void
judge_as_holder(struct impairment *self, const struct impairment_facts *facts,
    const struct impairment_times *times)
{
	bool does_harm = !self->is_suspicion ||
			 (users_fail(facts, times) && !impairment_is_dismissed(self));

	if (!must_return(self, facts, times))
		self->returning = self->recalling = 0;
	else if (return_address(self, facts, times))
		return;
	self->wants_relief = self->is_impaired && self->bad && does_harm &&
			     !self->pause && has_successor(facts);
	self->withdraws =
	    self->wants_relief && !any_peer(facts, STANDING_CANDIDATE, STANDING_SOUND);
	if (!self->withdraws)
		return;
	if (self->is_suspicion)
		self->lent_for = (uint8_t)(1U << self->defect);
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
must_backup_withdraw(const struct impairment *self,
    const struct impairment_facts *facts, const struct impairment_times *times)
{
	/* A lender that preempted before the recall would dismiss nothing. */
	if (facts->would_preempt && self->lent_for && !self->is_recalled &&
	    self->moves && self->good < 3 * times->patience)
		return true;
	if (self->is_sound || (self->is_recalled && self->is_suspicion))
		return false;
	if (facts->would_preempt && (self->is_impaired || self->moves ||
					(self->bad && has_sound_holder(facts))))
		return true;
	return has_successor(facts) &&
	       (self->is_impaired || any_peer(facts, STANDING_WANTS_RELIEF, 0));
}

static void
judge_as_backup(struct impairment *self, const struct impairment_facts *facts,
    const struct impairment_times *times)
{
	self->returning = self->recalling = 0;
	if (facts->is_held) {
		self->wants_relief = false;
		self->vacancy = 0;
		self->makes_way = !self->lent_for &&
				  any_peer(facts, STANDING_RETURNS, 0) &&
				  any_peer(facts, READY_LENDER, 0);
		self->withdraws =
		    self->makes_way || must_backup_withdraw(self, facts, times);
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
	follow_loan(impairment, facts, times);
	if (!facts->may_yield)
		impairment->withdraws = impairment->wants_relief = false;
	else if (facts->is_active && !impairment->withdraws)
		judge_as_holder(impairment, facts, times);
	else
		judge_as_backup(impairment, facts, times);
	impairment->is_muted =
	    facts->may_yield && facts->is_active && facts->is_isolated &&
	    impairment->defect == DEFECT_NO_DATA && impairment->bad == times->patience;
	impairment->makes_way &= impairment->withdraws;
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
			 (impairment_is_urgent(impairment) ? STANDING_DEFECTIVE : 0) |
			 (impairment->lent_for ? STANDING_LENDER : 0) |
			 (impairment->unproven ? STANDING_UNPROVEN : 0) |
			 (impairment->returning ? STANDING_RETURNS : 0));
}

const char *
impairment_reason(const struct impairment *impairment)
{
	if (impairment->makes_way)
		return "no user could connect after a handover, so that is taken back";
	return impairment->withdraws ? defect_sentence(impairment->defect) : NULL;
}
