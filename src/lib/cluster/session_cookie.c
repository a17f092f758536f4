#include "cluster/session_cookie.h"

/*
 * Browsers keep 4096 bytes of a cookie, some of them including its attributes (RFC
 * 6265, 6.1), and a session grows when it is elevated.
 */
#define COOKIE_BYTES        3800
#define CCMGR_SESSION_BYTES 200

size_t
session_cookie_field(const char *node, size_t session_length)
{
	return strlen("~:") + strlen(node) + session_length;
}

bool
session_cookie_fits(size_t length)
{
	return length <= COOKIE_BYTES;
}

bool
session_cookie_add(struct text *cookie, const char *node, const char *session)
{
	size_t field = session_cookie_field(node, strlen(session));

	if (!*session || strpbrk(session, "~\",; \t\\") ||
	    !session_cookie_fits(cookie->length + field))
		return false;
	text_addf(cookie, "~%s:%s", node, session);
	return true;
}

char *
session_cookie_find(const char *cookie, const char *node)
{
	AUTO_FREE char *label = format_string("~%s:", node);
	const char *field = strstr(cookie, label);
	const char *session = field ? field + strlen(label) : "";
	int length = (int)strcspn(session, "~");

	return length ? format_string("%.*s", length, session) : NULL;
}

size_t
session_cookie_capacity(const struct cluster *cluster)
{
	size_t length = 0, count = 0;

	FOR_EACH_NODE (node, cluster) {
		if (!(node->roles & NODE_CONTROLLER))
			continue;
		length += session_cookie_field(node->name, CCMGR_SESSION_BYTES);
		if (session_cookie_fits(length))
			count++;
	}
	return count;
}
