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

/* NULL if there is none. */
json_t *member(const json_t *object, const char *path);
/* "unknown" if it is no string. */
const char *member_string(const json_t *object, const char *path);
bool member_is(const json_t *object, const char *path, const char *word);
bool member_is_true(const json_t *object, const char *path);

/* Replaces each string in the value, at any depth, by an allocated one made from it. */
void members_map(json_t *value, char *(*map)(const char *string));
/* After this none of them moves a cursor: see text_make_printable(). */
void members_make_printable(json_t *value);

/* Appends the value and a newline; `flags` are those of json_dumps(). */
void members_print(struct text *text, const json_t *value, size_t flags);

#endif
