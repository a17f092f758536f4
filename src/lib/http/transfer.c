#include "http/transfer.h"

#include <errno.h>
#include <stdio.h>
#include <sysexits.h>

/*
 * libcurl allocates these buffers for each transfer. With its default of 64 KiB for a
 * request, the heap grows and shrinks in every round.
 */
#define BUFFER_BYTES        4096L
#define UPLOAD_BUFFER_BYTES 16384L /* libcurl's minimum */

void
transfer_init(void)
{
	if (curl_global_init(CURL_GLOBAL_ALL) != 0)
		log_fatal(EX_SOFTWARE, "cannot initialize libcurl");
}

CURLM *
transfer_create_multi(void)
{
	CURLM *multi;

	transfer_init();
	multi = curl_multi_init();
	if (!multi)
		log_fatal(EX_SOFTWARE, "cannot create a handle of libcurl");
	return multi;
}

static size_t
receive(char *bytes, size_t size, size_t count, void *context)
{
	struct http_body *body = context;

	if (body->text.length + size * count > body->limit)
		return 0;
	text_add_bytes(&body->text, bytes, size * count);
	return size * count;
}

/*
 * All options are set each time again: libcurl repeats a request that met a connection
 * from before the server's restart, but counts these repetitions over the handle's
 * whole life and fails at the sixth. curl_easy_reset() clears the count, and keeps
 * connections and TLS sessions.
 */
CURL *
transfer_prepare(struct transfer *transfer, const struct endpoint *endpoint,
    const char *path, int milliseconds, size_t limit)
{
	bool has_name =
	    endpoint->tls && endpoint->server_name && *endpoint->server_name;
	struct curl_slist *connect_to = transfer->connect_to;
	char text[512];
	CURL *easy = transfer->easy ? transfer->easy : curl_easy_init();

	if (!easy)
		log_fatal(EX_OSERR, "out of memory");
	text_free(&transfer->body.text);
	*transfer = (struct transfer){.easy = easy,
	    .started = clock_now(),
	    .code = CURLE_OPERATION_TIMEDOUT,
	    .body.limit = limit};
	curl_easy_reset(easy);
	curl_slist_free_all(connect_to);
	curl_easy_setopt(easy, CURLOPT_SSL_VERIFYPEER, 0L);
	curl_easy_setopt(easy, CURLOPT_SSL_VERIFYHOST, 0L);
	curl_easy_setopt(easy, CURLOPT_CAINFO, NULL);
	curl_easy_setopt(easy, CURLOPT_CAPATH, NULL);
	curl_easy_setopt(easy, CURLOPT_NOSIGNAL, 1L);
	curl_easy_setopt(easy, CURLOPT_FOLLOWLOCATION, 0L);
	curl_easy_setopt(easy, CURLOPT_PROXY, "");
	curl_easy_setopt(easy, CURLOPT_HTTP_VERSION, (long)CURL_HTTP_VERSION_1_1);
	curl_easy_setopt(easy, CURLOPT_USERAGENT, "cmonhachk/" CMONHA_VERSION);
	curl_easy_setopt(easy, CURLOPT_BUFFERSIZE, BUFFER_BYTES);
	curl_easy_setopt(easy, CURLOPT_UPLOAD_BUFFERSIZE, UPLOAD_BUFFER_BYTES);
	curl_easy_setopt(easy, CURLOPT_WRITEFUNCTION, receive);
	curl_easy_setopt(easy, CURLOPT_WRITEDATA, &transfer->body);
	curl_easy_setopt(easy, CURLOPT_PRIVATE, transfer);
	/* 0 would mean no limit. */
	curl_easy_setopt(
	    easy, CURLOPT_TIMEOUT_MS, milliseconds > 0 ? (long)milliseconds : 1L);
	snprintf(text, sizeof(text), "%s://%s:%d%s", endpoint->tls ? "https" : "http",
	    has_name ? endpoint->server_name : ADDRESS_URL(&endpoint->address),
	    endpoint->port, path);
	curl_easy_setopt(easy, CURLOPT_URL, text);
	/* The name is never looked up. */
	if (has_name) {
		snprintf(text, sizeof(text), "::%s:", ADDRESS_URL(&endpoint->address));
		transfer->connect_to = curl_slist_append(NULL, text);
		if (!transfer->connect_to)
			log_fatal(EX_OSERR, "out of memory");
		curl_easy_setopt(easy, CURLOPT_CONNECT_TO, transfer->connect_to);
	}
	/*
	 * The prefix "host!" keeps libcurl from looking for an interface of that name.
	 */
	snprintf(text, sizeof(text), "host!%s", ADDRESS_TEXT(&endpoint->source));
	if (endpoint->source.family != AF_UNSPEC)
		curl_easy_setopt(easy, CURLOPT_INTERFACE, text);
	if (endpoint->pins && *endpoint->pins &&
	    curl_easy_setopt(easy, CURLOPT_PINNEDPUBLICKEY, endpoint->pins) != CURLE_OK)
		log_fatal(EX_SOFTWARE, "libcurl cannot compare keys of certificates");
	return easy;
}

