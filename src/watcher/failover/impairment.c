#include "failover/impairment.h"

#include "base/macros.h"
#include "cluster/finding.h"

/*
 * A withdrawn proxy waits this many seconds for another node to take the address. The
 * former holder becomes a candidate first, so that a failed handover does not end on a
 * node that is no better.
 */
#define FORMER_HOLDER_WAITS 2
#define BACKUP_WAITS        4
/*
 * A failback waits this many seconds for the other backups to withdraw, and no longer,
 * because they may not hear the request.
 */
#define FAILBACK_WAITS 4

#define READY_FOR_FAILBACK (FLAG_ACCEPTS_FAILBACK | FLAG_CANDIDATE)

const struct impairment_times impairment_default_times = {
    .grace_period = 10, .max_doublings = 6, .reset_after = 1800};

static const struct {
	const char *sentence, *remedy;
} defects[] = {
    [DEFECT_NONE] = {"it has not been healthy for long enough", NULL},
    [DEFECT_NO_DATA] = {"its HAProxy reaches no web UI that has the leader's data",
	"run \"cmonha-ui verify\" on it, which reports the blocked ports"},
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
	return any_peer(facts, FLAG_HEALTHY | FLAG_CANDIDATE, 0);
}

static bool
has_healthy_holder(const struct impairment_facts *facts)
{
	return any_peer(facts, FLAG_HEALTHY | FLAG_ACTIVE, 0);
}

bool
impairment_is_urgent(const struct impairment *impairment)
{
	return impairment->bad_seconds &&
	       !(impairment->is_unconfirmed &&
		   impairment->bad_seconds == impairment_default_times.grace_period);
}

bool
impairment_is_ignored(const struct impairment *impairment)
{
	return impairment->is_unconfirmed &&
	       impairment->ignored_defects & 1U << impairment->defect;
}

static void
count_bad_second(struct impairment *self, const struct impairment_facts *facts,
    const struct impairment_times *times)
{
	bool has_lasted = self->is_impaired || self->bad_seconds == times->grace_period;

	/*
	 * An unconfirmed defect may have lasted for hours. A confirmed defect that
	 * follows it must still last for the whole grace period before it moves the
	 * address.
	 */
	if (facts->is_active && has_lasted && self->is_unconfirmed &&
	    !facts->is_unconfirmed) {
		self->bad_seconds = 0;
		self->is_impaired = false;
	}
	self->defect = facts->defect;
	self->is_unconfirmed = facts->is_unconfirmed;
	if (impairment_is_ignored(self))
		self->ignore_seconds = (uint8_t)times->grace_period;
	self->good_seconds = 0;
	self->is_healthy = false;
	if (self->bad_seconds < times->grace_period)
		self->bad_seconds++;
	if (self->bad_seconds < times->grace_period)
		return;
	self->is_impaired |= has_successor(facts) || has_healthy_holder(facts);
}

/*
 * Each handover doubles the time until this proxy counts as healthy, and so until the
 * address can come back and leave again.
 */
static void
count_good_second(struct impairment *self, const struct impairment_times *times)
{
	int probation = times->grace_period
			<< (self->handovers ? self->handovers - 1 : 0);

	self->bad_seconds = 0;
	if (self->ignore_seconds && --self->ignore_seconds == 0)
		self->ignored_defects = 0;
	if (++self->good_seconds >= times->grace_period) {
		self->is_impaired = false;
		self->backoff = 0;
	}
	self->is_healthy = self->good_seconds >= probation;
	if (self->good_seconds >= times->reset_after)
		self->handovers = 0;
	if (self->is_healthy && !self->handovers)
		self->good_seconds = (int16_t)times->grace_period;
}

/*
 * Tracks whether a failback to this node is possible. It no longer is when the address
 * is back, or when the new holder has accepted a user.
 */
