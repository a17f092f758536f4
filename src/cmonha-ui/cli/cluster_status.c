#include "cli/cluster_status.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sysexits.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/member.h"
#include "host/drain.h"
#include "overview/remedy.h"
#include "overview/view.h"

#define PLUGIN_UNKNOWN 3
#define COLUMNS        6

/* A node that does not answer has only two cells. */
static json_t *
make_cells(const json_t *node)
{
	const json_t *status = member(node, "status");
	json_auto_t *row = view_make_row(status);
	json_t *cells = json_pack("[s]", member_string(node, "name"));

	if (!json_is_object(status))
		json_array_append_new(cells, json_string(member_string(node, "fault")));
	else
		FOR_EACH_WORD (name, "role reason vips users version", " ")
			json_array_append_new(
			    cells, json_string(member_string(row, name)));
	return cells;
}

/* The last cell of a row is not padded, and so does not widen its column. */
static void
add_aligned(struct text *text, const json_t *rows)
{
	size_t widths[COLUMNS] = {0};

	FOR_EACH_ITEM (row, rows)
		for (size_t i = 0; i + 1 < json_array_size(row); i++)
			widths[i] =
			    MAX(widths[i], json_string_length(json_array_get(row, i)));
	FOR_EACH_ITEM (row, rows) {
		size_t last = json_array_size(row) - 1;

		for (size_t i = 0; i < last; i++)
			text_addf(text, "%-*s  ", (int)widths[i],
			    json_string_value(json_array_get(row, i)));
		text_addf(text, "%s\n", json_string_value(json_array_get(row, last)));
	}
}

static void
add_nodes(struct text *text, const json_t *judged)
{
	json_auto_t *rows = json_pack("[[s, s, s, s, s, s]]", "NODE", "ROLE", "REASON",
	    member_is_true(judged, "balanced") ? "TAKES USERS" : "VIRTUAL IP",
	    "BACKENDS IN USE", "VERSION");

	FOR_EACH_ITEM (node, member(judged, "nodes"))
		json_array_append_new(rows, make_cells(node));
	add_aligned(text, rows);
}

void
cluster_status_add_term(
    struct text *text, const char *heading, const json_t *leadership)
{
	json_int_t since = member_integer(leadership, "since");
	const char *before = member_text(leadership, "before");
	char stamp[CLOCK_STAMP_MAX];

	if (!since)
		return;
	text_addf(text, "%s since %s", heading, clock_format(since, stamp));
	if (before && member_is(leadership, "name", before))
		text_addf(text, "; elected again");
	else if (before)
		text_addf(text, "; before: %s", before);
	text_addf(text, "\n");
}

void
cluster_status_add_users(struct text *text, const json_t *service)
{
	const json_t *served = member(service, "served");
	char stamp[CLOCK_STAMP_MAX];

	text_addf(text, "users: %s",
	    json_is_true(served)    ? "served"
	    : json_is_false(served) ? "NOT served"
				    : "unknown");
	if (member_integer(service, "since_ms"))
		text_addf(text, " since %s",
		    clock_format(member_integer(service, "since_ms") / 1000, stamp));
	if (member_text(service, "text"))
		text_addf(text, ". %s", member_text(service, "text"));
	else if (member_text(service, "url"))
		text_addf(text, ", at %s", member_text(service, "url"));
	text_addf(text, "\n");
}

static void
add_leader(struct text *text, const json_t *judged)
{
	const char *leader = member_text(judged, "leadership.name");
	AUTO_FREE char *heading = format_string("leader: %s", leader ? leader : "none");

	if (leader && !member_integer(judged, "leadership.since"))
		text_addf(text, "%s\n", heading);
	cluster_status_add_term(text, heading, member(judged, "leadership"));
}

static void
add_drains(struct text *text, const json_t *judged)
{
	FOR_EACH_ITEM (node, member(judged, "nodes")) {
		AUTO_FREE char *drain = drain_describe(member(node, "drain"));

		if (drain)
			text_addf(text, "drained: %s %s\n", member_string(node, "name"),
			    drain);
	}
}

/*
 * What "check" calls a warning is a note here, since it leaves the status OK. A note
 * that several nodes share is printed once, with their names.
 */
