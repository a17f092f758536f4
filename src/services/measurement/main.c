/*
 * cmonha-ui-hist, the history service: measures whether users are served, and keeps the
 * archive. history/timeline.h shows its place in the history as a whole. The service
 * runs on every node, without privileges. Nothing that serves users or moves the
 * virtual IP reads its results. Its name is short because the kernel keeps only 15
 * characters of a process name.
 *
 * The main thread repeats these steps:
 *
 *  1. It sends a request through the virtual IP, and asks the health check of every
 *     node for a report (requests.h). pace.h keeps those requests below a connection
 *     limit.
 *  2. It turns the results into spans of time (samples.h), and dates them by the clock
 *     that the nodes agree on (cluster_clock.h).
 *  3. It publishes the present state (history/live.h), and passes the ended spans to
 *     the thread that stores them (archive_thread.h).
 *  4. It waits for its next turn (turns.h).
 */
#include <poll.h>
#include <signal.h>
#include <sys/param.h>
#include <sysexits.h>

#include "base/file.h"
#include "base/loaded.h"
#include "base/member.h"
#include "base/network.h"
#include "base/process.h"
#include "history/event_words.h"
#include "history/live.h"
#include "host/template_restrictions.h"
#include "measurement/archive_thread.h"
#include "measurement/checkpoint.h"
#include "measurement/cluster_clock.h"
#include "measurement/requests.h"
#include "measurement/turns.h"
#include "plan/default_ports.h"

/* This many ended spans stay in LIVE_FILE, in case the archive lacks them. */
#define RECENT_SPANS 8
/*
 * The reports of a sample wait this long for its request, because the response shows
 * which web UI has answered.
 */
#define GRACE_MS 300

/* This is how often the service looks whether the host has its node's address yet. */
#define ADDRESS_POLL_MS 500

static struct measurement {
	struct applied *applied;
	/* This node has the position `self` among the `count` nodes of the file. */
	size_t self, count;
	struct requests requests;
	struct samples samples;
	/* This sample waits for the nodes' reports. It is NULL if none does. */
	struct sample *asking;
	/* The latest sample was begun at this time. */
	clock_ms_t sampled;
	struct cluster_clock clock;
	/* These are the latest reports. This node's has its own current span. */
	struct node_report reports[NODES_MAX];
	/* This array has the records of the latest ended spans. */
	json_t *recent;
	/*
	 * This machine went down at this time, by the cluster's clock. It is 0 once
	 * that downtime is recorded as a span, or if there was none.
	 */
	int64_t down_since;
	/* This says whether users are served now, and since when that is so. */
	enum service_level level;
	int64_t level_since;
} measurement;

/* Passes the record of an ended span to the archive, and takes ownership of it. */
static void
keep_record(json_t *record)
{
	archive_thread_add(record);
	json_array_append_new(measurement.recent, record);
	if (json_array_size(measurement.recent) > RECENT_SPANS)
		json_array_remove(measurement.recent, 0);
}

/* Stores a dated span in the name of the node `observer`, unless the span is empty. */
static void
keep(struct span span, size_t observer)
{
	if (span.result && span.begin < span.end)
		keep_record(span_to_json(
		    &span, measurement.applied->cluster.nodes[observer].name));
}

/* Converts a span from the monotonic clock to that of the cluster. */
static struct span
date(struct span span)
{
	span.begin += measurement.clock.base;
	span.end += measurement.clock.base;
	span.offset = measurement.clock.offset;
	span.nodes = (int)measurement.count;
	return span;
}

/*
 * Stores this node's ended spans. After a boot it first stores the downtime, which ends
 * where the first measured span begins.
 */
static void
keep_ended_spans(void)
{
	struct samples *samples = &measurement.samples;

	if (measurement.down_since && samples->current.result) {
		keep(date((struct span){.result = SPAN_DOWN,
			 .causes = OUTAGE_DOWN,
			 .begin = measurement.down_since - measurement.clock.base,
			 .end = samples->ended.count ? samples->ended.at[0].begin
						     : samples->current.begin}),
		    measurement.self);
		measurement.down_since = 0;
	}
	FOR_EACH_IN (span, &samples->ended)
		keep(date(*span), measurement.self);
	samples->ended.count = 0;
}

/*
 * Adjusts the cluster's clock. A span has only one base and one offset, so the current
 * span ends if either changes. While the base is only this node's guess, the span moves
 * with the base instead.
 */
