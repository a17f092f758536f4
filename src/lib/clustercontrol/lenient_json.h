/*
 * Parses JSON as a controller may really write it. CMON is not known to check its
 * strings, and one Latin-1 byte in a name must not hide its role. This code is pure.
 */
#ifndef CMONHA_CLUSTERCONTROL_LENIENT_JSON_H
#define CMONHA_CLUSTERCONTROL_LENIENT_JSON_H

#include <jansson.h>

/*
 * Returns the object, or NULL; the caller calls json_decref(). What a string may not
 * contain, and every byte beyond ASCII, becomes "?". All numbers are reals, so that
 * none is too large. A byte order mark, and NULs at the end, are ignored. Of a
 * duplicate key the last counts, but the members that `decisive` names (a list that
 * ends in NULL) must not contradict themselves.
 */
json_t *
lenient_json_load(const char *bytes, size_t length, const char *const decisive[]);

#endif
