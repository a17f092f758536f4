#include "probe/probe.h"

#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sysexits.h>
#include <unistd.h>

#include "base/listener.h"
#include "probe/follow.h"
#include "probe/quorum.h"
#include "probe/s9s.h"
#include "probe/timing.h"
#include "probe/ui.h"

struct probe {
	const struct config *config;
	CURLM *multi;
	int wake;
	bool woken;
	atomic_bool stopped;
	bool has_address;           /* this machine has the node's address */
	struct listeners listeners; /* of this machine, at the beginning of the round */

	struct transfer own;
	struct reply own_reply;
	bool on_loopback;

	struct quorum quorum;
	bool is_claimed; /* the own controller said leader in the last round */
	struct ui ui;
	struct follow follow; /* used if the web UI follows the leader */
	unsigned long rounds, pings, pings_ms;
};

struct probe *
probe_create(const struct config *config)
{
	struct probe *probe = allocate(sizeof(*probe));

	if (curl_global_init(CURL_GLOBAL_ALL) != 0 ||
	    !(probe->multi = curl_multi_init()))
		log_fatal(EX_SOFTWARE, "cannot initialize libcurl");
	curl_multi_setopt(probe->multi, CURLMOPT_MAXCONNECTS,
	    (long)(config->own_count + config->peer_count +
		   config->cluster.forwards.count + 2));
	probe->config = config;
	probe->has_address = !config->address_missing;
	probe->wake = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	if (probe->wake < 0)
		log_fatal(EX_OSERR, "too many open files");
	quorum_init(&probe->quorum, config, probe->multi);
	ui_init(&probe->ui, config, probe->multi);
	follow_init(&probe->follow, config, probe->multi);
	return probe;
}

void
probe_free(struct probe *probe)
{
	transfer_clear(&probe->own);
	quorum_clear(&probe->quorum);
	ui_clear(&probe->ui);
	follow_clear(&probe->follow);
	curl_multi_cleanup(probe->multi);
	curl_global_cleanup();
	listeners_free(&probe->listeners);
	close(probe->wake);
	free(probe);
}

int
probe_round_ms(const struct config *config)
{
	int deadline = config->cluster.deadline;

	return deadline > 2 * RESPONSE_MS ? deadline - RESPONSE_MS : deadline / 2;
}

void
probe_wake(struct probe *probe)
{
	eventfd_write(probe->wake, 1);
}

void
probe_stop(struct probe *probe)
{
	probe->stopped = true;
	probe_wake(probe);
}

/* Lets libcurl work, at most until then; notices a wake-up. */
static void
run_queries(struct probe *probe, clock_ms_t until)
{
	struct curl_waitfd wake = {.fd = probe->wake, .events = CURL_WAIT_POLLIN};
	const struct transfer *ended;
	eventfd_t ignored;
	int running;

	curl_multi_wait(probe->multi, &wake, 1, clock_left(until), NULL);
	if (eventfd_read(probe->wake, &ignored) == 0)
		probe->woken = true;
	curl_multi_perform(probe->multi, &running);
	while ((ended = transfer_next(probe->multi)))
		if (ended != &probe->own && !ui_finish(&probe->ui, ended) &&
		    !follow_finish(&probe->follow, ended))
			quorum_handle_reply(&probe->quorum, ended);
}

void
probe_idle(struct probe *probe, clock_ms_t until)
{
	while (!probe->woken && clock_left(until) > 0)
		run_queries(probe, until);
	probe->woken = false;
}

/* One query, at most until the deadline. */
static struct reply
query_endpoint(struct probe *probe, const struct endpoint *endpoint, const char *path,
    clock_ms_t deadline)
{
	rpc_start(&probe->own, probe->multi, endpoint, path, clock_left(deadline));
	while (probe->own.running && !probe->stopped && clock_left(deadline) > 0)
		run_queries(probe, deadline);
	transfer_cancel(&probe->own);
	return rpc_result(&probe->own);
}

