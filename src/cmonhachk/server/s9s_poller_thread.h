/*
 * Runs the s9s poller in a thread of the check, as the check's own user. The thread is
 * needed where no root unit runs the poller: without an applied cluster file, or with
 * --source.
 */
#ifndef CMONHA_SERVER_S9S_POLLER_THREAD_H
#define CMONHA_SERVER_S9S_POLLER_THREAD_H

#include "clustercontrol/config.h"

/*
 * Passes the verdict's demand for a list of controllers to the thread, and starts the
 * thread at the first demand. The thread ends with the process, which must not wait for
 * s9s to exit.
 */
void s9s_poller_thread_tell(const struct config *config, const struct verdict *verdict);

#endif
