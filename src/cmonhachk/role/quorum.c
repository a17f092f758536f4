#include "role/quorum.h"

#include <sys/param.h>

#include "clustercontrol/timing.h"

void
quorum_note_ping(struct peer_state *peer, clock_ms_t now)
{
	if (peer->waiting_since == NEVER)
		peer->waiting_since = now;
}

void
quorum_note_reply(struct peer_state *peer, const struct reply *reply, clock_ms_t asked,
    clock_ms_t now, int pace)
{
	if (reply->role == ROLE_LEADER) {
		/* Claims with a long pause between them are not in a row. */
		bool goes_on =
		    peer->last_role == ROLE_LEADER && asked < peer->stands_until;

		peer->claimed_before = goes_on ? peer->claimed_at : NEVER;
		peer->claim_since = goes_on ? peer->claim_since : asked;
		peer->claimed_at = asked;
		peer->claims_until = now + MAX(PEER_MEMORY_MS, 2 * (now - asked));
	}
	peer->last_answer = now;
	peer->is_listed &= reply->role == ROLE_UNKNOWN && now < peer->claims_until;
	peer->last_role = peer->is_listed ? ROLE_LEADER : reply->role;
	peer->last_reason = reply->reason;
	peer->waiting_since = NEVER;
	peer->stands_until = now + pace + REPLY_MS;
	peer->heard_until = now + pace + PEER_SLACK_MS;
	peer->hangs = false;
}

void
quorum_note_s9s_result(struct peer_state *peer, clock_ms_t listed, clock_ms_t now)
{
	bool goes_on = peer->is_listed && now < peer->claims_until;

	if (listed == NEVER) {
		peer->last_role = peer->is_listed ? ROLE_UNKNOWN : peer->last_role;
		peer->is_listed = false;
		return;
	}
	/* One list is told several times, with dates that differ by a transfer's time.
	 */
	if (!goes_on || listed > peer->claimed_at + PEER_CHECK_MS) {
		peer->claimed_before = goes_on ? peer->claimed_at : NEVER;
		peer->claim_since = goes_on ? peer->claim_since : listed;
		peer->claimed_at = listed;
	}
	peer->claims_until = now + PEER_MEMORY_MS + PEER_CHECK_MS;
	peer->last_role = ROLE_LEADER;
	peer->is_listed = true;
}

void
quorum_note_failure(struct peer_state *peer, enum reason reason)
{
	peer->last_reason = reason;
	peer->waiting_since = peer->stands_until = NEVER;
	peer->hangs = reason == REASON_TIME_OUT;
}

static clock_ms_t
reachable_until(const struct peer_state *peer)
{
	return MIN(peer->stands_until, peer->heard_until);
}

bool
quorum_peer_is_reachable(const struct peer_state *peer, clock_ms_t now)
{
	return now < reachable_until(peer);
}

/* Until when a reply to its open ping is worth waiting for. */
static clock_ms_t
expected_until(const struct peer_state *peer)
{
	if (peer->waiting_since == NEVER || peer->hangs)
		return NEVER;
	return MAX(peer->waiting_since + PEER_PATIENCE_MS, peer->heard_until);
}

/* Until when a leader that has its majority waits for it. */
static clock_ms_t
grace_until(const struct peer_state *peer)
{
	return expected_until(peer) == NEVER ? NEVER
					     : peer->waiting_since + PEER_GRACE_MS;
}

/* The next moment at which the passing of time alone can change the judgement. */
static clock_ms_t
next_change(const struct quorum_input *input, clock_ms_t now)
{
	clock_ms_t next = input->deadline;

	FOR_EACH (peer, input->peers, input->count) {
		const clock_ms_t moments[] = {
		    reachable_until(peer), expected_until(peer), grace_until(peer)};

		FOR_EACH_OF (moment, moments)
			if (*moment > now && *moment < next)
				next = *moment;
	}
	return next;
}

/* When so many of the reachable peers are forgotten that too few are left. */
static clock_ms_t
majority_end(const struct quorum_input *input, size_t needed)
{
	clock_ms_t end = NEVER;

	if (needed == 0)
		return INT64_MAX;
	FOR_EACH (peer, input->peers, input->count) {
		size_t as_long = 0;

		FOR_EACH (other, input->peers, input->count)
			as_long += reachable_until(other) >= reachable_until(peer);
		if (as_long >= needed)
			end = MAX(end, reachable_until(peer));
	}
	return end;
}

/* That ends the own claim for good, whatever the peer does afterwards. */
static bool
has_newer_claim(const struct quorum_input *input, const struct peer_state *peer)
{
	return peer->claimed_at > input->claimed_at ||
	       (peer->claimed_at == input->claimed_at &&
		   peer->last_role == ROLE_LEADER);
}

/*
 * The own claim ends an older one, which may be a deposed leader's last word. Not so if
 * the peer has repeated it while the own controller was claiming too.
 */
static bool
keeps_claiming(
    const struct quorum_input *input, const struct peer_state *peer, clock_ms_t now)
{
	return peer->last_role == ROLE_LEADER &&
	       peer->claimed_before >= input->claim_since && now < peer->claims_until &&
	       quorum_peer_is_reachable(peer, now);
}

struct quorum_result
quorum_judge(const struct quorum_input *input, clock_ms_t now)
{
	struct quorum_result result = {
	    .reason = REASON_NO_QUORUM,
	    .needed = input->required ? (input->count + 1) / 2 : 0,
	    .judge_at = next_change(input, now),
	};
	size_t possible = 0;
	bool is_in_grace = false;

	for (size_t i = 0; i < input->count; i++) {
		const struct peer_state *peer = &input->peers[i];

		if (has_newer_claim(input, peer) || keeps_claiming(input, peer, now)) {
			result.reason =
			    peer->claim_since > input->claimed_at + PEER_GRACE_MS
				? REASON_SUPERSEDED
				: REASON_TWO_LEADERS;
			result.other_leader = i;
		}
		if (quorum_peer_is_reachable(peer, now))
			result.reachable++;
		else if (now < expected_until(peer))
			possible++;
		is_in_grace |= now < grace_until(peer);
	}
	if (result.reason != REASON_NO_QUORUM)
		return result;
	if (result.reachable >= result.needed) {
		result.reason = REASON_LEADER;
		result.expires = majority_end(input, result.needed);
		result.wait = is_in_grace;
	} else {
		result.wait = result.reachable + possible >= result.needed;
	}
	result.wait &= now < input->deadline;
	return result;
}
