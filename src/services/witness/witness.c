#include "witness/witness.h"

#include <poll.h>
#include <signal.h>
#include <sys/param.h>
#include <sysexits.h>

#include "base/file.h"
#include "base/loaded.h"
#include "base/member.h"
#include "base/network.h"
#include "history/event_words.h"
#include "history/live.h"
#include "host/restriction.h"
#include "plan/default_ports.h"
#include "witness/archive_thread.h"
#include "witness/checkpoint.h"
#include "witness/cluster_clock.h"
#include "witness/requests.h"
#include "witness/turns.h"

#define RECENT_SPANS 8
/* The reports wait this long for the request, which shows whose web UI has answered. */
#define GRACE_MS 300

#define ADDRESS_POLL_MS 500

static struct witness {
	struct applied *applied;
	size_t self, count;
	struct requests requests;
	struct samples samples;
	struct sample *asking; /* the sample that waits for its reports */
	clock_ms_t sampled;
	struct cluster_clock clock;
	struct node_report reports[NODES_MAX];
	bool was_silent[NODES_MAX];
	json_t *recent;
	/*
	 * This is when the downtime began by the cluster's clock. It is kept until that
	 * span is recorded.
	 */
	int64_t down_since;
	enum service_level level;
	int64_t level_since;
} witness;

static void
keep_record(json_t *record)
{
	archive_thread_add(record);
	json_array_append_new(witness.recent, record);
	if (json_array_size(witness.recent) > RECENT_SPANS)
		json_array_remove(witness.recent, 0);
}

static void
keep(struct span span, size_t observer)
{
	if (span.result && span.begin < span.end)
		keep_record(
		    span_to_json(&span, witness.applied->cluster.nodes[observer].name));
}

/* Converts a span from the monotonic clock to that of the cluster. */
static struct span
date(struct span span)
{
	span.begin += witness.clock.base;
	span.end += witness.clock.base;
	span.offset = witness.clock.offset;
	span.nodes = (int)witness.count;
	return span;
}

static void
keep_ended_spans(void)
{
	struct samples *samples = &witness.samples;

	if (witness.down_since && samples->current.result) {
		keep(date((struct span){.result = SPAN_DOWN,
			 .causes = OUTAGE_DOWN,
			 .begin = witness.down_since - witness.clock.base,
			 .end = samples->ended.count ? samples->ended.at[0].begin
						     : samples->current.begin}),
		    witness.self);
		witness.down_since = 0;
	}
	FOR_EACH_IN (span, &samples->ended)
		keep(date(*span), witness.self);
	samples->ended.count = 0;
}

/*
 * A span has one base and one offset. While the base is only a guess, the span moves
 * with it.
 */
static void
adjust_clock(void)
{
	struct cluster_clock next = witness.clock;

	witness.reports[witness.self].own_base = clock_wall() - clock_now();
	cluster_clock_adjust(
	    &next, witness.reports, witness.count, witness.self, clock_now());
	if (witness.clock.since &&
	    (next.base != witness.clock.base || next.offset != witness.clock.offset)) {
		samples_cut(&witness.samples);
		keep_ended_spans();
	}
	witness.clock = next;
}

/*
 * A node may miss one query. After that its span is kept here, since it may never come
 * back.
 */
static void
read_reports(void)
{
	for (size_t i = 0; i < witness.count; i++) {
		struct node_report *report = &witness.reports[i];
		struct span last = report->span;

		*report = witness.requests.reports[i];
		if (i == witness.self ||
		    (!report->has_answered && !witness.was_silent[i]))
			report->span = last;
		else if (!report->span.result)
			keep(last, i);
		witness.was_silent[i] = !report->has_answered;
	}
	adjust_clock();
	samples_note_reports(
	    &witness.samples, witness.reports, witness.count, witness.self);
	witness.asking = NULL;
}

static void
judge_service(void)
{
	int counts[SPAN_RESULTS] = {0};
	int64_t since = 0, until = 0;
	enum service_level level;

	FOR_EACH (report, witness.reports, witness.count)
		if (report->span.result) {
			counts[report->span.result]++;
			since = MAX(since, report->span.begin);
			until = MAX(until, report->span.end);
		}
	level = span_judge(counts, (int)witness.count);
	if (level == witness.level ||
	    ((level == USERS_NOT_SERVED || level == USERS_DISPUTED) &&
		until - since < OUTAGE_SHORTEST_MS))
		return;
	witness.level = level;
	witness.level_since = since;
}

static void
publish(void)
{
	struct span *current = &witness.reports[witness.self].span;
	int64_t base = witness.clock.base;
	json_auto_t *live = json_pack("{s:O}", "recent", witness.recent);
	clock_ms_t overdue;

	keep_ended_spans();
	*current = date(witness.samples.current);
	judge_service();
	overdue = archive_thread_update(witness.applied, witness.reports, base);
	member_set_integer(live, "updated", clock_now());
	member_set_bool(live, "measures", witness.requests.vip.port);
	json_object_set_new(live, "url", requests_make_url(&witness.requests));
	member_set_integer(live, "base_ms", base);
	member_set_integer(live, "base_since", witness.clock.since);
	json_object_set_new(live, "served", service_level_to_json(witness.level));
	member_set_bool(live, "disputed", witness.level == USERS_DISPUTED);
	member_set_integer(live, "since_ms", witness.level_since);
	member_set_integer(live, "behind_ms", overdue ? overdue + base : 0);
	if (current->result)
		json_object_set_new(live, "current",
		    span_to_json(current, witness.applied->self->name));
	members_write(LIVE_FILE, live);
}

