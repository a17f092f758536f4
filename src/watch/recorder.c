#include "watch/recorder.h"

#include "base/clock.h"
#include "base/file.h"
#include "base/member.h"
#include "history/summary.h"
#include "host/watch_report.h"
#include "watch/archivist.h"
#include "watch/event_writer.h"

/* When all nodes lose their power, the outage may be recorded as so much longer. */
#define NOTE_INTERVAL_MS 900
/* Questions in a row, one a second, that a node leaves unanswered before it is lost. */
#define LOST_AFTER 3
/* Within this time the other nodes have copied an event. */
#define COPIED_MS 4000

/* 0 if there is no such file. */
static int64_t
modified(const char *path)
{
	struct stat status;

	if (stat(path, &status) < 0)
		return 0;
	return (int64_t)status.st_mtim.tv_sec * 1000 + status.st_mtim.tv_nsec / 1000000;
}

static int64_t
to_wall_clock(clock_ms_t moment)
{
	return clock_wall() - (clock_now() - moment);
}

void
recorder_open(struct recorder *recorder)
{
	/* "cmonha-ui remove" deletes the log, and then all has to be recorded again. */
	json_t *known =
	    file_exists(EVENT_LOG_WATCHER) ? members_read(RECORDER_FILE) : NULL;
	/* The report of a watcher that saw no outage has the second of its end. */
	int64_t served = modified(
	    member_is_true(known, "is_served") ? WATCH_REPORT_FILE : SERVED_FILE);

	*recorder = (struct recorder){.known = known,
	    .outage = {.was_served = served > 0,
		.served_until = clock_now() - (clock_wall() - served),
		.causes = OUTAGE_DOWN}};
	event_writer_start();
	archivist_start();
}

/* history/timeline.h corrects the outages of other nodes by the time of service. */
static void
record(struct recorder *recorder, json_t *event)
{
	if (recorder->serving_since) {
		member_set_integer(event, "served_since_ms", recorder->serving_since);
		member_set_integer(event, "served_until_ms",
		    to_wall_clock(recorder->outage.served_until));
	}
	event_writer_add(event);
	json_decref(event);
	recorder->is_changed = true;
}

static void
begin(struct recorder *recorder, const char *self, bool is_active)
{
	struct outage *outage = &recorder->outage;
	json_t *event;

	recorder->has_begun = true;
	if (json_is_object(member(recorder->known, "lost"))) {
		/* Only the watcher was away, and users do not need it. */
		if (is_active && member_is_true(recorder->known, "is_active") &&
		    member_is_true(recorder->known, "is_served"))
			*outage = (struct outage){.was_served = true,
			    .served_until = clock_now(),
			    .was_active = true};
		return;
	}
	json_decref(recorder->known);
	recorder->known = json_pack("{s:{}}", "lost");
	event = event_log_make("started", self, self);
	if (outage->was_served)
		member_set_integer(
		    event, "served_until_ms", to_wall_clock(outage->served_until));
	record(recorder, event);
}

/* At the first unanswered question, so that it precedes its consequences. */
static void
date_loss(struct recorder *recorder, json_t *event)
{
	int64_t time = clock_wall() - LOST_AFTER * INT64_C(1000);
	int64_t ended = member_integer(recorder->witnessed, "time_ms");

	member_set_integer(event, "time_ms", time);
	/* If the active node is the lost one, what it knew of the service is lost too.
	 */
	if (recorder->outage.was_served)
		member_set_integer(event, "served_until_ms",
		    to_wall_clock(recorder->outage.served_until));
	if (ended <= time && ended + COPIED_MS > time)
		event_writer_add(recorder->witnessed);
	json_decref(recorder->witnessed);
	recorder->witnessed = NULL;
}

static void
follow_nodes(struct recorder *recorder, const struct leadership *leadership,
    const struct applied *applied)
{
	json_t *lost = member(recorder->known, "lost");

	for (size_t i = 0; i < applied->cluster.node_count; i++) {
		const struct node *node = &applied->cluster.nodes[i];
		bool is_lost = json_object_get(lost, node->name) != NULL;
		json_t *event;

		if (node == applied->self ||
		    (is_lost ? leadership->silences[i] > 0
			     : leadership->silences[i] <= LOST_AFTER))
			continue;
		event = event_log_make(is_lost ? "node-back" : "node-lost", node->name,
		    applied->self->name);
		if (is_lost) {
			json_object_del(lost, node->name);
		} else {
			date_loss(recorder, event);
			member_set_bool(lost, node->name, true);
		}
		record(recorder, event);
	}
}

static void
follow_leader(
    struct recorder *recorder, const struct leadership *leadership, const char *self)
{
	const char *before = member_text(recorder->known, "leader");
	const char *name = *leadership->name ? leadership->name : NULL;
	json_t *event;

