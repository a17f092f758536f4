/*
 * Finds out what has happened to a node that the others have recorded as lost. They
 * only know that its health check has stopped answering, but the node's own records may
 * tell more. This module does no I/O.
 */
#ifndef CMONHA_HISTORY_LOSS_H
#define CMONHA_HISTORY_LOSS_H

#include "history/incident.h"

/* The incident's cause must be an EVENT_NODE_LOST of the timeline. */
enum loss
loss_explain(const struct timeline *timeline, const struct incident *incident);

#endif
