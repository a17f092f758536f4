#include "host/drain.h"

#include <stdlib.h>
#include <time.h>

#include "base/clock.h"
#include "base/file.h"
#include "base/member.h"

json_t *
drain_read(const char *root)
{
	char *line = file_read_line(root, DRAIN_FILE, FILE_LIMIT);
	json_t *drain = line ? json_loads(line, 0, NULL) : NULL;

	free(line);
	if (json_integer_value(member(drain, "until")) > time(NULL))
		return drain;
	json_decref(drain);
	return NULL;
}

bool
drain_is_on(const char *root)
{
	json_t *drain = drain_read(root);
	bool is_on = drain != NULL;

	json_decref(drain);
	return is_on;
}

static json_t *
make_printable(const char *string)
{
	char *copy = format_string("%.*s", DRAIN_TEXT_MAX, string);
	json_t *value;

	text_make_printable(copy);
	value = json_string(copy);
	free(copy);
	return value;
}

int
drain_begin(const char *root, const char *reason, const char *author, int64_t seconds)
{
	json_int_t now = time(NULL);
	json_t *drain =
	    json_pack("{s:o, s:o, s:I, s:I}", "reason", make_printable(reason),
		"author", make_printable(author), "since", now, "until", now + seconds);
	char *path = format_string("%s" DRAIN_FILE, root);
	struct text content = {0};
	int result;

	members_print(&content, drain, JSON_COMPACT);
	result = file_replace(path, &content, 0644);
	text_free(&content);
	free(path);
	json_decref(drain);
	return result;
}

char *
drain_describe(const json_t *drain)
{
	const char *reason = member_string(drain, "reason");
	char end[CLOCK_STAMP_MAX];

	return format_string("by %s until %s%s%s", member_string(drain, "author"),
	    clock_format(json_integer_value(member(drain, "until")), end),
	    *reason ? ": " : "", reason);
}
