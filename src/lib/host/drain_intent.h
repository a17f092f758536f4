/*
 * Shows at /status that the command `drain` is running on this node, so that the drains
 * of several nodes can take turns (cli/drain_turn.h). The intent is a lock on a file,
 * and therefore ends with the command, however that ends. Each command has a file of
 * its own, so that none hides another.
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

/* Returns whether an earlier drain of this node is still under way. */
bool drain_intent_is_behind(const char *root, int intent);

/* Ends all intents of this node; the caller must hold the machine's lock. */
void drain_intent_end_all(const char *root);

/* Returns whether drain_intent_end_all() has ended this intent. */
bool drain_intent_was_ended(int intent);

/* Switches between claiming the turn and waiting for it. */
void drain_intent_set(int intent, bool claims);

/*
 * Returns DRAIN_CLAIMED if any drain of this node claims the turn, DRAIN_WAITING if all
 * wait for it, or NULL if none is under way.
 */
const char *drain_intent_read(const char *root);

#endif
