#include "probes/ways.h"

#include <errno.h>
#include <signal.h>
#include <sys/epoll.h>
#include <sys/param.h>
#include <sys/timerfd.h>

#include "base/member.h"
#include "base/process.h"
#include "cluster/finding.h"
#include "failover/impairment.h"
#include "failover/own_network.h"
#include "haproxy/haproxy_stat.h"

#define OTHER_PORT_TRY 1
#define EVENTS_MAX     32
#define DESCRIPTION    "\ndescription: " /* in "show info" */

/*
 * "ufw limit" counts a refused SYN twice, so even one a round would keep it exhausted.
 * A barred path that has failed this often therefore rests for a round after each
 * probe.
 */
#define RESTING_ROUNDS 6

/* The kernel would repeat a SYN after a second. */
static const struct itimerspec syn_time = {.it_value.tv_nsec = 600000000};

void
ways_open(struct ways *ways, const char *root)
{
	ways->root = root;
	ways->events = epoll_create1(EPOLL_CLOEXEC);
	ways->syn_timer = timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC);
	epoll_ctl(ways->events, EPOLL_CTL_ADD, ways->syn_timer,
	    &(struct epoll_event){.events = EPOLLIN | EPOLLET});
}

static void
settle(struct way_state *state)
{
	FOR_EACH_OF (probe, state->probes) {
		way_probe_end(probe);
		probe->stage = STAGE_UNUSED;
	}
	state->is_settled = true;
}

static void
forget_states(struct ways *ways)
{
	FOR_EACH (state, ways->states, ways->list.count) {
		settle(state);
		SSL_SESSION_free(state->session);
		*state = (struct way_state){0};
	}
}

void
ways_close(struct ways *ways)
{
	forget_states(ways);
	close_descriptor(&ways->syn_timer);
	close_descriptor(&ways->events);
}

static void
inherit(struct way_state *state, const struct way_state *former)
{
	state->fault = former->fault;
	state->failed_rounds = former->failed_rounds;
	state->use = former->use;
	state->users = former->users;
	state->total = former->total;
	state->connects = former->connects;
	state->retries = former->retries;
	state->is_port_known = former->is_port_known;
}

/*
 * Returns false while an apply has changed the files but not yet their services, which
 * would mistake some probes for users. Faults are carried over, so that an apply which
 * has not repaired a request path does not make it look recovered.
 */
static bool
follow_files(struct ways *ways, const struct applied *applied)
{
	uint64_t stamp = way_list_stamp(ways->root, &applied->cluster);
	AUTO_FREE struct ways *before = NULL;

	if (stamp == ways->stamp)
		return true;
	if (applied_is_changing(ways->root))
		return false;
	before = allocate(sizeof(*before));
	*before = *ways;
	forget_states(ways);
	ways->stamp = stamp;
	way_list_make(&ways->list, ways->root, &applied->cluster, applied->self);
	for (size_t i = 0; i < ways->list.count; i++)
		for (size_t old = 0; old < before->list.count; old++)
			if (streq(ways->list.at[i].name, before->list.at[old].name))
				inherit(&ways->states[i], &before->states[old]);
	return true;
}

/*
 * Returns how many servers that are up precede the path's node, or -1 if that node is
 * not up.
 */
static int
find_rank(const struct way *way, const struct text *report)
{
	AUTO_FREE char *copy = copy_string(text_string(report));
	char *rest = copy;
	struct haproxy_server server;
	int rank = 0;

	while (haproxy_next_server(&rest, &server)) {
		if (server.backend_id != way->forward ||
		    !starts_with(server.status, "UP"))
			continue;
		if (streq(server.name, way->node))
			return rank;
		rank++;
	}
	return -1;
}

/* After "apply --no-start" HAProxy has an earlier file, which may not know probes. */
static bool
is_file_loaded(const struct ways *ways, const struct way_facts *facts)
{
	const char *report = text_string(facts->report);
	const char *loaded = strstr(report, DESCRIPTION);

	return !loaded ||
	       starts_with(loaded + strlen(DESCRIPTION), ways->list.description);
}

static bool
is_taken(const struct ways *ways, const struct way *way, const struct way_facts *facts)
{
	bool is_excluded = ways->states[way - ways->list.at].use == WAY_EXCLUDED;

	if (way->kind == WAY_TO_PROXY)
		return facts->peers && facts->peers->at[way->peer].offered & way->entry;
	return (!way->passes_proxy || is_file_loaded(ways, facts)) &&
	       (facts->is_holder || !way->is_holder_only) &&
	       (way->kind != WAY_TO_NODE || is_excluded ||
		   find_rank(way, facts->report) >= 0);
}

