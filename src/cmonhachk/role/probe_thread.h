/*
 * The probe in a thread of its own, so that the server never waits for a controller.
 * Owns the thread, the probe and the latest verdict; all who want a verdict while a
 * round runs share its result. Never serves clients.
 */
#ifndef CMONHA_ROLE_PROBE_THREAD_H
#define CMONHA_ROLE_PROBE_THREAD_H

#include "role/probe.h"

struct probe_thread;

/*
 * `ready` is the caller's eventfd: it is written when there is a verdict that was
 * requested, or one of another role or reason than the last.
 */
struct probe_thread *probe_thread_start(const struct config *config, int ready);
/* Aborts the running round. */
void probe_thread_stop(struct probe_thread *probe_thread);

/* Begins a round unless one runs, or a verdict is ready that was not read yet. */
void probe_thread_request(struct probe_thread *probe_thread);

/* Whether rounds go on without requests, the next one when a verdict expires. */
void probe_thread_repeat(struct probe_thread *probe_thread, bool repeat);

/* See probe_note_doubt(). */
void probe_thread_note_doubt(struct probe_thread *probe_thread);

/* Copies the latest verdict; false, and nothing is copied, if it was read before. */
bool probe_thread_read(struct probe_thread *probe_thread, struct verdict *verdict);

#endif
