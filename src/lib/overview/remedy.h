/*
 * Completes a remedy by what its author could not know: on which node the reader must
 * follow it, and whether an apply would spread the wrong file. This code is pure.
 */
#ifndef CMONHA_OVERVIEW_REMEDY_H
#define CMONHA_OVERVIEW_REMEDY_H

#include <jansson.h>
#include <stdbool.h>

/*
 * Puts a condition before each advice to apply, if a finding of the `list` or of the
 * `others` says that a node has an edit or that the nodes differ. An apply could then
 * undo a rollback, or spread an unfinished edit. `self` is the node of the findings
 * that name none, or NULL if those concern the cluster.
 */
void remedies_guard(json_t *list, const json_t *others, const char *self);

/*
 * Returns a copy for a reader on any node, for json_decref(). If the finding names a
 * node, the text begins with that name, and so does the remedy unless the node is
 * silent.
 */
json_t *remedy_place(const json_t *finding);

/*
 * Returns the result of remedy_place() for each finding, for json_decref(). With
 * `merges`, a sentence that several nodes report appears once, with all their names.
 */
json_t *remedies_place(const json_t *findings, bool merges);

#endif