static bool
runs(const char *root, enum service service)
{
	pid_t pid = process_read_pid(root, service_row(service)->pid_file);

	return pid > 0 && (kill(pid, 0) == 0 || errno != ESRCH);
}

/* A HAProxy that is stopped, or hangs as a whole, has a finding of its own. */
static bool
is_explained(const char *root, const struct way *way, const struct way_facts *facts)
{
	return (way->passes_proxy &&
		   (facts->is_proxy_silent || !runs(root, SERVICE_HAPROXY))) ||
	       (way->passes_leader && !runs(root, SERVICE_LEADER));
}

static void
acquit(struct way_state *state)
{
	settle(state);
	state->fault = (struct way_fault){0};
	state->failed_rounds = 0;
	state->has_passed = false;
}

/*
 * Returns whether a request path that has this one as a part has not passed in this
 * round.
 */
static bool
is_suspect(const struct ways *ways, size_t number)
{
	for (size_t i = 0; i < ways->list.count; i++)
		if (ways->list.at[i].parts[0] == number &&
		    (!ways->states[i].is_settled || *ways->states[i].fault.why))
			return true;
	return false;
}

static bool
is_only_part(const struct way *way, const struct way_facts *facts)
{
	return way->is_only_part || (way->is_holders_part && facts->is_holder);
}

/*
 * Excuses a request path that has not passed yet, since an apply changes files before
 * their services.
 */
static void
excuse(struct ways *ways, size_t i, const struct way_facts *facts)
{
	const struct way *way = &ways->list.at[i];
	struct way_state *state = &ways->states[i];
	bool is_idle = is_only_part(way, facts) && !is_suspect(ways, i + 1);

	if (is_idle || !is_taken(ways, way, facts) ||
	    is_explained(ways->root, way, facts))
		acquit(state);
	else if (applied_is_changing(ways->root))
		settle(state);
}

static void
review(struct ways *ways, const struct way_facts *facts)
{
	/* The watcher may have had no chance to read responses that have arrived. */
	ways_read(ways);
	/* A part precedes its request path in the list, and depends on its result. */
	for (size_t i = ways->list.count; i-- > 0;)
		if (!ways->states[i].is_settled)
			excuse(ways, i, facts);
}

/*
 * A firewall may treat the virtual IP differently, so the holder is probed there. But a
 * standby that nobody reaches needs to compare like with like: the nodes' own addresses
 * may be closed everywhere.
 */
static bool
must_probe_vip(const struct way *way, const struct way_facts *facts)
{
	return way->vip_port && facts->peers && !facts->is_holder &&
	       facts->peers->at[way->peer].standing & STANDING_ACTIVE &&
	       heartbeats_find_reached(facts->peers) & way->entry;
}

/*
 * Such a path gets one SYN a round, since more could keep a connection limit exhausted.
 */
static bool
is_barred(const struct way *way, const struct way_state *state)
{
	return way->owner == SERVICES && state->failed_rounds > 1;
}

/*
 * A port that has worked or is in use is not replaced, unless nothing listens there
 * now.
 */
static bool
may_replace_port(const struct way *way, const struct way_state *state)
{
	if (state->probes[0].finds_no_listener)
		return true;
	return !state->is_port_known &&
	       !(own_network_find_connections(&way->address, way->port) &
		   CONNECTION_ALIVE);
}

static void
begin_probe(struct ways *ways, size_t i, int try)
{
	struct way way = ways->list.at[i];
	struct way_state *state = &ways->states[i];

	if (way.other_port && try == OTHER_PORT_TRY && may_replace_port(&way, state))
		way.port = way.other_port;
	else if (try && is_barred(&way, state))
		return;
	if (is_barred(&way, state))
		timerfd_settime(ways->syn_timer, 0, &syn_time, NULL);
	if (state->is_at_vip) {
		struct way at_vip = way;

		at_vip.address = way.vip;
		at_vip.port = way.vip_port;
		way_probe_begin(
		    &state->probes[try], &at_vip, ways->events, &state->session);
		/* The nodes need no route to a virtual IP of another network. */
		if (state->probes[try].error != ENETUNREACH)
			return;
	}
	way_probe_begin(&state->probes[try], &way, ways->events, &state->session);
}

/*
 * Returns whether the login service has left all probes of a request path unanswered.
 */
static bool
end_round(struct ways *ways)
{
	bool is_login_silent = false;

	for (size_t i = 0; i < ways->list.count; i++) {
		struct way_state *state = &ways->states[i];

		if (state->is_settled)
			continue;
		state->fault =
		    way_fault_find(&ways->list.at[i], state->probes, WAY_TRIES);
		state->has_passed = false;
		state->failed_rounds++;
		is_login_silent |= state->fault.is_login_silent;
		settle(state);
	}
	return is_login_silent;
}