/*
 * The nodes' names and positions may change, so all state that depends on them is reset
 * here.
 */
static void
leave_cluster_file(void)
{
	requests_close(&witness.requests);
	samples_cut(&witness.samples);
	keep_ended_spans();
	witness.samples.judged = witness.samples.taken;
	witness.samples.source = 0;
	witness.samples.replied = 0;
	for (size_t i = 0; i < witness.count; i++)
		if (i != witness.self)
			keep(witness.reports[i].span, i);
	memset(witness.reports, 0, sizeof(witness.reports));
	memset(witness.was_silent, 0, sizeof(witness.was_silent));
	memset(witness.samples.silences, 0, sizeof(witness.samples.silences));
	free(witness.applied);
}

/*
 * In the middle of an apply the files may not agree on this node's name. The first ones
 * are ignored until this host has their node's address.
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
	if (!next->self || !(witness.applied || applied_has_address(next))) {
		free(next);
		return;
	}
	if (witness.applied)
		leave_cluster_file();
	known = stamp;
	witness.applied = next;
	witness.self = (size_t)(next->self - next->cluster.nodes);
	witness.count = next->cluster.node_count;
	requests_open(&witness.requests, next);
	witness.samples.web_ui = witness.self;
}

static clock_ms_t
find_next_turn(void)
{
	const struct samples *samples = &witness.samples;
	bool is_undecided =
	    samples->judged < samples->taken ||
	    (samples->current.result && samples->current.end < witness.sampled);

	return witness.sampled + turns_find_pause(witness.reports, witness.count,
				     witness.self, witness.sampled + witness.clock.base,
				     is_undecided);
}

/* Takes one sample, and runs until the next is due. */
static void
run_turn(void)
{
	static struct local_addresses addresses;
	struct requests *requests = &witness.requests;
	const struct address *vip = &requests->vip.address;

	witness.samples.is_balanced = cluster_is_balanced(&witness.applied->cluster);
	if (witness.samples.is_balanced)
		requests_choose_proxy(requests);
	witness.sampled = clock_now();
	network_local_addresses(&addresses);
	witness.samples.is_on_link =
	    !witness.samples.is_balanced &&
	    network_is_in_subnet(&addresses, vip, &witness.applied->self->address);
	witness.asking = samples_take(&witness.samples, witness.sampled,
	    network_find_held(&addresses, vip) != NULL);
	if (!witness.asking)
		log_fatal(EX_SOFTWARE, "too many measurements are undecided");
	requests_start(requests, witness.asking);
	while (witness.asking || clock_left(find_next_turn()) > 0) {
		bool has_reports;

		requests_run(requests,
		    witness.asking ? clock_now() + GRACE_MS : find_next_turn());
		has_reports = witness.asking && requests_have_reports(requests) &&
			      (witness.asking->outcome != OUTCOME_OPEN ||
				  !clock_left(witness.sampled + GRACE_MS));
		if (has_reports)
			read_reports();
		if (samples_judge(&witness.samples) || has_reports)
			publish();
	}
}

/*
 * A process that is only restarted keeps the cluster's time, which its own clock may
 * not have.
 */
static void
resume(void)
{
	json_auto_t *live = members_read(LIVE_FILE);
	bool was_down;
	json_auto_t *last = checkpoint_recover("", &was_down);

	/* A cloned disk has the checkpoint of its original, which was not down. */
	if (!live && !member_is(last, "observer", witness.applied->self->name))
		return;
	witness.clock.base = member_integer(live, "base_ms");
	witness.clock.since = member_integer(live, "base_since");
	FOR_EACH_ITEM (record, member(live, "recent"))
		keep_record(json_incref(record));
	if (was_down)
		witness.down_since = span_from_json(last).end;
	if (last)
		keep_record(json_incref(last));
}

/*
 * The process exits when the host loses the node's address, which ends the replication
 * too. The next process waits for the address.
 */
_Noreturn void
witness_run(void)
{
	signal(SIGPIPE, SIG_IGN);
	transfer_init();
	archive_thread_start();
	witness.recent = json_array();
	while (file_exists(CLUSTER_FILE_APPLIED) && !loaded_is_replaced()) {
		bool has_begun = witness.applied != NULL;

		follow_cluster_file();
		if (!witness.applied)
			poll(NULL, 0, ADDRESS_POLL_MS);
		else if (!has_begun)
			resume();
		else if (applied_has_address(witness.applied))
			run_turn();
		else
			break;
	}
	/* The exit handlers of the libraries must not run beside the other thread. */
	_exit(EX_OK);
}