	/* A watcher that has just started has not found out yet. */
	if (!leadership->since || streq(before ? before : "", leadership->name))
		return;
	/* One leader can follow another without a moment at which none is known. */
	if (before)
		recorder->outage.causes |= OUTAGE_NO_LEADER;
	member_set_string(recorder->known, "leader", name);
	event = event_log_make("leader", name, self);
	if (!name && leadership->lacks_ui)
		json_object_set_new(
		    event, "causes", event_words_list_causes(OUTAGE_NO_SERVER));
	record(recorder, event);
}

static void
follow_address(
    struct recorder *recorder, const char *self, bool is_active, const char *reason)
{
	json_t *event;

	if (is_active == member_is_true(recorder->known, "is_active"))
		return;
	member_set_bool(recorder->known, "is_active", is_active);
	event = event_log_make(
	    is_active ? "address-taken" : "address-released", self, self);
	event_log_set_text(event, "reason", is_active ? NULL : reason);
	record(recorder, event);
}

/* The active node knows best. Another one's word counts only if a node is lost. */
static void
record_outage(struct recorder *recorder, const char *self, bool is_active,
    unsigned causes, clock_ms_t length)
{
	json_t *event = event_log_make("outage", NULL, self);

	/* A backup also counts an advertisement that was late. */
	if (!is_active && causes != OUTAGE_NO_HOLDER)
		causes &= ~(unsigned)OUTAGE_NO_HOLDER;
	if (length)
		member_set_integer(event, "duration_ms", length);
	json_object_set_new(event, "causes", event_words_list_causes(causes));
	json_decref(recorder->witnessed);
	recorder->witnessed = NULL;
	if (is_active)
		record(recorder, event);
	else if (!(causes & OUTAGE_DOWN) &&
		 !json_object_size(member(recorder->known, "lost")))
		recorder->witnessed = event;
	else
		json_decref(event);
}

static void
note_service(struct recorder *recorder, bool is_served)
{
	const struct outage *outage = &recorder->outage;
	const json_t *before = member(recorder->known, "is_served");
	bool is_news = !before || json_is_true(before) != is_served;
	int64_t until = outage->was_served ? to_wall_clock(outage->served_until) : 0;

	if (is_news) {
		member_set_bool(recorder->known, "is_served", is_served);
		member_set_integer(recorder->known, "served_until_ms", until);
		recorder->is_changed = true;
	}
	if (until && (is_news || (is_served && !clock_left(recorder->next_note)))) {
		event_writer_note_served(until);
		recorder->next_note = clock_now() + NOTE_INTERVAL_MS;
	}
}

static void
follow_service(struct recorder *recorder, const struct watched *now,
    const struct applied *applied, bool is_active)
{
	clock_ms_t time = clock_now(), length = 0;
	bool needs_leader = applied->cluster.show != SHOW_ANY;
	const struct outage_facts facts = {.now = time,
	    .is_active = is_active,
	    .holder_until = now->monitor.advert_due,
	    .has_data = !needs_leader || leadership_has_data(&now->leadership),
	    .data_until = needs_leader ? now->leadership.data_until : time,
	    .has_server = now->servers == SERVERS_UP};
	struct outage *outage = &recorder->outage;
	bool is_new = !outage->was_served;
	unsigned causes = outage_judge(outage, &facts, &length);
	/* An advertisement that is a little late is not worth a write. */
	bool is_served =
	    !outage->causes ||
	    (outage->was_served && time < outage->served_until + OUTAGE_SHORTEST_MS);

	/* A new node may end an outage, whose length only the others' records tell. */
	if (is_new && outage->was_served && is_active)
		causes = OUTAGE_DOWN;
	if (causes)
		record_outage(recorder, applied->self->name, is_active, causes, length);
	if (!is_active || outage->causes)
		recorder->serving_since = 0;
	else if (!recorder->serving_since)
		recorder->serving_since = clock_wall();
	note_service(recorder, is_served);
}

void
recorder_run(struct recorder *recorder, const struct watched *now,
    const struct applied *applied, bool is_active)
{
	if (!applied->self)
		return;
	if (!recorder->has_begun)
		begin(recorder, applied->self->name, is_active);
	follow_nodes(recorder, &now->leadership, applied);
	follow_leader(recorder, &now->leadership, applied->self->name);
	follow_address(recorder, applied->self->name, is_active,
	    impairment_reason(&now->impairment));
	if (!now->is_controller_only)
		follow_service(recorder, now, applied, is_active);
	if (recorder->is_changed)
		members_write(RECORDER_FILE, recorder->known);
	recorder->is_changed = false;
	archivist_follow(&now->leadership, applied);
}