static void
track_failback(struct impairment *self, const struct impairment_facts *facts,
    const struct impairment_times *times)
{
	bool is_back = facts->is_active && !self->withdraws;

	if (is_back && self->failback_is_requested) {
		self->ignored_defects |= self->failback_defects;
		/*
		 * Some defects show only on the active node, and take time to reappear.
		 */
		self->ignore_seconds = (uint8_t)(3 * times->grace_period);
	}
	if (is_back || any_peer(facts, FLAG_ACTIVE, FLAG_NO_USER_YET))
		self->failback_defects = 0;
	self->failback_is_requested =
	    self->failback_defects &&
	    (self->failback_is_requested || any_peer(facts, FLAG_WANTS_FAILBACK, 0));
	self->has_failed_back &= any_peer(facts, FLAG_ACCEPTS_FAILBACK, 0);
	if (!facts->has_no_user_yet || self->ignored_defects)
		self->no_user_seconds = 0;
	else if (self->no_user_seconds < times->grace_period / 2)
		self->no_user_seconds++;
}

/*
 * Returns whether users fail to connect, seen or unseen. If a peer is blocked only by
 * this node's firewall, its SYNs do arrive, but that can take a whole round of probes.
 */
static bool
users_fail(const struct impairment_facts *facts, const struct impairment_times *times)
{
	return facts->users_fail ||
	       (facts->defect == DEFECT_UNREACHABLE &&
		   facts->no_syn_seconds > times->grace_period * 3 / 2);
}

/*
 * Returns whether this active node must give the address back. Users get some seconds
 * to arrive first, because a client that is blocked on purpose may be quicker than they
 * are.
 */
static bool
must_fail_back(const struct impairment *self, const struct impairment_facts *facts,
    const struct impairment_times *times)
{
	return self->no_user_seconds == times->grace_period / 2 &&
	       users_fail(facts, times) && !self->has_failed_back &&
	       any_peer(facts, FLAG_ACCEPTS_FAILBACK, 0);
}

/*
 * Takes one step of a failback, and returns whether the failback is still in progress.
 * The former holder needs some seconds to become a candidate again, and never does if
 * it has been drained.
 */
static bool
fail_back(struct impairment *self, const struct impairment_facts *facts,
    const struct impairment_times *times)
{
	if (!any_peer(facts, READY_FOR_FAILBACK, 0)) {
		self->failback_seconds = 1;
		if (self->failback_wait_seconds < times->grace_period)
			self->failback_wait_seconds++;
		return self->failback_wait_seconds < times->grace_period;
	}
	self->withdraws = ++self->failback_seconds > FAILBACK_WAITS ||
			  (self->failback_seconds > 1 &&
			      !any_peer(facts, FLAG_CANDIDATE, FLAG_ACCEPTS_FAILBACK));
	self->wants_handover = self->has_failed_back = self->withdraws_for_failback =
	    self->withdraws;
	return true;
}

/* Decides whether the active node begins a handover or a failback. */
static void
judge_as_holder(struct impairment *self, const struct impairment_facts *facts,
    const struct impairment_times *times)
{
	bool does_harm = !self->is_unconfirmed ||
			 (users_fail(facts, times) && !impairment_is_ignored(self));

	if (!must_fail_back(self, facts, times))
		self->failback_seconds = self->failback_wait_seconds = 0;
	else if (fail_back(self, facts, times))
		return;
	self->wants_handover = self->is_impaired && self->bad_seconds && does_harm &&
			       !self->backoff && has_successor(facts);
	self->withdraws =
	    self->wants_handover && !any_peer(facts, FLAG_CANDIDATE, FLAG_HEALTHY);
	if (!self->withdraws)
		return;
	if (self->is_unconfirmed)
		self->failback_defects = (uint8_t)(1U << self->defect);
	if (self->handovers <= times->max_doublings)
		self->handovers++;
	self->backoff = (int16_t)(times->grace_period << self->handovers);
}

/*
 * keepalived needs as long to leave the FAULT state as to take over, so a withdrawn
 * backup is of no use if the holder crashes. A backup therefore withdraws only while a
 * healthy backup remains, or if it would otherwise preempt the holder.
 */
