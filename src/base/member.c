#include "base/member.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sysexits.h>

#include "base/text.h"

json_t *
member(const json_t *object, const char *path)
{
	char name[64];

	for (const char *dot; (dot = strchr(path, '.')); path = dot + 1) {
		snprintf(name, sizeof(name), "%.*s", (int)(dot - path), path);
		object = json_object_get(object, name);
	}
	return json_object_get(object, path);
}

const char *
member_string(const json_t *object, const char *path)
{
	const char *string = json_string_value(member(object, path));

	return string ? string : "unknown";
}

bool
member_is(const json_t *object, const char *path, const char *word)
{
	return strcmp(member_string(object, path), word) == 0;
}

bool
member_is_true(const json_t *object, const char *path)
{
	return json_is_true(member(object, path));
}

void
members_map(json_t *value, char *(*map)(const char *string))
{
	const char *name;
	json_t *item;
	size_t i;

	json_array_foreach (value, i, item)
		members_map(item, map);
	json_object_foreach (value, name, item)
		members_map(item, map);
	if (json_is_string(value)) {
		char *string = map(json_string_value(value));

		json_string_set(value, string);
		free(string);
	}
}

static char *
copy_printable(const char *string)
{
	char *copy = copy_string(string);

	text_make_printable(copy);
	return copy;
}

void
members_make_printable(json_t *value)
{
	members_map(value, copy_printable);
}

void
members_print(struct text *text, const json_t *value, size_t flags)
{
	char *printed = json_dumps(value, flags);

	if (!printed)
		log_fatal(EX_OSERR, "out of memory");
	text_addf(text, "%s\n", printed);
	free(printed);
}
