/*
 * Shows that `cmonha-ui drain`, which moves the users off a node before its
 * maintenance, is running on this node. Drains that ran at the same time could take all
 * nodes out of service, so they take turns (cli/drain_turn.h). A command's announcement
 * is called its "intent". The intent either claims the turn, which means that the
 * command wants to act now, or waits for it. Our daemon cmonhachk publishes that for
 * the other nodes, in the field `drain_turn` at /status.
 *
 * A plain marker file would outlive a command that is killed, and would then block the
 * drains of all nodes. So the intent is a lock on a file, which ends with the command
 * however that ends. Each command has a file of its own, so that one command cannot
 * hide another.
 *
 * For example, an administrator starts a drain on cc1 at 10:00:00, and a nightly job
 * starts another there at 10:00:01. The second command finds the first file locked, and
 * waits. At 10:00:05 the administrator presses Ctrl-C. The kernel releases that lock,
 * and the job's drain goes on. If somebody instead runs `cmonha-ui undrain`, which
 * returns the node to service, both files are deleted, and both commands give up.
 *
 * In these functions, `root` is a directory that is put before the files' paths. It is
 * "" for the running system.
 */
#ifndef CMONHA_HOST_DRAIN_INTENT_H
#define CMONHA_HOST_DRAIN_INTENT_H

#include <stdbool.h>

/* These are the values of `drain_turn` at /status. */
#define DRAIN_WAITING "waiting"
#define DRAIN_CLAIMED "claimed"

/*
 * Opens an intent that claims the turn; if another drain is ahead, the caller steps
 * back with drain_intent_set(). For the moment of this call, the caller must hold the
 * node's lock (deploy/machine.h), which lets only one command at a time change the
 * node. That is not the lock on an intent's file. Returns a descriptor whose closing
 * ends the intent, or -1 after logging a warning. The other functions take that
 * descriptor as `intent`.
 */
int drain_intent_open(const char *root);

/* Returns whether an earlier drain command is still running on this node. */
bool drain_intent_is_behind(const char *root, int intent);

/*
 * Ends all intents of this node, by deleting their files. The caller must hold the
 * node's lock.
 */
void drain_intent_end_all(const char *root);

/* Returns whether drain_intent_end_all() has ended this intent. */
bool drain_intent_was_ended(int intent);

/* Makes the intent claim the turn if `claims` is true, and otherwise wait for it. */
void drain_intent_set(int intent, bool claims);

/*
 * Returns DRAIN_CLAIMED if any drain command on this node claims the turn,
 * DRAIN_WAITING if all of them wait for it, or NULL if none is running.
 */
const char *drain_intent_read(const char *root);

#endif
