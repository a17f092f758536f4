/* Finds fields in the head of an HTTP message. The functions are pure. */
#ifndef CMONHA_BASE_HTTP_HEAD_H
#define CMONHA_BASE_HTTP_HEAD_H

#include <stdbool.h>

/*
 * Returns the value of the first field called `name`, ignoring case, or NULL. The
 * caller frees the value.
 */
char *http_head_find(const char *message, const char *name);

/* Returns whether that field has exactly this value. */
bool http_head_has(const char *message, const char *name, const char *value);

#endif
