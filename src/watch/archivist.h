/*
 * Keeps history/records.h complete, and history/summary.h current, in a thread of its
 * own. Every answer to the watcher's questions has a stamp of that node's logs; when it
 * changes, the thread fetches the node's new events. After a start it fetches all that
 * the others have, so a node that was away or was replaced catches up.
 */
#ifndef CMONHA_WATCH_ARCHIVIST_H
#define CMONHA_WATCH_ARCHIVIST_H

#include "plan/applied.h"
#include "watch/leadership.h"

/* After a failure there is a message, and nothing is archived. */
void archivist_start(void);

/* To be called after every event, on a host that is a node. Never waits. */
void
archivist_follow(const struct leadership *leadership, const struct applied *applied);

#endif