/* Whether the controller works, and does not say that it has any role. */
static bool
names_no_role(const struct reply *reply)
{
	return reply->reason == REASON_NO_STATUS ||
	       reply->reason == REASON_HA_NOT_ENABLED ||
	       reply->reason == REASON_AUTH_REQUIRED;
}

/*
 * A controller of a pool, or one that stands alone, has no leader. Several that know
 * nothing of each other show different clusters.
 */
static bool
has_no_leader(const struct probe *probe)
{
	return probe->own_reply.reason == REASON_POOL ||
	       (names_no_role(&probe->own_reply) && probe->config->peer_count == 0);
}

/* Whether this reply is good enough without a role: nobody else is asked then. */
static bool
needs_no_role(const struct probe *probe)
{
	const struct cluster *cluster = &probe->config->cluster;

	return cluster->show == SHOW_ANY ||
	       (cluster_keeps_users(cluster) && has_no_leader(probe));
}

/*
 * A controller of a pool has no role that is known here, and its reply to the ping does
 * not say why; its options do, or a second query. A pool_id alone does not count beside
 * an unknown role, which may be that of CMON HA in an election.
 */
static void
query_pool(struct probe *probe, const struct endpoint *endpoint, clock_ms_t deadline)
{
	struct reply info = {0}, *reply = &probe->own_reply;

	if (probe->config->pool == POOL_UNSAID)
		info = query_endpoint(probe, endpoint, RPC_INFO, deadline);
	if (probe->config->pool == POOL_ON || info.pool_size ||
	    (info.has_pool_id && names_no_role(reply)))
		*reply = (struct reply){.reason = REASON_POOL, .is_from_cmon = true};
	if (info.pool_size)
		snprintf(reply->detail, sizeof(reply->detail), "%zu controller%s",
		    info.pool_size, info.pool_size == 1 ? "" : "s");
}

/* The next endpoint is tried only if the one before refuses connections. */
static void
query_controller(struct probe *probe, clock_ms_t deadline)
{
	const struct config *config = probe->config;
	size_t i;

	probe->own_reply = rpc_reply_none(REASON_REFUSED);
	probe->on_loopback = false;
	for (i = 0; i < config->own_count && !probe->stopped; i++) {
		const struct endpoint *own = &config->own[i];
		const struct listener *foreign = trusted_users_find_foreign(
		    &config->users, &probe->listeners, &own->address, own->port);
		clock_ms_t begin = clock_now();

		if (foreign) {
			snprintf(probe->own_reply.detail, REPLY_DETAIL, FOREIGN_DETAIL,
			    own->port, foreign->user);
			probe->own_reply.reason = REASON_FOREIGN_LISTENER;
			return;
		}
		probe->pings++;
		probe->own_reply = query_endpoint(probe, own, RPC_PING, deadline);
		probe->pings_ms += (unsigned long)(clock_now() - begin);
		if (probe->own_reply.reason != REASON_REFUSED)
			break;
	}
	probe->on_loopback = i > 0 && probe->own_reply.is_from_cmon;
	if (!needs_no_role(probe) &&
	    (names_no_role(&probe->own_reply) ||
		probe->own_reply.reason == REASON_UNKNOWN_STATUS))
		query_pool(probe, &config->own[i], deadline);
}

/* The reply comes from one source or the other, never from both. */
static enum source
query_role(struct probe *probe, clock_ms_t deadline)
{
	const struct cluster *cluster = &probe->config->cluster;
	enum source source = cluster->source;
	struct reply reply;

	if (source != SOURCE_S9S) {
		query_controller(probe, deadline);
		if (source == SOURCE_RPC || needs_no_role(probe) ||
		    !rpc_reply_is_unusable(&probe->own_reply))
			return SOURCE_RPC;
	}
	if (!s9s_query(probe->config, clock_left(deadline), &reply) &&
	    source == SOURCE_AUTO)
		return SOURCE_RPC;
	probe->own_reply = reply;
	return SOURCE_S9S;
}

