#include "base/http_head.h"

#include <strings.h>

#include "base/text.h"

char *
http_head_find(const char *message, const char *name)
{
	size_t length = strlen(name);

	/* An empty line ends the head. */
	for (const char *at = message; (at = strstr(at, "\r\n")) && at[2] != '\r';) {
		at += 2;
		if (strncasecmp(at, name, length) != 0 || at[length] != ':')
			continue;
		at += length + 1;
		at += strspn(at, " \t");
		return format_string("%.*s", (int)strcspn(at, "\r\n"), at);
	}
	return NULL;
}

bool
http_head_has(const char *message, const char *name, const char *value)
{
	AUTO_FREE char *found = http_head_find(message, name);

	return found && streq(found, value);
}
