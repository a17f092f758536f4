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

static void
add_headline(struct text *text, const json_t *judged)
{
	const json_t *service = member(judged, "service"),
		     *served = member(service, "served");
	const char *leader = member_text(judged, "leadership.name");
	AUTO_FREE char *heading = format_string("leader: %s", leader ? leader : "none");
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
	if (leader && !member_integer(judged, "leadership.since"))
		text_addf(text, "%s\n", heading);
	cluster_status_add_term(text, heading, member(judged, "leadership"));
}

static void
add_drains(struct text *text, const json_t *judged)
{
	FOR_EACH_ITEM (node, member(judged, "nodes")) {
		AUTO_FREE char *drain = drain_describe(member(node, "status.drain"));

		if (drain)
			text_addf(text, "drained: %s %s\n", member_string(node, "name"),
			    drain);
	}
}

/*
 * Returns "NODE: SENTENCE: REMEDY" as an allocated string. A note about the cluster has
 * no node.
 */
static char *
format_note(const json_t *note, char *(*format)(const json_t *finding))
{
	AUTO_FREE char *sentence = format(note);

	if (!member_text(note, "node"))
		return copy_string(sentence);
	return format_string("%s: %s", member_string(note, "node"), sentence);
}

/*
 * What "check" calls a warning is a note here, since it leaves the status OK. A note
 * that several nodes share is printed once, with their names.
 */
static void
add_notes(struct text *text, const json_t *judged)
{
	json_auto_t *nodes_by_sentence = json_object();
	const char *sentence;
	json_t *nodes;

	FOR_EACH_ITEM (note, member(judged, "notes")) {
		AUTO_FREE char *key = finding_format_unlabelled(note);

		if (!json_object_get(nodes_by_sentence, key))
			json_object_set_new_nocheck(
			    nodes_by_sentence, key, json_array());
		if (member_text(note, "node"))
			json_array_append(json_object_get(nodes_by_sentence, key),
			    json_object_get(note, "node"));
	}
	json_object_foreach (nodes_by_sentence, sentence, nodes) {
		size_t left = json_array_size(nodes);

		text_addf(text, "note: ");
		FOR_EACH_ITEM (node, nodes)
			text_addf(text, "%s%s", json_string_value(node),
			    --left ? ", " : ": ");
		text_addf(text, "%s\n", sentence);
	}
}

json_t *
cluster_status_make_json(const json_t *judged)
{
	json_t *copy = json_copy((json_t *)judged), *lines = json_array();

	FOR_EACH_ITEM (note, member(judged, "notes")) {
		AUTO_FREE char *line = format_note(note, finding_format);

		json_array_append_new(lines, json_string(line));
	}
	json_object_set_new(copy, "notes", lines);
	return copy;
}

void
cluster_status_add_table(struct text *text, const json_t *judged)
{
	json_t *item;
	size_t i;

	add_headline(text, judged);
	add_nodes(text, judged);
	add_drains(text, judged);
	add_notes(text, judged);
	json_array_foreach (member(judged, "problems"), i, item)
		text_addf(text, "%s: %s\n", member_string(item, "severity"),
		    member_string(item, "text"));
	if (i == 0)
		text_addf(text, "status: OK\n");
}

/* A bar would begin the performance data. */
static void
add_for_plugin(struct text *text, const char *before, const char *sentence)
{
	text_addf(text, "%s", before);
	for (const char *at = sentence; *at; at++)
		text_addf(text, "%c", *at == '|' ? '/' : *at);
}

void
cluster_status_add_plugin(struct text *text, const json_t *judged)
{
	static const char *const words[] = {"OK", "WARNING", "CRITICAL"};
	const json_t *nodes = member(judged, "nodes");
	json_t *problems = member(judged, "problems");
	json_t *item;
	size_t i, answering = 0;

	json_array_foreach ((json_t *)nodes, i, item)
		answering += json_is_object(member(item, "status"));
	text_addf(text, "CMONHA %s: ", words[finding_severity(judged)]);
	json_array_foreach (problems, i, item)
		add_for_plugin(text, i ? "; " : "", member_string(item, "text"));
	if (i == 0)
		text_addf(text, "%zu nodes", answering);
	FOR_EACH_ITEM (note, member(judged, "notes")) {
		AUTO_FREE char *line = format_note(note, finding_format_unlabelled);

		add_for_plugin(text, "; ", line);
	}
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
