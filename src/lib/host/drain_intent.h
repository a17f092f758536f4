/*
 * Shows at /status that the command `drain` is running on this node, so that the drains
 * of several nodes can take turns (cli/drain_turn.h). The intent is a lock on a file,
 * and therefore ends with the command, however that ends.
 */
#ifndef CMONHA_HOST_DRAIN_INTENT_H
#define CMONHA_HOST_DRAIN_INTENT_H

#include <stdbool.h>

#define DRAIN_WAITING "waiting"
#define DRAIN_CLAIMED "claimed"

/*
 * Claims the turn; the caller must hold the machine's lock. Returns a descriptor whose
 * closing ends the intent, or -1 after logging a warning.
 */
int drain_intent_open(const char *root);

/* Switches between claiming the turn and waiting for it. */
void drain_intent_set(int intent, bool claims);

/* Returns DRAIN_WAITING, DRAIN_CLAIMED, or NULL if no drain is under way. */
const char *drain_intent_read(const char *root);

#endif
