#include "base/member.h"

#include <stdio.h>
#include <string.h>
#include <sysexits.h>

#include "base/file.h"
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

json_int_t
member_integer(const json_t *object, const char *path)
{
	return json_integer_value(member(object, path));
}

const char *
member_text(const json_t *object, const char *path)
{
	return json_string_value(member(object, path));
}

const char *
member_string(const json_t *object, const char *path)
{
	const char *string = member_text(object, path);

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
member_set_string(json_t *object, const char *name, const char *value)
{
	json_t *string = json_string(value);

	json_object_set_new(object, name, string ? string : json_null());
}

void
member_set_integer(json_t *object, const char *name, json_int_t value)
{
	json_object_set_new(object, name, json_integer(value));
}

void
member_set_bool(json_t *object, const char *name, bool value)
{
	json_object_set_new(object, name, json_boolean(value));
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
		AUTO_FREE char *string = map(json_string_value(value));

		json_string_set(value, string);
	}
}

static char *
copy_printable(const char *string)
{
	return text_make_printable(copy_string(string));
}

void
members_make_printable(json_t *value)
{
	members_map(value, copy_printable);
}

void
members_print(struct text *text, const json_t *value, size_t flags)
{
	AUTO_FREE char *printed = json_dumps(value, flags);

	if (!printed)
		log_fatal(EX_OSERR, "out of memory");
	text_addf(text, "%s\n", printed);
}

void
members_show(const json_t *value)
{
	if (json_dumpf(value, stdout, JSON_INDENT(2)) == 0)
		puts("");
}

json_t *
members_read(const char *path)
{
	AUTO(text) content = {0};

	file_read(path, FILE_LIMIT, &content);
	return json_loadb(text_string(&content), content.length, 0, NULL);
}

int
members_write(const char *path, const json_t *value)
{
	AUTO(text) content = {0};

	members_print(&content, value, JSON_COMPACT);
	return file_replace(path, &content, 0644);
}