static void
begin_round(struct ways *ways, const struct way_facts *facts)
{
	for (size_t i = 0; i < ways->list.count; i++) {
		const struct way *way = &ways->list.at[i];
		struct way_state *state = &ways->states[i];
		bool is_at_vip = must_probe_vip(way, facts);

		state->is_settled =
		    state->rests && state->is_at_vip == is_at_vip && !facts->is_urgent;
		state->rests = !state->is_settled && is_barred(way, state) &&
			       state->failed_rounds >= RESTING_ROUNDS;
		state->is_at_vip = is_at_vip;
		if (!is_taken(ways, way, facts))
			acquit(state);
		else if (!state->is_settled && !is_only_part(way, facts))
			begin_probe(ways, i, 0);
	}
}

/*
 * An exclusion needs two failed rounds. A probe of a former holder may have been
 * answered by its successor.
 */
static bool
is_urgent(const struct ways *ways, const struct way_facts *facts)
{
	for (size_t i = 0; i < ways->list.count; i++)
		if ((ways->states[i].is_at_vip &&
			!must_probe_vip(&ways->list.at[i], facts)) ||
		    (*ways->list.at[i].node && ways->states[i].failed_rounds == 1))
			return true;
	return facts->is_urgent;
}

bool
ways_tick(
    struct ways *ways, const struct applied *applied, const struct way_facts *facts)
{
	int second = ways->second;
	bool must_restart;

	if (second > WAY_VERDICT_SECONDS && is_urgent(ways, facts))
		second = 0;
	ways->second = (second + 1) % WAY_ROUND_SECONDS;
	if (ways->restart_age)
		ways->restart_age = (ways->restart_age + 1) % WAY_NOTE_SECONDS;
	if (!second) {
		if (follow_files(ways, applied))
			begin_round(ways, facts);
	} else if (second == WAY_VERDICT_SECONDS) {
		review(ways, facts);
	} else if (second == 1 || second == WAY_VERDICT_SECONDS - 1) {
		review(ways, facts);
		for (size_t i = 0; i < ways->list.count; i++)
			if (!ways->states[i].is_settled)
				begin_probe(ways, i, second == 1 ? 1 : 2);
	}
	must_restart = second == WAY_VERDICT_SECONDS && end_round(ways) &&
		       (!ways->restart_age || ways->restart_age > WAY_RESTART_SECONDS);
	if (must_restart) {
		ways->restarted = time(NULL);
		ways->restart_age = 1;
	}
	return must_restart;
}

static void
note_success(struct ways *ways, size_t i, int try)
{
	const struct way *way = &ways->list.at[i];
	struct way_state *state = &ways->states[i];

	acquit(state);
	state->has_passed = true;
	state->is_port_known = try != OTHER_PORT_TRY;
	if (way->passes_proxy && way->kind != WAY_TO_NODE)
		ways->proxy_answered = clock_now();
}

static void
end_barred_probes(struct ways *ways)
{
	for (size_t i = 0; i < ways->list.count; i++)
		FOR_EACH_OF (probe, ways->states[i].probes)
			if (probe->stage == STAGE_CONNECTING &&
			    is_barred(&ways->list.at[i], &ways->states[i]))
				way_probe_end(probe);
}

void
ways_read(struct ways *ways)
{
	struct epoll_event events[EVENTS_MAX];
	int count = epoll_wait(ways->events, events, EVENTS_MAX, 0);

	for (int i = 0; i < count; i++)
		if (events[i].data.ptr)
			way_probe_continue(events[i].data.ptr);
		else
			end_barred_probes(ways);
	for (size_t i = 0; i < ways->list.count; i++)
		for (int try = 0; try < WAY_TRIES; try++)
			if (ways->states[i].probes[try].stage == STAGE_PASSED)
				note_success(ways, i, try);
}

/* Returns whether the request path is broken while none of its parts is. */
static bool
is_cause(const struct ways *ways, size_t i)
{
	FOR_EACH_OF (part, ways->list.at[i].parts)
		if (*part && *ways->states[*part - 1].fault.why)
			return false;
	/* The other proxy reports a closed port, if all its peers find it so. */
	if (ways->list.at[i].kind == WAY_TO_PROXY)
		return ways->states[i].fault.is_stalled &&
		       ways->states[i].failed_rounds > 1;
	return *ways->states[i].fault.why;
}

/* HAProxy sends a new user to the first node that is up. */
static bool
stops_users(const struct ways *ways, size_t i, const struct way_facts *facts)
{
	const struct way *way = &ways->list.at[i];

	return ways->states[i].fault.stops_browsers &&
	       ways->states[i].users != WAY_USERS_WORK &&
	       ways->states[i].use != WAY_AVOIDED &&
	       (!*way->node || find_rank(way, facts->report) == 0);
}