/* The own controller says leader: may users be sent here? */
static void
verify_leader(struct probe *probe, clock_ms_t deadline, struct verdict *verdict)
{
	const struct config *config = probe->config;
	struct quorum_input input = {
	    .peers = probe->quorum.peers,
	    .count = config->peer_count,
	    .required = config->cluster.quorum,
	    .claimed_at = verdict->at,
	    .deadline = deadline,
	};
	struct quorum_result result;

	enum reason fault = ui_judge(&probe->ui, &probe->listeners, verdict);

	/* Web UIs that follow the leader, and programs, need its controller alone. */
	if (fault != REASONS && !cluster_follows(&config->cluster) &&
	    !config->cluster.rpc_address) {
		verdict->reason = fault;
		return;
	}
	quorum_query(&probe->quorum);
	result = quorum_judge(&input, clock_now());
	while (result.wait && !probe->stopped) {
		run_queries(probe, result.judge_at);
		result = quorum_judge(&input, clock_now());
	}
	verdict->reason = result.reason;
	verdict->reachable = result.reachable;
	verdict->needed = result.needed;
	verdict->speaks = result.reason == REASON_LEADER;
	if (verdict->speaks && result.expires < verdict->expires)
		verdict->expires = result.expires;
	if (fault != REASONS) {
		verdict->reason = fault;
	} else if (verdict->speaks) {
		verdict->role = ROLE_LEADER;
	} else if (result.reason == REASON_TWO_LEADERS) {
		const struct peer *other = &config->peers[result.other_leader];

		verdict_set_detail(verdict, "%s, %s", other->name,
		    ADDRESS_TEXT(&other->endpoint.address));
	} else {
		verdict_set_detail(verdict,
		    "%zu of %zu reachable, this node included; %zu required",
		    result.reachable + 1, config->peer_count + 1, result.needed + 1);
	}
}

/* As ui_judge(), which a leader's verdict has been through already. */
static enum reason
find_ui_fault(struct probe *probe, struct verdict *verdict)
{
	enum reason reason = verdict->ui_known
				 ? verdict->reason
				 : ui_judge(&probe->ui, &probe->listeners, verdict);

	return reason == REASON_UI_DOWN || reason == REASON_FOREIGN_LISTENER ? reason
									     : REASONS;
}

/* Where no role is needed, the web interface decides on the reason. */
static void
explain_without_role(struct verdict *verdict, enum reason fault)
{
	if (fault != REASONS) {
		verdict->reason = fault;
	} else if (verdict->shown && verdict->claim == ROLE_UNKNOWN) {
		verdict->reason = REASON_SERVING;
		verdict->detail[0] = '\0';
	}
}

/*
 * With `show = any`: the controller responds, whatever its role, and so does the web
 * interface. What else is wrong with a leader, such as a lost majority, is reported but
 * keeps no user away.
 */
static void
verify_any(struct probe *probe, struct verdict *verdict)
{
	enum reason fault;

	if (!probe->own_reply.is_from_cmon || verdict->reason == REASON_TRY_AGAIN ||
	    verdict->reason == REASON_REJECTED)
		return;
	fault = find_ui_fault(probe, verdict);
	verdict->shown = fault == REASONS;
	explain_without_role(verdict, fault);
}

/* Users' passwords would go to whoever has taken it. */
static bool
has_lost_leader_port(const struct probe *probe)
{
	const struct config *config = probe->config;

	return config->ui_follows &&
	       trusted_users_find_foreign(&config->users, &probe->listeners,
		   &address_loopback, config->cluster.leader_port);
}

/*
 * The web UI responds, and shows the cluster's data, by this node's controller or, with
 * `follow = yes`, by the leader's.
 */
