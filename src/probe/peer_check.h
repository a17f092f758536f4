/*
 * A question to the check of another node, which answers it in its headers. Never
 * waits: the caller runs the CURLM handle.
 */
#ifndef CMONHA_PROBE_PEER_CHECK_H
#define CMONHA_PROBE_PEER_CHECK_H

#include "probe/transfer.h"

/* What the checks tell each other; check/http_response.c writes them. */
#define HEADER_REPLY_AGE    "X-Cmonha-Leader-Reply-Age" /* follow.h */
#define HEADER_SLOW         "X-Cmonha-Slow-Leader"
#define HEADER_MODE         "X-Cmonha-Mode" /* mode.h; only without a role */
#define HEADER_CLAIM_AGE    "X-Cmonha-Listed-Claim-Age" /* peers.h */
#define HEADER_LIST_NAME    "X-Cmonha-Listed-Leader"    /* peer_lists.h */
#define HEADER_LIST_ADDRESS "X-Cmonha-Listed-Address"
#define HEADER_LIST_AGE     "X-Cmonha-List-Age"
#define HEADER_LIST_LIFE    "X-Cmonha-List-Life"
#define HEADER_ROLE         "X-Cmonha-Role"
#define HEADER_REASON       "X-Cmonha-Reason"
#define HEADER_LEADS        "X-Cmonha-Leads"
#define HEADER_RECORDED     "X-Cmonha-Recorded"

/* Does nothing while the last question is open. */
void peer_check_ask(struct transfer *request, CURLM *multi, const struct config *config,
    size_t peer, const char *path);

/* The value in an answer; allocated. NULL if there is no answer or no such header. */
char *peer_check_header(const struct transfer *ended, const char *name);

#endif
