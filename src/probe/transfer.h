/*
 * The HTTP client by libcurl, for controllers, the web interface of this node, and the
 * checks of all nodes. No proxy, no redirect, no signal. Certificates are not verified,
 * since CMON's are self-signed; whoever wants to be sure of a server gives the pin of
 * its key.
 */
#ifndef CMONHA_PROBE_TRANSFER_H
#define CMONHA_PROBE_TRANSFER_H

#include <curl/curl.h>

#include "base/text.h"
#include "probe/config.h"

/* A larger one ends its transfer with CURLE_WRITE_ERROR. */
struct http_body {
	struct text text;
	size_t limit;
};

/* Zeroed at first; used again and again, so that connections and TLS sessions are. */
struct transfer {
	CURL *easy;
	struct curl_slist *connect_to;
	CURLM *running; /* where; NULL: it does not */
	clock_ms_t started;
	/* When it has ended. */
	CURLcode code;
	long status; /* 0: no response arrived */
	struct http_body body;
};

/*
 * Makes it a GET of that path, which ends after so long at most and keeps `limit`
 * bytes. Returns the handle, for more options.
 */
CURL *transfer_prepare(struct transfer *transfer, const struct endpoint *endpoint,
    const char *path, int milliseconds, size_t limit);

/* Either waits for its end, or leaves it to whoever runs `multi`. */
void transfer_perform(struct transfer *transfer);
void transfer_start(struct transfer *transfer, CURLM *multi);

/* Where its response redirects to, or NULL. Valid until the transfer is used again. */
const char *transfer_redirect(const struct transfer *transfer);

/* The next one that has ended there; NULL: no more. */
struct transfer *transfer_next(CURLM *multi);

/* Runs all until they have ended, until the deadline, or until `stop` can be read (-1:
 * none). */
void transfer_wait(CURLM *multi, int stop, clock_ms_t deadline);

/* Both abort one that runs; the second frees it too. */
void transfer_cancel(struct transfer *transfer);
void transfer_clear(struct transfer *transfer);

/*
 * One GET request, and its body whatever the status is; the caller frees the text. 0,
 * or -1 with errno: EPROTO if the answer is not HTTP, EMSGSIZE above the limit.
 */
int http_get(const struct endpoint *endpoint, const char *path, int milliseconds,
    struct http_body *body);

#endif
