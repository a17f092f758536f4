/*
 * Guesses what the writer of an invalid value meant, by undoing habits from YAML, the
 * shell and the browser's address bar. The result is only proposed, never used.
 */
#ifndef CMONHA_CLUSTER_CORRECTION_H
#define CMONHA_CLUSTER_CORRECTION_H

#include "cluster/keys.h"

/*
 * Returns whether the key accepts the value without such habits. `advice` then has
 * their names and the line to write.
 */
bool correction_find(const struct key *key, const char *value, struct text *advice);

/*
 * Returns the key whose name is most like this unknown one, or NULL. It may be in
 * another section, but a key in `section` wins a tie.
 */
const struct key *correction_find_key(enum section section, const char *name);

#endif
