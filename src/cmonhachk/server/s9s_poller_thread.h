/*
 * Runs the s9s poller in a thread of the check, as the check's own user. This is needed
 * where no root unit runs it: without an applied cluster file, or with --source.
 */
#ifndef CMONHA_SERVER_S9S_POLLER_THREAD_H
#define CMONHA_SERVER_S9S_POLLER_THREAD_H

#include "clustercontrol/config.h"

/*
 * Passes on what the verdict wants of s9s, and starts the thread when it first wants
 * anything. The thread ends with the process, which must not wait for s9s to exit.
 */
void s9s_poller_thread_tell(const struct config *config, const struct verdict *verdict);

#endif
