#include "haproxy/haproxy_stat.h"

#include <stdlib.h>
#include <string.h>

#include "base/text.h"

/* No counter of HAProxy gets this far, and sums of smaller ones cannot overflow. */
#define COUNT_LIMIT (1LL << 40)

/* The columns are counted from 0. */
enum column {
	COLUMN_BACKEND = 0,
	COLUMN_NAME = 1,
	COLUMN_SESSIONS = 4,
	COLUMN_TOTAL = 7,
	COLUMN_RETRIES = 15,
	COLUMN_REDISPATCHES = 16,
	COLUMN_STATUS = 17,
	COLUMN_SINCE = 23,
	COLUMN_BACKEND_ID = 27,
	COLUMN_ID = 28,
	COLUMN_TRACKED = 31,
	COLUMN_CHECK = 36,
	COLUMN_CHECK_CODE = 37,
	COLUMN_MODE = 75, /* a row may end before this one */
	COLUMN_CONNECTS = 84,
	COLUMNS,
};

char *
haproxy_info(const char *output, const char *key)
{
	AUTO_FREE char *begin = format_string("%s: ", key);

	FOR_EACH_WORD (line, output, "\r\n")
		if (starts_with(line, begin))
			return copy_string(line + strlen(begin));
	return NULL;
}

/* A node's name has no colon. "<none>" stands for a server that is not chosen yet. */
bool
haproxy_is_node(const char *server)
{
	return !starts_with(server, "page:") && *server != '<';
}

long long
haproxy_count(const char *digits)
{
	long long count = strtoll(digits, NULL, 10);

	return count >= 0 && count < COUNT_LIMIT ? count : 0;
}

bool
haproxy_next_server(char **rest, struct haproxy_server *server)
{
	char *columns[COLUMNS];
	char *line;

	while (*rest && (line = strsep(rest, "\n"))) {
		int count = 0;

		if (*line == '#')
			continue;
		while (line && count < COLUMNS)
			columns[count++] = strsep(&line, ",");
		if (count <= COLUMN_CHECK_CODE ||
		    !haproxy_is_node(columns[COLUMN_NAME]))
			continue;
		*server = (struct haproxy_server){
		    .backend = columns[COLUMN_BACKEND],
		    .backend_id = atoi(columns[COLUMN_BACKEND_ID]),
		    .id = atoi(columns[COLUMN_ID]),
		    .tracked = columns[COLUMN_TRACKED],
		    .name = columns[COLUMN_NAME],
		    .status = columns[COLUMN_STATUS],
		    /* The result has the prefix "* " while the next check runs. */
		    .check =
			columns[COLUMN_CHECK] + strspn(columns[COLUMN_CHECK], "* "),
		    .check_code = columns[COLUMN_CHECK_CODE],
		    .is_http =
			count > COLUMN_MODE && streq(columns[COLUMN_MODE], "http"),
		    .since = atoi(columns[COLUMN_SINCE]),
		    .sessions = atoi(columns[COLUMN_SESSIONS]),
		    .total = haproxy_count(columns[COLUMN_TOTAL]),
		    .connects = count > COLUMN_CONNECTS
				    ? haproxy_count(columns[COLUMN_CONNECTS])
				    : 0,
		    .retries = haproxy_count(columns[COLUMN_RETRIES]) +
			       haproxy_count(columns[COLUMN_REDISPATCHES]),
		};
		return true;
	}
	return false;
}

static const struct {
	const char *status, *state;
} words[] = {{"UP", "up"}, {"DOWN", "down"}, {"MAINT", "maintenance"},
    {"DRAIN", "drain"}, {"NOLB", "drain"}, {"no check", "no-check"}};

const char *
haproxy_state(const char *status)
{
	FOR_EACH_OF (word, words)
		if (starts_with(status, word->status))
			return word->state;
	return "unknown";
}

const char *
haproxy_status(const char *state)
{
	FOR_EACH_OF (word, words)
		if (streq(state, word->state))
			return word->status;
	return state;
}
