/*
 * Keeps the private key and the page's passwords out of a dry run, because sudo's I/O
 * log records all that an agent reads and writes.
 *
 * The sender replaces them by worthless placeholders, which a node of any version can
 * check, and adds the digests of the originals. A node that already has an original
 * puts it back, and so finds the same differences as in a real run. Both functions
 * change a packed bundle; see bundle.h.
 */
#ifndef CMONHA_REMOTE_PLACEHOLDERS_H
#define CMONHA_REMOTE_PLACEHOLDERS_H

#include "remote/bundle.h"

/*
 * Replaces the secrets in `packed`. Returns a new object with the digest of each, or
 * NULL after logging an error. In that case `packed` must not be sent.
 */
json_t *placeholders_insert(json_t *packed, const struct bundle *bundle);

/* Puts back each secret of which this machine has the original, by its digest. */
void
placeholders_resolve(json_t *packed, json_t *digests, const struct machine *machine);

#endif
