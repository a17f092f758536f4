#include "server/responder.h"

#include <errno.h>
#include <malloc.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sysexits.h>
#include <time.h>
#include <unistd.h>

#include "clustercontrol/timing.h"
#include "role/probe_thread.h"
#include "server/s9s_poller_thread.h"

#define REFUSED_QUIET_MS 60000

void
responder_start(struct responder *responder, const struct config *config, bool resident)
{
	const struct node *self = cluster_node(&config->cluster, config->name);

	*responder = (struct responder){.config = config, .resident = resident};
	responder->verdict_ready = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	if (responder->verdict_ready < 0)
		log_fatal(EX_OSERR, "cannot start the server: %s", strerror(errno));
	node_state_init(&responder->node, "");
	survey_init(&responder->survey, survey_nodes, &config->cluster, self);
	survey_init(&responder->ports, survey_ports, &config->cluster, self);
	responder->counters = (struct counters){.started = clock_now()};
	responder->counters.since = responder->counters.started;
	verdict_init(&responder->verdict, REASON_TIME_OUT, responder->counters.started);
	responder->probe_thread = probe_thread_start(config, responder->verdict_ready);
}

void
responder_stop(struct responder *responder)
{
	survey_clear(&responder->survey);
	survey_clear(&responder->ports);
	text_free(&responder->page.text);
	probe_thread_stop(responder->probe_thread);
	node_state_clear(&responder->node);
	close(responder->verdict_ready);
}

/* Counts, and logs one line for, each change of role or reason. */
static void
note_change(struct responder *responder, const struct verdict *verdict)
{
	struct counters *counters = &responder->counters;
	const struct verdict *before = &responder->verdict;
	bool is_first = before->rounds == 0;
	clock_ms_t now = clock_now(), lasted = now - counters->since;
	AUTO(text) explanation = {0};

	if (!responder->resident || (!is_first && before->role == verdict->role &&
					before->reason == verdict->reason))
		return;
	verdict_explain(&explanation, verdict);
	if (is_first)
		log_info("role: %s (%s). %s", role_name(verdict->role),
		    reason_name(verdict->reason), text_string(&explanation));
	else
		log_info("role changed from %s (%s) to %s (%s) after %lld.%03d s. %s",
		    role_name(before->role), reason_name(before->reason),
		    role_name(verdict->role), reason_name(verdict->reason),
		    (long long)(lasted / 1000), (int)(lasted % 1000),
		    text_string(&explanation));
	counters->since = now;
	if (!is_first)
		counters->last[counters->transitions++ % TRANSITIONS_KEPT] =
		    (struct transition){
			now, time(NULL), verdict->role, verdict->reason};
	/* The first round used more memory than any later one will. */
	if (is_first)
		malloc_trim(0);
}

/* The probe may have a newer one. */
static void
read_verdict(struct responder *responder)
{
	struct verdict verdict;

	if (!probe_thread_read(responder->probe_thread, &verdict))
		return;
	note_change(responder, &verdict);
	responder->verdict = verdict;
	if (responder->resident && !responder->config->root_lists)
		s9s_poller_thread_tell(responder->config, &verdict);
}

bool
responder_has(struct responder *responder, enum route_need need)
{
	struct survey *survey =
	    need == NEED_PORTS ? &responder->ports : &responder->survey;

	if (need == NEED_NOTHING) {
		read_verdict(responder);
		if (clock_now() >= responder->verdict.expires + PEER_CHECK_MS)
			probe_thread_request(responder->probe_thread);
		return true;
	}
	if (need != NEED_VERDICT) {
		if (survey_is_fresh(survey))
			return true;
		survey_request(survey);
		return false;
	}
	if (clock_now() >= responder->verdict.expires)
		read_verdict(responder);
	if (clock_now() < responder->verdict.expires)
		return true;
	probe_thread_request(responder->probe_thread);
	return false;
}

void
responder_update_verdict(struct responder *responder)
{
	eventfd_t ignored;

	eventfd_read(responder->verdict_ready, &ignored);
	read_verdict(responder);
}

/* A slow request has less time left than the round takes: what the rounds before have
 * found out of this node's controller is not said again. */
static void
time_out(struct verdict *verdict, const struct verdict *latest)
{
	verdict_init(verdict, REASON_TIME_OUT, latest->at);
	verdict->source = latest->source;
	verdict->needs_list = latest->needs_list;
	verdict->awaits_leader = latest->awaits_leader;
	verdict->is_leaderless = latest->is_leaderless;
	verdict->endpoint = latest->endpoint;
	verdict->has_moved = latest->has_moved;
	verdict->rounds = latest->rounds;
	verdict->pings = latest->pings;
	verdict->pings_ms = latest->pings_ms;
	memcpy(verdict->peers, latest->peers, sizeof(verdict->peers));
}

/* Counts, and logs one client a minute at most: they must not fill the journal. */
static void
note_refused(struct responder *responder, const struct address *client)
{
	clock_ms_t now = clock_now();

	responder->counters.refused++;
	if (!responder->resident || now < responder->refused_quiet_until)
		return;
	responder->refused_quiet_until = now + REFUSED_QUIET_MS;
	log_info(
	    "refused the query of %s, which is not in \"allow\" of the cluster file",
	    ADDRESS_TEXT(client));
}

/*
 * A node that cannot ask its peers does not find out that they have a leader. But
 * HAProxy does, and then keeps this node down although it answers with status 200.
 */
static bool
is_alone_without_leader(struct responder *responder, const struct http_request *request)
{
	const struct route *route = route_find(request);
	int period = responder->config->cluster.interval + FOLLOW_SPREAD_MS;
	clock_ms_t now = clock_now();

	if (!responder->verdict.is_leaderless)
		return false;
	if (now >= responder->avoided_until)
		responder->avoided_since = now;
	if (route && route->condition == IF_SHOWN && request->is_down &&
	    responder_is_good(responder, route, request))
		responder->avoided_until = now + period;
	return now - responder->avoided_since > 2 * (clock_ms_t)period;
}

bool
responder_is_good(const struct responder *responder, const struct route *route,
    const struct http_request *request)
{
	struct verdict verdict = responder->verdict;

	verdict_select_forward(&verdict, &responder->config->cluster, request->forward);
	return route_is_good(route, request, &verdict);
}

void
responder_respond(struct responder *responder, const struct http_request *request,
    const struct address *client, bool late, struct text *response)
{
	const struct route *route = route_find(request);
	struct verdict verdict = responder->verdict;
	struct status status = {responder->config, &verdict, &responder->counters,
	    &responder->node, &responder->survey, request, &responder->ports,
	    &responder->page};

	responder->counters.answers++;
	if (route && route->condition == IF_REACHES && !request->is_local)
		probe_thread_note_doubt(responder->probe_thread);
	if (request->state == REQUEST_REFUSED)
		note_refused(responder, client);
	if (late)
		time_out(&verdict, &responder->verdict);
	verdict.is_cut_off |= is_alone_without_leader(responder, request);
	/* A web UI that follows the leader does not need this node's controller. */
	if (responder->config->ui_follows)
		verdict.shown = responder->verdict.shown;
	verdict_select_forward(&verdict, &responder->config->cluster, request->forward);
	http_response_make(response, &status);
}
