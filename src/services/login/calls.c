#include "login/calls.h"

#include <sysexits.h>

#include "base/paths.h"

#define HEADERS_LIMIT 65536
#define BODY_LIMIT    1048576

/* libcurl calls this for each line of a response's head. */
static size_t
receive_header(char *bytes, size_t size, size_t count, void *context)
{
	struct text *headers = context;
	AUTO_FREE char *line = format_string("%.*s", (int)(size * count), bytes);

	line[strcspn(line, "\r\n")] = '\0';
	/* A status line discards the headers of an interim response before it. */
	if (starts_with(line, "HTTP/"))
		text_clear(headers);
	else if (*line)
		text_addf(headers, "%s\n", line);
	return headers->length > HEADERS_LIMIT ? 0 : size * count;
}

static void
send_header(struct call *call, const char *begin, const char *rest)
{
	AUTO_FREE char *line = format_string("%s%s", begin, rest);

	call->sent = curl_slist_append(call->sent, line);
	if (!call->sent)
		log_fatal(EX_OSERR, "out of memory");
}

/* Sets up a call with the client's headers, but does not start it. */
static struct call *
prepare(struct calls *calls, const char *node, const char *target)
{
	const struct endpoint any = {.address = address_loopback, .port = 80};
	AUTO_FREE char *socket =
	    format_string("%s/%d-nodes.sock", HAPROXY_CHROOT, calls->request->forward);
	struct call *call = &calls->at[calls->count++];
	CURL *easy = transfer_prepare(&call->transfer, &any, "/", CALL_MS, BODY_LIMIT);

	call->node = node;
	curl_easy_setopt(easy, CURLOPT_UNIX_SOCKET_PATH, socket);
	curl_easy_setopt(easy, CURLOPT_REQUEST_TARGET, target);
	curl_easy_setopt(easy, CURLOPT_USERAGENT, NULL);
	/* On a connection that was used before, libcurl may send a password twice. */
	curl_easy_setopt(easy, CURLOPT_FORBID_REUSE, 1L);
	/* Without this option, ccmgr 2.4.0 drops the body of its controller's reply. */
	curl_easy_setopt(easy, CURLOPT_ACCEPT_ENCODING, "gzip");
	curl_easy_setopt(easy, CURLOPT_HEADERFUNCTION, receive_header);
	curl_easy_setopt(easy, CURLOPT_HEADERDATA, &call->headers);
	/*
	 * The client's headers are passed on. They contain its address, by which the
	 * web UI logs and limits logins.
	 */
	FOR_EACH_WORD (line, text_string(&calls->request->headers), "\n")
		send_header(call, line, "");
	/* A header without a value keeps libcurl from making one up. */
	send_header(call, "Content-Type:", "");
	send_header(call, "Expect:", "");
	send_header(call, NODE_HEADER ":", node);
	return call;
}

static struct call *
start(struct calls *calls, struct call *call)
{
	if (!calls->multi && !(calls->multi = curl_multi_init()))
		log_fatal(EX_OSERR, "out of memory");
	curl_easy_setopt(call->transfer.easy, CURLOPT_HTTPHEADER, call->sent);
	transfer_start(&call->transfer, calls->multi);
	return call;
}

struct call *
calls_get(struct calls *calls, const char *node, const char *path, const char *session)
{
	struct call *call = prepare(calls, node, path);

	if (session)
		send_header(call, "Cookie: sid=", session);
	return start(calls, call);
}

struct call *
calls_repeat(struct calls *calls, const char *node)
{
	const struct text *body = &calls->request->body;
	struct call *call = prepare(calls, node, calls->request->target);
	AUTO(text) cookies = {0};

	/*
	 * The other cookies are passed on, because ccmgr 2.3 makes its own session from
	 * that of the controller, which is in one of them.
	 */
	FOR_EACH_WORD (cookie, text_string(&calls->request->cookies), "; ")
		if (!starts_with(cookie, "sid="))
			text_addf(&cookies, "%s%s", cookies.length ? "; " : "", cookie);
	if (cookies.length)
		send_header(call, "Cookie: ", cookies.data);
	curl_easy_setopt(
	    call->transfer.easy, CURLOPT_POSTFIELDSIZE, (long)body->length);
	curl_easy_setopt(call->transfer.easy, CURLOPT_POSTFIELDS, text_string(body));
	return start(calls, call);
}

/* Advances the calls as far as possible without blocking. */
static void
advance(struct calls *calls)
{
	if (calls->multi &&
	    curl_multi_perform(calls->multi, &calls->running) == CURLM_OK)
		while (transfer_next(calls->multi))
			continue;
}

/*
 * Waits until a call can make progress. Returns false if none is running or the time is
 * up.
 */
static bool
pause_for(struct calls *calls, clock_ms_t deadline)
{
	return calls->running && clock_left(deadline) &&
	       curl_multi_poll(calls->multi, NULL, 0, clock_left(deadline), NULL) ==
		   CURLM_OK;
}

void
calls_wait(struct calls *calls, clock_ms_t deadline)
{
	do
		advance(calls);
	while (pause_for(calls, deadline));
}

const struct call *
calls_wait_first(struct calls *calls, clock_ms_t deadline)
{
	do {
		advance(calls);
		FOR_EACH_IN (call, calls)
			if (call_is_answered(call))
				return call;
	} while (pause_for(calls, deadline));
	return NULL;
}

void
calls_free(struct calls *calls)
{
	FOR_EACH_IN (call, calls) {
		transfer_clear(&call->transfer);
		curl_slist_free_all(call->sent);
		text_free(&call->headers);
	}
	curl_multi_cleanup(calls->multi);
}

char *
call_header(const struct call *call, const char *name, const char *begin)
{
	char *found = NULL;

	FOR_EACH_WORD (line, text_string(&call->headers), "\n") {
		const char *value = header_value(line, name);

		if (value && starts_with(value, begin)) {
			free(found);
			found = copy_string(value + strlen(begin));
		}
	}
	return found;
}

bool
call_is_answered(const struct call *call)
{
	AUTO_FREE char *node = call_header(call, NODE_HEADER, "");

	return call->transfer.code == CURLE_OK && node &&
	       (!*call->node || streq(node, call->node));
}

char *
call_explain(const struct call *call)
{
	if (call->transfer.running)
		return copy_string("its web UI did not answer in time");
	if (call->transfer.code != CURLE_OK)
		return copy_string(curl_easy_strerror(call->transfer.code));
	return format_string("%s answered with status %ld",
	    call_is_answered(call) ? "its web UI" : "HAProxy", call->transfer.status);
}
