#include "plan/custom_page.h"

#include <stdlib.h>
#include <strings.h>

#define CONTENT_LENGTH "Content-Length:"

static bool
is_content_length(const char *line)
{
	return strncasecmp(line, CONTENT_LENGTH, strlen(CONTENT_LENGTH)) == 0;
}

/* Other line ends also change the length of the body, which HAProxy verifies. */
static bool
needs_repair(const struct text *saved)
{
	size_t rest = saved->length;
	const char *announced = NULL;

	if (starts_with(text_string(saved), BYTE_ORDER_MARK))
		return true;
	FOR_EACH_LINE (line, text_string(saved)) {
		const char *end = strchrnul(line, '\r');

		rest -= strlen(line) + 1;
		if (streq(line, "") || streq(line, "\r"))
			return announced && strtoul(announced, NULL, 10) != rest;
		if (strlen(end) > 1 || line + strspn(line, " \t") == end)
			return true;
		if (is_content_length(line))
			announced = line + strlen(CONTENT_LENGTH);
	}
	return false;
}

void
custom_page_repair(const struct text *saved, struct text *repaired)
{
	AUTO(text) page = {0};
	const char *body;

	if (!needs_repair(saved))
		return;
	text_add(&page, saved);
	text_normalize(&page);
	body = strstr(text_string(&page), "\n\n");
	/* HAProxy says what is wrong with such a file. */
	if (!body || text_describe_unreadable(&page))
		return;
	page.data[body - page.data] = '\0';
	body += 2;
	FOR_EACH_LINE (line, page.data)
		if (is_content_length(line))
			text_addf(repaired, CONTENT_LENGTH " %zu\r\n", strlen(body));
		else
			text_addf(repaired, "%s\r\n", line);
	text_addf(repaired, "\r\n%s", body);
}