static bool
must_backup_withdraw(const struct impairment *self,
    const struct impairment_facts *facts, const struct impairment_times *times)
{
	/*
	 * If the former holder preempted before the failback, it would not learn that
	 * its handover was useless, and would hand over again.
	 */
	if (facts->would_preempt && self->failback_defects &&
	    !self->failback_is_requested && self->handovers &&
	    self->good_seconds < 3 * times->grace_period)
		return true;
	if (self->is_healthy || (self->failback_is_requested && self->is_unconfirmed))
		return false;
	if (facts->would_preempt &&
	    (self->is_impaired || self->handovers ||
		(self->bad_seconds && has_healthy_holder(facts))))
		return true;
	return has_successor(facts) &&
	       (self->is_impaired || any_peer(facts, FLAG_WANTS_HANDOVER, 0));
}

/*
 * Decides whether a backup, or a node that has just handed over, stays out of the
 * election.
 */
static void
judge_as_backup(struct impairment *self, const struct impairment_facts *facts,
    const struct impairment_times *times)
{
	self->failback_seconds = self->failback_wait_seconds = 0;
	if (facts->is_held) {
		self->wants_handover = false;
		self->no_holder_seconds = 0;
		self->withdraws_for_failback =
		    !self->failback_defects &&
		    any_peer(facts, FLAG_WANTS_FAILBACK, 0) &&
		    any_peer(facts, READY_FOR_FAILBACK, 0);
		self->withdraws = self->withdraws_for_failback ||
				  must_backup_withdraw(self, facts, times);
	} else if (self->withdraws && self->wants_handover) {
		self->withdraws = ++self->no_holder_seconds < FORMER_HOLDER_WAITS;
	} else if (self->withdraws) {
		self->withdraws = ++self->no_holder_seconds < BACKUP_WAITS &&
				  !self->is_healthy && has_successor(facts);
	}
	self->wants_handover &= self->withdraws;
}

void
impairment_tick(struct impairment *impairment, const struct impairment_facts *facts,
    const struct impairment_times *times)
{
	if (impairment->backoff)
		impairment->backoff--;
	if (facts->is_inconclusive) {
		impairment->bad_seconds = 0;
		impairment->is_healthy = false;
	} else if (facts->defect) {
		count_bad_second(impairment, facts, times);
	} else {
		count_good_second(impairment, times);
	}
	if (!impairment->bad_seconds && !impairment->is_impaired)
		impairment->defect = DEFECT_NONE;
	track_failback(impairment, facts, times);
	if (!facts->may_yield)
		impairment->withdraws = impairment->wants_handover = false;
	else if (facts->is_active && !impairment->withdraws)
		judge_as_holder(impairment, facts, times);
	else
		judge_as_backup(impairment, facts, times);
	impairment->is_muted = facts->may_yield && facts->is_active &&
			       facts->is_isolated &&
			       impairment->defect == DEFECT_NO_DATA &&
			       impairment->bad_seconds == times->grace_period;
	impairment->withdraws_for_failback &= impairment->withdraws;
	if (!impairment->withdraws)
		impairment->no_holder_seconds = 0;
}

uint8_t
impairment_flags(const struct impairment *impairment, bool is_active, bool is_ready)
{
	return (
	    uint8_t)((impairment->is_healthy ? FLAG_HEALTHY : 0) |
		     (is_active ? FLAG_ACTIVE : 0) |
		     (is_ready && !is_active && !impairment->withdraws ? FLAG_CANDIDATE
								       : 0) |
		     (impairment->wants_handover ? FLAG_WANTS_HANDOVER : 0) |
		     (impairment_is_urgent(impairment) ? FLAG_DEFECTIVE : 0) |
		     (impairment->failback_defects ? FLAG_ACCEPTS_FAILBACK : 0) |
		     (impairment->no_user_seconds ? FLAG_NO_USER_YET : 0) |
		     (impairment->failback_seconds ? FLAG_WANTS_FAILBACK : 0));
}

const char *
impairment_reason(const struct impairment *impairment)
{
	if (impairment->withdraws_for_failback)
		return "no user could connect after a handover, so that is taken back";
	return impairment->withdraws ? defect_sentence(impairment->defect) : NULL;
}
