#include "cluster/ini_edit.h"

#include <limits.h>

#include "base/value.h"
#include "cluster/ini.h"
#include "cluster/placeholder.h"

/* The line numbers of a section. The heading is 0 if the file has no such section. */
struct extent {
	int heading, last_key, next_heading;
};

static struct extent
find_section(const struct text *file, const char *section)
{
	struct extent extent = {.next_heading = INT_MAX};
	struct ini ini;

	for (ini_begin(&ini, file, NULL); ini_next(&ini);) {
		if (streq(ini.section, section)) {
			extent.heading = ini.key ? extent.heading : ini.number;
			extent.last_key = ini.number;
		} else if (extent.heading) {
			extent.next_heading = ini.number;
			break;
		}
	}
	return extent;
}

/*
 * Returns the placeholder's line number, or 0. A comment with another value is the
 * administrator's.
 */
static int
find_placeholder(const struct text *file, struct extent extent, const struct key *key)
{
	int number = 0;

	FOR_EACH_LINE (line, text_string(file)) {
		number++;
		text_replace_no_break_spaces(line);
		if (number > extent.heading && number < extent.next_heading &&
		    placeholder_matches(key, value_trim(line)))
			return number;
	}
	return 0;
}

/* Returns the offset at which the line after this one begins. */
static size_t
find_end_of_line(const struct text *file, int number)
{
	size_t at = 0;

	for (; number > 0 && at < file->length; at++)
		number -= file->data[at] == '\n';
	return at;
}

void
ini_edit_add(struct text *file, const char *section, const char *key, const char *value)
{
	const char *newline = strstr(text_string(file), "\r\n") ? "\r\n" : "\n";
	struct extent extent = find_section(file, section);
	struct text edited = {0};
	int replaced;

	if (!ends_with(text_string(file), "\n"))
		text_addf(file, "%s", newline);
	if (!extent.heading) {
		text_addf(file, "%s[%s]%s%s = %s%s", newline, section, newline, key,
		    value, newline);
		return;
	}
	replaced = find_placeholder(file, extent, key_find(section_find(section), key));
	text_add_bytes(&edited, file->data,
	    find_end_of_line(file, replaced ? replaced - 1 : extent.last_key));
	text_addf(&edited, "%s = %s%s%s", key, value, newline,
	    file->data + find_end_of_line(file, replaced ? replaced : extent.last_key));
	text_free(file);
	*file = edited;
}