static void
adjust_clock(void)
{
	struct cluster_clock next = measurement.clock;

	measurement.reports[measurement.self].own_base = clock_wall() - clock_now();
	cluster_clock_adjust(&next, measurement.reports, measurement.count,
	    measurement.self, clock_now());
	if (measurement.clock.since && (next.base != measurement.clock.base ||
					   next.offset != measurement.clock.offset)) {
		samples_cut(&measurement.samples);
		keep_ended_spans();
	}
	measurement.clock = next;
}

/*
 * Processes the nodes' reports for the sample that has waited for them. A node that
 * misses one query keeps its span. After the second miss, this node stores that span,
 * because the silent node may never come back to do so.
 */
static void
read_reports(void)
{
	for (size_t i = 0; i < measurement.count; i++) {
		struct node_report *report = &measurement.reports[i];
		struct span last = report->span;
		bool had_answered = report->has_answered;

		*report = measurement.requests.reports[i];
		if (i == measurement.self || (!report->has_answered && had_answered))
			report->span = last;
		else if (!report->span.result)
			keep(last, i);
	}
	adjust_clock();
	samples_note_reports(&measurement.samples, measurement.reports,
	    measurement.count, measurement.self);
	samples_note_faults(
	    &measurement.samples, measurement.reports, &measurement.applied->cluster);
	measurement.asking = NULL;
}

/*
 * Decides by the current spans of all nodes whether users are served now. An outage or
 * a dispute counts only once it has lasted for OUTAGE_SHORTEST_MS.
 */
static void
judge_service(void)
{
	int counts[SPAN_RESULTS] = {0};
	int64_t since = 0, until = 0;
	enum service_level level;

	FOR_EACH (report, measurement.reports, measurement.count)
		if (report->span.result) {
			counts[report->span.result]++;
			since = MAX(since, report->span.begin);
			until = MAX(until, report->span.end);
		}
	level = span_judge(counts, (int)measurement.count);
	if (level == measurement.level ||
	    ((level == USERS_NOT_SERVED || level == USERS_DISPUTED) &&
		until - since < OUTAGE_SHORTEST_MS))
		return;
	measurement.level = level;
	measurement.level_since = since;
}

/* Passes the present state to the archive thread, and writes it to LIVE_FILE. */
static void
publish(void)
{
	struct span *current = &measurement.reports[measurement.self].span;
	int64_t base = measurement.clock.base;
	json_auto_t *live = json_pack("{s:O}", "recent", measurement.recent);
	clock_ms_t overdue;

	keep_ended_spans();
	*current = date(measurement.samples.current);
	judge_service();
	overdue = archive_thread_update(measurement.applied, measurement.reports, base);
	member_set_integer(live, "updated", clock_now());
	member_set_bool(live, "measures", measurement.requests.vip.port);
	json_object_set_new(live, "url", requests_make_url(&measurement.requests));
	member_set_integer(live, "base_ms", base);
	member_set_integer(live, "base_since", measurement.clock.since);
	json_object_set_new(live, "served", service_level_to_json(measurement.level));
	member_set_bool(live, "disputed", measurement.level == USERS_DISPUTED);
	member_set_integer(live, "since_ms", measurement.level_since);
	member_set_integer(live, "behind_ms", overdue ? overdue + base : 0);
	if (current->result)
		json_object_set_new(live, "current",
		    span_to_json(current, measurement.applied->self->name));
	members_write(LIVE_FILE, live);
}

/*
 * Resets all state that depends on the nodes' names and positions, which a new cluster
 * file may change.
 */
static void
leave_cluster_file(void)
{
	requests_close(&measurement.requests);
	samples_cut(&measurement.samples);
	keep_ended_spans();
	measurement.samples.judged = measurement.samples.taken;
	measurement.samples.source = 0;
	measurement.samples.replied = 0;
	for (size_t i = 0; i < measurement.count; i++)
		if (i != measurement.self)
			keep(measurement.reports[i].span, i);
	memset(measurement.reports, 0, sizeof(measurement.reports));
	memset(measurement.samples.silences, 0, sizeof(measurement.samples.silences));
	free(measurement.applied);
}

/*
 * Reads the applied files again if they have changed. Files that do not agree on this
 * node's name, as in the middle of an apply, are ignored. After its start, the service
 * also waits until this host has the node's address, so that a clone records nothing in
 * the name of its original.
 */