enum way_verdict
ways_judge_proxy(const struct ways *ways, const struct way_facts *facts)
{
	static const enum way_verdict by_users[] = {
	    [WAY_USERS_ABSENT] = WAYS_BAR_PROBES,
	    [WAY_NEWCOMERS_FAIL] = WAYS_BAR_NEWCOMERS,
	    [WAY_USERS_FAIL] = WAYS_BAR_USERS,
	};
	enum way_verdict verdict = WAYS_WORK;

	for (size_t i = 0; i < ways->list.count; i++) {
		const struct way *way = &ways->list.at[i];

		if (!way->passes_proxy || way->is_holder_only ||
		    !stops_users(ways, i, facts))
			continue;
		if (way->kind != WAY_TO_NODE)
			return WAYS_BROKEN;
		verdict = MAX(verdict, by_users[ways->states[i].users]);
	}
	return verdict;
}

bool
ways_lose_large_frames(const struct ways *ways)
{
	bool is_stalled = false;

	for (size_t i = 0; i < ways->list.count; i++) {
		if (ways->list.at[i].kind != WAY_TO_PROXY)
			continue;
		if (ways->states[i].has_passed)
			return false;
		is_stalled |= ways->states[i].fault.is_stalled;
	}
	return is_stalled;
}

bool
ways_is_leader_port_stalled(const struct ways *ways)
{
	for (size_t i = 0; i < ways->list.count; i++)
		if (ways->list.at[i].passes_leader && !ways->list.at[i].passes_proxy)
			return ways->states[i].fault.is_stalled;
	return false;
}

void
ways_fill_heartbeat(
    const struct ways *ways, const struct way_facts *facts, struct heartbeat *heartbeat)
{
	/*
	 * The peer needs time to report a failure, so it is notified before the
	 * verdict.
	 */
	bool is_late = ways->second >= WAY_VERDICT_SECONDS - 1;

	heartbeat->offered = is_file_loaded(ways, facts) ? ways->list.offered : 0;
	for (size_t i = 0; i < ways->list.count; i++) {
		const struct way *way = &ways->list.at[i];
		const struct way_state *state = &ways->states[i];

		if (state->failed_rounds || (is_late && !state->is_settled))
			heartbeat->failed[way->peer] |= way->entry;
		else if (state->has_passed)
			heartbeat->passed[way->peer] |= way->entry;
	}
}

static bool
are_alike(const struct way_fault *a, const struct way_fault *b)
{
	return streq(a->why, b->why) && streq(a->remedy, b->remedy) &&
	       !a->subject == !b->subject;
}

/*
 * Adds one finding for the request path at index `first` and all later paths with the
 * same fault.
 */
static void
add_finding(const struct ways *ways, size_t first, const struct way_facts *facts,
    bool is_told[static WAYS_MAX], json_t *findings)
{
	const struct way_fault *fault = &ways->states[first].fault;
	bool is_of_users = false, is_of_all;
	AUTO(text) names = {0};
	const char *subject;
	json_t *finding;

	for (size_t i = first; i < ways->list.count; i++) {
		if (!is_cause(ways, i) || !are_alike(&ways->states[i].fault, fault))
			continue;
		is_told[i] = true;
		is_of_users |= stops_users(ways, i, facts);
		text_add_item(&names, ways->list.at[i].name);
	}
	subject = fault->subject ? fault->subject : text_string(&names);
	finding = finding_add(findings, "way", fault->remedy, "%s %s broken (%s)",
	    subject, strchr(subject, ',') ? "are" : "is", fault->why);
	/* Behind the web UI it does not matter which proxy has sent the users there. */
	is_of_all = is_of_users && !ways->list.at[first].passes_proxy;
	member_set_bool(finding, "way_of_users", is_of_users);
	member_set_bool(finding, "of_all_proxies", is_of_all);
	if (is_of_all || (is_of_users && facts->is_holder))
		member_set_string(
		    finding, "severity", severity_name(SEVERITY_CRITICAL));
}

void
ways_add_findings(
    const struct ways *ways, const struct way_facts *facts, json_t *findings)
{
	bool is_told[WAYS_MAX] = {false};

	for (size_t i = 0; i < ways->list.count; i++)
		if (!is_told[i] && is_cause(ways, i))
			add_finding(ways, i, facts, is_told, findings);
}

void
ways_add_notes(const struct ways *ways, json_t *notes)
{
	char date[CLOCK_STAMP_MAX];

	if (ways->restart_age)
		finding_add(notes, "restarted", NULL,
		    "the login service did not answer, and was restarted on %s",
		    clock_format(ways->restarted, date));
}
