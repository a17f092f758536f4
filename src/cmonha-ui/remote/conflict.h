/*
 * Finds what a node would lose to a sender that is behind: files that it has applied
 * and the sender has never had. A deliberate return to earlier files is no conflict,
 * since the sender has had the later ones.
 */
#ifndef CMONHA_REMOTE_CONFLICT_H
#define CMONHA_REMOTE_CONFLICT_H

#include "remote/bundle.h"

/*
 * Appends a readable description of how the bundle differs from each file that the node
 * would lose, if any. `theirs` is the sender's lineage, see deploy/lineage.h.
 */
void conflict_describe(const struct machine *machine, const struct bundle *bundle,
    const json_t *theirs, struct text *text);

#endif
