#include "watch/ways.h"

#include <errno.h>
#include <signal.h>
#include <sys/epoll.h>

#include "base/member.h"
#include "base/process.h"
#include "cluster/finding.h"
#include "haproxy/haproxy_stat.h"

#define EVENTS_MAX  32
#define DESCRIPTION "\ndescription: " /* in "show info" */

void
ways_open(struct ways *ways, const char *root)
{
	ways->root = root;
	ways->events = epoll_create1(EPOLL_CLOEXEC);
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
	close_descriptor(&ways->events);
}

/*
 * False while an apply is between the files and their services, which would take some
 * probes for users. One that has not repaired a way does not make it look whole.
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
				ways->states[i].fault = before->states[old].fault;
	return true;
}

/* How many servers that are up come before the way's node; -1 if that is not up. */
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

/* After "apply --no-start" it has an earlier file, which may not know probes. */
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
	return (!way->passes_proxy || is_file_loaded(ways, facts)) &&
	       (facts->is_holder || !way->is_holder_only) &&
	       (way->kind != WAY_TO_NODE || find_rank(way, facts->report) >= 0);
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
}

/* Whether a way that has this one as a part has not passed in this round. */
static bool
is_suspect(const struct ways *ways, size_t number)
{
	for (size_t i = 0; i < ways->list.count; i++)
		if (ways->list.at[i].parts[0] == number &&
		    (!ways->states[i].is_settled || *ways->states[i].fault.why))
			return true;
	return false;
}

/* Of a way that has not passed yet. An apply changes files before their services. */
static void
excuse(struct ways *ways, size_t i, const struct way_facts *facts)
{
	const struct way *way = &ways->list.at[i];
	struct way_state *state = &ways->states[i];
	bool is_idle = way->is_only_part && !is_suspect(ways, i + 1);

	if (is_idle || !is_taken(ways, way, facts) ||
	    is_explained(ways->root, way, facts))
		acquit(state);
	else if (applied_is_changing(ways->root))
		settle(state);
}

static void
review(struct ways *ways, const struct way_facts *facts)
{
	/* The watcher may have been kept from answers that have come. */
	ways_read(ways);
	for (size_t i = 0; i < ways->list.count; i++)
		if (!ways->states[i].is_settled)
			excuse(ways, i, facts);
}

static void
begin_probe(struct ways *ways, size_t i, int try, const struct way_facts *facts)
{
	struct way way = ways->list.at[i];
	struct way_state *state = &ways->states[i];

	if (facts->is_holder && way.vip.family != AF_UNSPEC)
		way.address = way.vip;
	if (way.other_port && try % 2)
		way.port = way.other_port;
	way_probe_begin(&state->probes[try], &way, ways->events, &state->session);
}

/* Returns whether the login service has left all probes of a way unanswered. */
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

		ways->states[i].is_settled = false;
		if (!is_taken(ways, way, facts))
			acquit(&ways->states[i]);
		else if (!way->is_only_part)
			begin_probe(ways, i, 0, facts);
	}
}

bool
ways_tick(
    struct ways *ways, const struct applied *applied, const struct way_facts *facts)
{
	int second = ways->second;
	bool must_restart;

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
				begin_probe(ways, i, second == 1 ? 1 : 2, facts);
	}
	must_restart = second == WAY_VERDICT_SECONDS && end_round(ways) &&
		       (!ways->restart_age || ways->restart_age > WAY_RESTART_SECONDS);
	if (must_restart) {
		ways->restarted = time(NULL);
		ways->restart_age = 1;
	}
	return must_restart;
}

void
ways_read(struct ways *ways)
{
	struct epoll_event events[EVENTS_MAX];
	int count = epoll_wait(ways->events, events, EVENTS_MAX, 0);

	for (int i = 0; i < count; i++)
		way_probe_continue(events[i].data.ptr);
	FOR_EACH (state, ways->states, ways->list.count)
		FOR_EACH_OF (probe, state->probes)
			if (probe->stage == STAGE_PASSED)
				acquit(state);
}

/* Whether the way is broken, and none of its parts. */
static bool
is_cause(const struct ways *ways, size_t i)
{
	FOR_EACH_OF (part, ways->list.at[i].parts)
		if (*part && *ways->states[*part - 1].fault.why)
			return false;
	return *ways->states[i].fault.why;
}

/* HAProxy sends a new user to the first node that is up. */
static bool
stops_users(const struct ways *ways, size_t i, const struct way_facts *facts)
{
	const struct way *way = &ways->list.at[i];

	return ways->states[i].fault.stops_browsers &&
	       (!*way->node || find_rank(way, facts->report) == 0);
}

static bool
are_alike(const struct way_fault *a, const struct way_fault *b)
{
	return streq(a->why, b->why) && streq(a->remedy, b->remedy) &&
	       !a->subject == !b->subject;
}

/* For the way of that index, and for the later ones that have the same fault. */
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
