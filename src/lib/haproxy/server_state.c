#include "haproxy/server_state.h"

#include <stdbool.h>
#include <string.h>

/* Columns, counted from 0. */
/* The number, which haproxy.cfg sets: a release may give the backend another name. */
#define BACKEND_ID  0
#define SERVER_NAME 3
#define COLUMNS_MAX 32

/* The columns that hold the result of checks: operational state, time since it changed,
 * and the check's status, result, health and state. */
static const bool is_health[COLUMNS_MAX] = {
    [5] = true, [9] = true, [10] = true, [11] = true, [12] = true, [13] = true};

struct columns {
	const char *at[COLUMNS_MAX];
	size_t count;
};

/* Cuts the line into the columns to which the result points. */
static struct columns
split(char *line)
{
	struct columns columns = {0};
	const char *column;

	while (columns.count < COLUMNS_MAX && (column = strsep(&line, " ")))
		if (*column)
			columns.at[columns.count++] = column;
	return columns;
}

static bool
is_server(const struct columns *line)
{
	return line->count > 13 && *line->at[0] != '#';
}

/*
 * Returns the line with the name of `server` in that backend, or else in the first
 * backend that has it, or else `server` itself. Cuts `state` into columns.
 */
static struct columns
find_server(char *state, const struct columns *server, const char *backend)
{
	struct columns first = {0};

	while (state) {
		struct columns line = split(strsep(&state, "\n"));

		if (!is_server(&line) ||
		    !streq(line.at[SERVER_NAME], server->at[SERVER_NAME]))
			continue;
		if (streq(line.at[BACKEND_ID], backend))
			return line;
		if (!first.count)
			first = line;
	}
	return first.count ? first : *server;
}

void
server_state_merge(
    const struct text *all_down, const struct text *live, struct text *merged)
{
	AUTO_FREE char *lines = copy_string(text_string(all_down));
	const char *checking = NULL;

	for (char *rest = lines; rest && *rest;) {
		AUTO_FREE char *state = copy_string(text_string(live));
		struct columns line = split(strsep(&rest, "\n")), known = line;

		if (is_server(&line)) {
			if (!checking)
				checking = line.at[BACKEND_ID];
			known = find_server(state, &line, checking);
		}
		for (size_t i = 0; i < line.count; i++)
			text_addf(merged, "%s%s", i ? " " : "",
			    is_health[i] ? known.at[i] : line.at[i]);
		text_addf(merged, "\n");
	}
}
