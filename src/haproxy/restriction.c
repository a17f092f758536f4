#include "haproxy/restriction.h"

#include <stdio.h>

#include "base/file.h"

/* The packaged template uses the PROXY protocol too, but only on Unix sockets. */
static bool
restricts(char *line)
{
	char first;

	line[strcspn(line, "#")] = '\0';
	return sscanf(line, " bind %c", &first) == 1 &&
	       (strstr(line, "verify required") ||
		   (first != '/' && strstr(line, "accept-proxy")));
}

void
restriction_publish(const char *root, const char *name)
{
	AUTO(text) content = {0};

	file_read_below(root, name, &content);
	FOR_EACH_LINE (line, text_string(&content))
		if (restricts(line)) {
			file_replace(
			    BELOW(root, RESTRICTION_FILE), &(struct text){0}, 0644);
			return;
		}
	file_remove(BELOW(root, RESTRICTION_FILE));
}
