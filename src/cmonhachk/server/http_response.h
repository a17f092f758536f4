/*
 * From a request and a verdict to the bytes of the response: status line, headers and
 * body. Pure, but for what /status reports of this node; never sends anything (see
 * server.h).
 */
#ifndef CMONHA_SERVER_HTTP_RESPONSE_H
#define CMONHA_SERVER_HTTP_RESPONSE_H

#include "server/routes.h"

/* Replaces the content of `response`. An error needs nothing but the request. */
void http_response_make(struct text *response, const struct status *status);

#endif
