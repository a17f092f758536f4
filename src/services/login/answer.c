#include "login/answer.h"

#include <sys/socket.h>

#include "base/member.h"
#include "base/stream.h"

#define SEND_MS 5000

/* This is appended to a cookie's attributes, as the last one counts (RFC 6265, 5.3). */
#define EXPIRED "; Max-Age=0"

void
answer_make(struct answer *answer, long status, const char *error)
{
	const char *word = status < 500 ? "InvalidRequest" : "TryAgain";
	json_auto_t *reply =
	    json_pack("{s:s, s:s}", "request_status", word, "error_string", error);

	answer->status = status;
	text_addf(&answer->headers,
	    "Content-Type: application/json\r\nCache-Control: no-store\r\n");
	members_print(&answer->body, reply, JSON_COMPACT);
}

void
answer_relay(struct answer *answer, const struct call *call, const char *sessions)
{
	AUTO_FREE char *own = call_header(call, "Set-Cookie", "sid=");

	answer->status = call->transfer.status;
	text_add(&answer->body, &call->transfer.body.text);
	/*
	 * The cookie gets the attributes that the node has chosen, so that it replaces
	 * the cookie of a login at only one node.
	 */
	if (sessions && own)
		text_addf(&answer->headers, "Set-Cookie: sid=%s%s%s\r\n", sessions,
		    strchrnul(own, ';'), *sessions ? "" : EXPIRED);
	else if (sessions)
		answer_drop_sessions(answer);
	FOR_EACH_WORD (line, text_string(&call->headers), "\n") {
		const char *cookie = header_value(line, "Set-Cookie");

		if (!header_is_local(line) &&
		    !(sessions && cookie && starts_with(cookie, "sid=")))
			text_addf(&answer->headers, "%s\r\n", line);
	}
	text_addf(&answer->headers, NODE_HEADER ": %s\r\n", call->node);
}

void
answer_drop_sessions(struct answer *answer)
{
	text_addf(&answer->headers,
	    "Set-Cookie: sid=; Path=/; Secure; SameSite=None" EXPIRED "\r\n");
}

bool
answer_send(const struct answer *answer, int fd)
{
	AUTO(text) message = {0};

	text_addf(&message,
	    "HTTP/1.1 %03ld \r\n%sContent-Length: %zu\r\nConnection: close\r\n\r\n",
	    answer->status, text_string(&answer->headers), answer->body.length);
	text_add(&message, &answer->body);
	/* The connection ends here, although the process may have more to do. */
	return stream_write(fd, &message, clock_now() + SEND_MS) == 0 &&
	       shutdown(fd, SHUT_WR) == 0;
}

void
answer_free(struct answer *answer)
{
	text_free(&answer->headers);
	text_free(&answer->body);
}
