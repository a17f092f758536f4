/*
 * Writes the watcher's events to the disk in a thread of its own: a disk that hangs
 * must not keep the watcher from moving the virtual IP. If it hangs for so long that a
 * pipe fills up, further events are dropped.
 */
#ifndef CMONHA_DAEMON_EVENT_WRITER_H
#define CMONHA_DAEMON_EVENT_WRITER_H

#include <jansson.h>

#include "host/event_log.h"

/* Starts the thread. If that fails, an error is logged and no events are written. */
void event_writer_start(void);

/* Neither function blocks. The second creates JOINED_FILE. */
void event_writer_add(const json_t *event);
void event_writer_note_joined(void);

#endif