static void
add_notes(struct text *text, const json_t *judged)
{
	json_auto_t *notes = remedies_place(member(judged, "notes"), true);

	FOR_EACH_ITEM (note, notes) {
		AUTO_FREE char *line = finding_format_unlabelled(note);

		text_addf(text, "note: %s\n", line);
	}
}

json_t *
cluster_status_make_json(const json_t *judged)
{
	json_auto_t *notes = remedies_place(member(judged, "notes"), false);
	json_t *copy = json_copy((json_t *)judged), *lines = json_array();

	FOR_EACH_ITEM (note, notes) {
		AUTO_FREE char *line = finding_format(note);

		json_array_append_new(lines, json_string(line));
	}
	json_object_set_new(copy, "notes", lines);
	json_object_del(copy, "findings");
	return copy;
}

void
cluster_status_add_table(struct text *text, const json_t *judged)
{
	cluster_status_add_users(text, member(judged, "service"));
	add_leader(text, judged);
	add_nodes(text, judged);
	add_drains(text, judged);
	FOR_EACH_ITEM (problem, member(judged, "problems"))
		text_addf(text, "%s: %s\n", member_string(problem, "severity"),
		    member_string(problem, "text"));
	add_notes(text, judged);
	if (finding_severity(judged) == SEVERITY_OK)
		text_addf(text, "status: OK\n");
	else if (json_is_false(member(judged, "service.served")))
		text_addf(text, "status: " NOT_SERVED "\n");
}

/* A bar would begin the performance data. */
static void
add_for_plugin(struct text *text, const char *before, const char *sentence)
{
	text_addf(text, "%s", before);
	for (const char *at = sentence; *at; at++)
		text_addf(text, "%c", *at == '|' ? '/' : *at);
}

/* Several problems may have one remedy, which is given only with the first of them. */
static void
add_sentences(struct text *text, const char *before, const json_t *findings)
{
	json_auto_t *merged = remedies_place(findings, true), *given = json_object();

	FOR_EACH_ITEM (finding, merged) {
		const char *remedy = member_text(finding, "remedy");
		AUTO_FREE char *line = NULL;

		if (json_object_get(given, remedy))
			json_object_del(finding, "remedy");
		else
			json_object_set_new(given, remedy, json_true());
		line = finding_format_unlabelled(finding);
		add_for_plugin(text, before, line);
		before = "; ";
	}
}

void
cluster_status_add_plugin(struct text *text, const json_t *judged)
{
	static const char *const words[] = {"OK", "WARNING", "CRITICAL"};
	const json_t *nodes = member(judged, "nodes");
	const json_t *problems = member(judged, "findings");
	size_t answering = 0;

	FOR_EACH_ITEM (node, nodes)
		answering += json_is_object(member(node, "status"));
	text_addf(text, "CMONHA %s: ", words[finding_severity(judged)]);
	add_sentences(text, "", problems);
	if (json_array_size(problems) == 0)
		text_addf(text, "%zu nodes", answering);
	add_sentences(text, "; ", member(judged, "notes"));
	text_addf(text, " | nodes_answering=%zu;;;0;%zu problems=%zu;;;0\n", answering,
	    json_array_size(nodes), json_array_size(problems));
}

static void
end_as_plugin(int status, void *unused)
{
	const char *reason = "cmonha-ui failed; standard error has the reason";

	(void)unused;
	if (status <= SEVERITY_CRITICAL)
		return;
	if (status == EX_USAGE)
		reason =
		    "wrong arguments; use: cmonha-ui status --cluster --monitoring";
	if (status == EX_CONFIG)
		reason = "the cluster file cannot be used";
	if (status == EX_NOPERM)
		reason =
		    "this host forbids the plugin to connect; see the sandbox of its caller, or \"SELinux\" in cmonha-ui-network(7)";
	printf("CMONHA UNKNOWN: %s\n", reason);
	fflush(stdout);
	_exit(PLUGIN_UNKNOWN);
}

void
cluster_status_guard_plugin(char *const words[])
{
	for (; *words; words++) {
		size_t length = strcspn(*words, "=");

		/* getopt_long(3) takes the beginning of an option too. */
		if (length > 2 && strncmp(*words, "--monitoring", length) == 0)
			on_exit(end_as_plugin, NULL);
	}
}
