/*
 * The HTTP client uses libcurl, for controllers, the web interface of this node, and
 * the checks of all nodes. It uses no proxy and no signals, and follows no redirect.
 * Certificates are not verified, since CMON's are self-signed; whoever wants to be sure
 * of a server gives the pin of its key.
 */
#ifndef CMONHA_HTTP_TRANSFER_H
#define CMONHA_HTTP_TRANSFER_H

#include <curl/curl.h>

#include "base/clock.h"
#include "base/text.h"
#include "http/endpoint.h"

/* A body larger than `limit` ends its transfer with CURLE_WRITE_ERROR. */
struct http_body {
	struct text text;
	size_t limit;
};

/* A transfer starts zeroed, and is reused to keep its connections and TLS sessions. */
struct transfer {
	CURL *easy;
	struct curl_slist *connect_to;
	CURLM *running; /* the handle that runs the transfer, or NULL */
	clock_ms_t started;
	/* These are set when the transfer has ended. */
	CURLcode code;
	long status; /* 0: no response arrived */
	struct http_body body;
};

/*
 * Both initialize libcurl, or end the program. Before version 7.84 that must happen
 * while there is only one thread. The caller frees the handle by curl_multi_cleanup().
 */
void transfer_init(void);
CURLM *transfer_create_multi(void);

/*
 * Prepares a GET of `path` that times out after `milliseconds` and keeps `limit` bytes.
 * Returns the handle, so that the caller can set more options.
 */
CURL *transfer_prepare(struct transfer *transfer, const struct endpoint *endpoint,
    const char *path, int milliseconds, size_t limit);

/*
 * The first function waits until the transfer ends. The second leaves the transfer to
 * whoever runs `multi`.
 */
void transfer_perform(struct transfer *transfer);
void transfer_start(struct transfer *transfer, CURLM *multi);

/*
 * Returns the URL to which the response redirects, or NULL. The URL is valid until the
 * transfer is used again.
 */
const char *transfer_redirect(const struct transfer *transfer);

/* Returns the next finished transfer of `multi`, or NULL if there is none. */
struct transfer *transfer_next(CURLM *multi);

/*
 * Runs all transfers until they have ended, until the deadline, or until the descriptor
 * `stop` is readable. `stop` may be -1.
 */
void transfer_wait(CURLM *multi, int stop, clock_ms_t deadline);

/* Both abort a running transfer, and the second also frees it. */
void transfer_cancel(struct transfer *transfer);
void transfer_clear(struct transfer *transfer);

/*
 * Sends one GET request and stores the response's body, whatever the status is. The
 * caller frees the text. Returns 0, or -1 with errno set: EPROTO if the answer is not
 * HTTP, EMSGSIZE if it exceeds the limit.
 */
int http_get(const struct endpoint *endpoint, const char *path, int milliseconds,
    struct http_body *body);

#endif
