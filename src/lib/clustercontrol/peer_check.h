/*
 * Sends a query to the check of another node, which answers it in its headers. This
 * module never waits: the caller runs the CURLM handle.
 */
#ifndef CMONHA_CLUSTERCONTROL_PEER_CHECK_H
#define CMONHA_CLUSTERCONTROL_PEER_CHECK_H

#include "clustercontrol/config.h"
#include "http/headers.h"
#include "http/transfer.h"

/* Does nothing while the previous query is still running. */
void peer_check_ask(struct transfer *request, CURLM *multi, const struct config *config,
    size_t peer, const char *path);

/*
 * Returns the value of a header, which the caller frees, or NULL if there is no answer
 * or no such header.
 */
char *peer_check_header(const struct transfer *ended, const char *name);

/* Returns -1 if the answer has no such header, or no number in it. */
int64_t peer_check_number(const struct transfer *ended, const char *name);

#endif