static void
verify_follower(struct probe *probe, struct verdict *verdict)
{
	enum reason fault;

	verdict->speaks |= has_no_leader(probe);
	verdict->shown = verdict->role == ROLE_LEADER;
	if (probe->config->ui_follows)
		follow_query(&probe->follow);
	else if (verdict->role != ROLE_UNKNOWN || !verdict->speaks)
		return;
	fault = find_ui_fault(probe, verdict);
	/* Neither is true of a web UI that does not follow. */
	verdict->reaches_leader = follow_reaches_leader(&probe->follow, clock_now());
	verdict->is_cut_off = follow_is_cut_off(&probe->follow, clock_now());
	if (probe->config->ui_follows && !verdict->speaks && !verdict->reaches_leader) {
		probe->follow.awaited = clock_now();
		verdict->is_leaderless =
		    follow_is_leaderless(&probe->follow, clock_now());
	}
	verdict->awaits_leader = follow_awaits_leader(&probe->follow, clock_now());
	verdict->shown =
	    fault == REASONS && !verdict->is_cut_off && !has_lost_leader_port(probe);
	if (has_no_leader(probe))
		explain_without_role(verdict, fault);
}

/* Whether there is a controller to query; if not, the verdict has the reason. */
static bool
has_controller(struct probe *probe, struct verdict *verdict)
{
	const struct config *config = probe->config;

	if (config->unusable != REASONS) {
		verdict->reason = config->unusable;
		verdict_set_detail(verdict, "%s", config->explanation);
		return false;
	}
	/* At boot the check may start before the node's address is configured. */
	probe->has_address = probe->has_address || network_has(&config->address);
	if (probe->has_address)
		return true;
	verdict->reason = REASON_NOT_A_NODE;
	verdict_set_detail(verdict,
	    "this machine does not have the address %s of node %.60s",
	    ADDRESS_TEXT(&config->address), config->name);
	return false;
}

bool
probe_round(struct probe *probe, clock_ms_t deadline, struct verdict *verdict)
{
	clock_ms_t begin = clock_now(), since;

	verdict_init(verdict, REASON_NO_ANSWER, begin);
	quorum_begin_round(&probe->quorum);
	if (has_controller(probe, verdict)) {
		listeners_read(&probe->listeners);
		/* All at once: a round is shorter, and wakes this thread less often. */
		if (probe->is_claimed)
			quorum_query(&probe->quorum);
		verdict->source = query_role(probe, deadline);
		probe->quorum.any_reply_counts = verdict->source == SOURCE_S9S;
		verdict->at = clock_now();
		verdict->on_loopback = probe->on_loopback;
		verdict->claim = probe->own_reply.role;
		verdict->reason = probe->own_reply.reason;
		memcpy(verdict->detail, probe->own_reply.detail, REPLY_DETAIL);
	}
	/*
	 * Silence ages from the beginning of its round, so by its end it is used for
	 * those who waited and for nobody else: a controller that stalled once is
	 * queried again before its node is given up.
	 */
	since = verdict->reason == REASON_TIME_OUT ? begin : verdict->at;
	verdict->expires = since + (verdict->source == SOURCE_S9S ? S9S_VERDICT_LIFE_MS
								  : VERDICT_LIFE_MS);
	probe->is_claimed = verdict->claim == ROLE_LEADER;
	if (probe->is_claimed)
		verify_leader(probe, deadline, verdict);
	else
		verdict->role = verdict->claim;
	if (probe->config->cluster.show == SHOW_ANY)
		verify_any(probe, verdict);
	else if (cluster_keeps_users(&probe->config->cluster))
		verify_follower(probe, verdict);
	else
		verdict->shown = verdict->role == ROLE_LEADER;
	ui_settle(&probe->ui, verdict);
	verdict->rounds = ++probe->rounds;
	verdict->pings = probe->pings;
	verdict->pings_ms = probe->pings_ms;
	memcpy(verdict->peers, probe->quorum.peers,
	    probe->config->peer_count * sizeof(*verdict->peers));
	quorum_end_round(&probe->quorum);
	return !probe->stopped;
}
