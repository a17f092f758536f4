/*
 * Members of JSON objects that another program made, which may be of another version,
 * or hostile: the object or a member may be missing, or of any type. A path is the name
 * of a member, or several with dots: "haproxy.servers".
 */
#ifndef CMONHA_BASE_MEMBER_H
#define CMONHA_BASE_MEMBER_H

#include <jansson.h>
#include <stdbool.h>

#include "base/text.h"

/* Returns the member, or NULL if there is none. */
json_t *member(const json_t *object, const char *path);
/* Returns "unknown" if the member is not a string. */
const char *member_string(const json_t *object, const char *path);
bool member_is(const json_t *object, const char *path, const char *word);
bool member_is_true(const json_t *object, const char *path);

/* These functions return 0 and NULL, respectively, if the member has another type. */
json_int_t member_integer(const json_t *object, const char *path);
const char *member_text(const json_t *object, const char *path);

/*
 * Declares `json_t *item`. A value that is not an array has no items, and `break` ends
 * both loops.
 */
/* clang-format off */
#define FOR_EACH_ITEM(item, array) \
	for (size_t item##_at = 0, item##_done = 0; \
	     item##_done == item##_at && item##_at < json_array_size(array); item##_at++) \
		for (json_t *(item) = json_array_get(array, item##_at); \
		     item##_done == item##_at; item##_done++)
/* clang-format on */

/* A string that is NULL, or not valid UTF-8, becomes null. */
void member_set_string(json_t *object, const char *name, const char *value);
void member_set_integer(json_t *object, const char *name, json_int_t value);
void member_set_bool(json_t *object, const char *name, bool value);

/* Replaces each string in the value, at any depth, by an allocated one made from it. */
void members_map(json_t *value, char *(*map)(const char *string));
/* Makes all strings in the value safe for a terminal; see text_make_printable(). */
void members_make_printable(json_t *value);

/* Appends the value and a newline; `flags` are those of json_dumps(). */
void members_print(struct text *text, const json_t *value, size_t flags);

/* Prints the value to standard output, indented. */
void members_show(const json_t *value);

/*
 * Both functions are for world-readable files. members_read() returns NULL if the file
 * holds no JSON. members_write() returns 0, or -1 after logging an error.
 */
json_t *members_read(const char *path);
int members_write(const char *path, const json_t *value);

#endif
