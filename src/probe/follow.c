#include "probe/follow.h"

#include "probe/timing.h"

void
follow_init(struct follow *follow, const struct config *config, CURLM *multi)
{
	*follow = (struct follow){.config = config,
	    .multi = multi,
	    .port = {.address = address_loopback,
		.port = config->cluster.leader_port,
		.tls = true},
	    .asked_since = NEVER,
	    .started = NEVER,
	    .reached = NEVER,
	    .awaited = NEVER,
	    .cut_off_since = NEVER};
	FOR_EACH (peer, follow->peers, config->peer_count)
		peer->reached = NEVER;
}

void
follow_clear(struct follow *follow)
{
	transfer_clear(&follow->rpc);
	FOR_EACH (peer, follow->peers, follow->config->peer_count)
		transfer_clear(&peer->request);
}

static void
ask_peer(struct follow *follow, size_t number)
{
	const struct endpoint *controller = &follow->config->peers[number].endpoint;
	/* Its check knows this node by the address in the cluster file. */
	struct endpoint check = {.address = controller->address,
	    .port =
		rollout_asked_port(&follow->config->rollout, &follow->config->cluster),
	    .source = controller->source};
	struct transfer *request = &follow->peers[number].request;

	if (request->running)
		return;
	transfer_prepare(
	    request, &check, "/reaches-leader", FOLLOW_ANSWER_MS, REPLY_LIMIT);
	transfer_start(request, follow->multi);
}

void
follow_query(struct follow *follow)
{
	clock_ms_t now = clock_now();

	if (follow->started != NEVER && now - follow->started < FOLLOW_INTERVAL_MS)
		return;
	follow->started = now;
	if (follow->asked_since == NEVER)
		follow->asked_since = now;
	if (!follow->rpc.running)
		rpc_start(&follow->rpc, follow->multi, &follow->port, RPC_PING,
		    FOLLOW_ANSWER_MS);
	if (!follow_reaches_leader(follow, now))
		for (size_t i = 0; i < follow->config->peer_count; i++)
			ask_peer(follow, i);
}

/*
 * An answer of another node is up to FOLLOW_MEMORY_MS old news. So that a leader that
 * died for all is no reason to leave, it counts if it is newer than this node's last
 * success all the same.
 */
static bool
others_reach_leader(const struct follow *follow, clock_ms_t now)
{
	FOR_EACH (peer, follow->peers, follow->config->peer_count) {
		clock_ms_t reached = peer->reached;

		if (reached != NEVER && now - reached < FOLLOW_MEMORY_MS &&
		    (follow->reached == NEVER ||
			reached - FOLLOW_MEMORY_MS >
			    follow->reached + FOLLOW_INTERVAL_MS))
			return true;
	}
	return false;
}

/* After each answer: it must have been so all the time. */
void
follow_judge(struct follow *follow, clock_ms_t now)
{
	if (!others_reach_leader(follow, now))
		follow->cut_off_since = NEVER;
	else if (follow->cut_off_since == NEVER)
		follow->cut_off_since = now;
}

void
follow_handle_reply(struct follow *follow, const struct reply *reply)
{
	clock_ms_t now = clock_now();

	/* A controller without a role, in a pool say, has no leader to show. */
	if (reply->is_from_cmon && reply->role != ROLE_FOLLOWER) {
		follow->reached = now;
		follow->asked_since = NEVER;
	}
	follow_judge(follow, now);
}

bool
follow_finish(struct follow *follow, const struct transfer *ended)
{
	if (ended == &follow->rpc) {
		struct reply reply = rpc_result(ended);

		follow_handle_reply(follow, &reply);
		return true;
	}
	FOR_EACH (peer, follow->peers, follow->config->peer_count) {
		if (ended != &peer->request)
			continue;
		if (ended->code == CURLE_OK && ended->status == 200)
			peer->reached = clock_now();
		follow_judge(follow, clock_now());
		return true;
	}
	return false;
}

bool
follow_reaches_leader(const struct follow *follow, clock_ms_t now)
{
	return follow->reached != NEVER && now - follow->reached < FOLLOW_MEMORY_MS;
}

bool
follow_is_cut_off(const struct follow *follow, clock_ms_t now)
{
	return follow->cut_off_since != NEVER &&
	       now - follow->cut_off_since >= FOLLOW_PATIENCE_MS;
}

bool
follow_awaits_leader(const struct follow *follow, clock_ms_t now)
{
	return follow->awaited != NEVER && now - follow->awaited < FOLLOW_SPREAD_MS;
}

bool
follow_is_leaderless(const struct follow *follow, clock_ms_t now)
{
	return follow->asked_since != NEVER && now - follow->asked_since >= ELECTION_MS;
}
