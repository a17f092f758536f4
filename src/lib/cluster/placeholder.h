/*
 * The comment that stands in place of a key which `init` has not set.
 */
#ifndef CMONHA_CLUSTER_PLACEHOLDER_H
#define CMONHA_CLUSTER_PLACEHOLDER_H

#include "cluster/keys.h"

/* Returns whether writing the key's default always means the same as leaving it out. */
bool placeholder_offers_default(const struct key *key);

/* Returns that line without its end. The caller frees it. */
char *placeholder_make(const struct key *key);

/* Returns whether this or an earlier version has written `line` in place of the key. */
bool placeholder_matches(const struct key *key, const char *line);

#endif