static void
end(struct transfer *transfer, CURLcode code)
{
	transfer->code = code;
	curl_easy_getinfo(transfer->easy, CURLINFO_RESPONSE_CODE, &transfer->status);
	transfer_cancel(transfer);
}

void
transfer_perform(struct transfer *transfer)
{
	end(transfer, curl_easy_perform(transfer->easy));
}

void
transfer_start(struct transfer *transfer, CURLM *multi)
{
	if (curl_multi_add_handle(multi, transfer->easy) != CURLM_OK)
		log_fatal(EX_SOFTWARE, "libcurl refuses a request");
	transfer->running = multi;
}

struct transfer *
transfer_next(CURLM *multi)
{
	void *transfer = NULL;
	int left;
	const CURLMsg *message = curl_multi_info_read(multi, &left);

	if (message) {
		curl_easy_getinfo(message->easy_handle, CURLINFO_PRIVATE, &transfer);
		end(transfer, message->data.result);
	}
	return transfer;
}

void
transfer_wait(CURLM *multi, int stop, clock_ms_t deadline)
{
	struct curl_waitfd wait = {.fd = stop, .events = CURL_WAIT_POLLIN};
	int running = 1;

	while (running && clock_left(deadline) > 0 && !wait.revents) {
		curl_multi_perform(multi, &running);
		if (running)
			curl_multi_wait(
			    multi, &wait, stop >= 0, clock_left(deadline), NULL);
	}
	while (transfer_next(multi))
		continue;
}

/* From 8.17 on, libcurl reports a Location header whatever the status is. */
const char *
transfer_redirect(const struct transfer *transfer)
{
	char *url = NULL;

	if (transfer->status / 100 == 3)
		curl_easy_getinfo(transfer->easy, CURLINFO_REDIRECT_URL, &url);
	return url;
}

void
transfer_cancel(struct transfer *transfer)
{
	if (transfer->running)
		curl_multi_remove_handle(transfer->running, transfer->easy);
	transfer->running = NULL;
}

void
transfer_clear(struct transfer *transfer)
{
	transfer_cancel(transfer);
	curl_easy_cleanup(transfer->easy);
	curl_slist_free_all(transfer->connect_to);
	text_free(&transfer->body.text);
}

int
http_get(const struct endpoint *endpoint, const char *path, int milliseconds,
    struct http_body *body)
{
	struct transfer transfer = {0};
	CURL *easy =
	    transfer_prepare(&transfer, endpoint, path, milliseconds, body->limit);
	CURLcode code = curl_easy_perform(easy);
	long system_error = 0;

	curl_easy_getinfo(easy, CURLINFO_OS_ERRNO, &system_error);
	curl_easy_cleanup(easy);
	curl_slist_free_all(transfer.connect_to);
	*body = transfer.body;
	if (code == CURLE_OK)
		return 0;
	if (code == CURLE_COULDNT_CONNECT)
		errno = system_error ? (int)system_error : ECONNREFUSED;
	else if (code == CURLE_OPERATION_TIMEDOUT)
		errno = ETIMEDOUT;
	else
		errno = code == CURLE_WRITE_ERROR ? EMSGSIZE : EPROTO;
	return -1;
}