static void
follow_cluster_file(void)
{
	static const char *const files[] = {CLUSTER_FILE_APPLIED, ROLLOUT_FILE,
	    CONFIG_DIRECTORY "/address.nft", NFT_PROGRAM, NEEDS_PORT_FILE};
	static uint64_t known;
	uint64_t stamp = 0;
	struct applied *next;

	FOR_EACH_OF (file, files)
		stamp += file_stamp(*file);
	if (stamp == known)
		return;
	next = applied_read("");
	if (!next->self || !(measurement.applied || applied_has_address(next))) {
		free(next);
		return;
	}
	if (measurement.applied)
		leave_cluster_file();
	known = stamp;
	measurement.applied = next;
	measurement.self = (size_t)(next->self - next->cluster.nodes);
	measurement.count = next->cluster.node_count;
	requests_open(&measurement.requests, next);
	measurement.samples.web_ui = measurement.self;
}

/* Returns when the next sample is due, by clock_now(). */
static clock_ms_t
find_next_turn(void)
{
	const struct samples *samples = &measurement.samples;
	bool is_undecided =
	    samples->judged < samples->taken ||
	    (samples->current.result && samples->current.end < measurement.sampled);

	return measurement.sampled + turns_find_pause(measurement.reports,
					 measurement.count, measurement.self,
					 measurement.sampled + measurement.clock.base,
					 is_undecided);
}

/* Takes one sample, and runs until the next is due. */
static void
run_turn(void)
{
	static struct local_addresses addresses;
	struct requests *requests = &measurement.requests;
	const struct address *vip = &requests->vip.address;

	measurement.samples.is_balanced =
	    cluster_is_balanced(&measurement.applied->cluster);
	measurement.samples.balances =
	    cluster_balances(&measurement.applied->cluster, measurement.applied->self);
	if (measurement.samples.is_balanced)
		requests_choose_proxy(requests);
	measurement.sampled = clock_now();
	network_local_addresses(&addresses);
	measurement.samples.is_on_link =
	    !measurement.samples.is_balanced &&
	    network_is_in_subnet(&addresses, vip, &measurement.applied->self->address);
	measurement.asking = samples_take(&measurement.samples, measurement.sampled,
	    network_find_held(&addresses, vip) != NULL);
	if (!measurement.asking)
		log_fatal(EX_SOFTWARE, "too many measurements are undecided");
	requests_start(requests, measurement.asking);
	while (measurement.asking || clock_left(find_next_turn()) > 0) {
		bool has_reports;

		requests_run(requests,
		    measurement.asking ? clock_now() + GRACE_MS : find_next_turn());
		has_reports = measurement.asking && requests_have_reports(requests) &&
			      (measurement.asking->outcome != OUTCOME_OPEN ||
				  !clock_left(measurement.sampled + GRACE_MS));
		if (has_reports)
			read_reports();
		if (samples_judge(&measurement.samples) || has_reports)
			publish();
	}
}

/*
 * Continues from the state of the previous process. After a mere restart of the
 * service, LIVE_FILE still has that state, including the cluster's time. After a boot
 * only the checkpoint is left (checkpoint.h).
 */
static void
resume(void)
{
	json_auto_t *live = members_read(LIVE_FILE);
	json_auto_t *last =
	    live ? json_incref(member(live, "current")) : checkpoint_recover();

	/* A cloned disk has the checkpoint of its original, which was not down. */
	if (!live && !member_is(last, "observer", measurement.applied->self->name))
		return;
	measurement.clock.base = member_integer(live, "base_ms");
	measurement.clock.since = member_integer(live, "base_since");
	FOR_EACH_ITEM (record, member(live, "recent"))
		keep_record(json_incref(record));
	if (!live && checkpoint_was_running())
		measurement.down_since = span_from_json(last).end;
	if (last)
		keep_record(json_incref(last));
}

/*
 * The process exits when its program was replaced. It also exits when the host loses
 * the node's address, which ends the replication too. systemd then starts another
 * process, which waits for the address.
 */
int
main(int argc, char **argv)
{
	(void)argv;
	process_prepare();
	if (argc > 1)
		log_fatal(EX_USAGE, "this service takes no arguments");
	signal(SIGPIPE, SIG_IGN);
	transfer_init();
	archive_thread_start();
	measurement.recent = json_array();
	while (file_exists(CLUSTER_FILE_APPLIED) && !loaded_is_replaced()) {
		bool has_begun = measurement.applied != NULL;

		follow_cluster_file();
		if (!measurement.applied)
			poll(NULL, 0, ADDRESS_POLL_MS);
		else if (!has_begun)
			resume();
		else if (applied_has_address(measurement.applied))
			run_turn();
		else
			break;
	}
	/* The exit handlers of the libraries must not run beside the other thread. */
	_exit(EX_OK);
}
