#include "host/restriction.h"

#include <stdio.h>

#include "base/file.h"
#include "plan/default_ports.h"

static void
publish(const char *path, bool applies)
{
	if (!applies)
		file_remove(path);
	else if (!file_exists(path))
		file_replace(path, &(struct text){0}, 0644);
}

static bool
should_end_tls(const struct cluster *cluster)
{
	FOR_EACH_IN (forward, &cluster->forwards)
		if (!forward->bytes)
			return true;
	return false;
}

void
restriction_publish(const char *root, const char *name, const struct cluster *cluster)
{
	AUTO(text) content = {0};
	AUTO_FREE char *tls_port = format_string(":%d", REDIRECT_TLS_PORT);
	AUTO_FREE char *http_port = format_string(":%d", REDIRECT_HTTP_PORT);
	bool is_restricted = false, has_default_port = false, ends_tls = false;

	file_read_below(root, name, &content);
	FOR_EACH_LINE (line, text_string(&content)) {
		char first;

		line[strcspn(line, "#")] = '\0';
		if (sscanf(line, " bind %c", &first) != 1)
			continue;
		/* The packaged template has accept-proxy only on Unix sockets. */
		is_restricted |= strstr(line, "verify required") ||
				 (first != '/' && strstr(line, "accept-proxy"));
		has_default_port |= strstr(line, tls_port) || strstr(line, http_port);
		ends_tls |= strstr(line, " ssl") != NULL;
	}
	is_restricted |= !ends_tls && should_end_tls(cluster);
	publish(BELOW(root, RESTRICTION_FILE), is_restricted);
	publish(BELOW(root, NEEDS_PORT_FILE), !has_default_port);
}

bool
restriction_allows_default_ports(const char *root)
{
	return file_exists(BELOW(root, NFT_PROGRAM)) &&
	       !file_exists(BELOW(root, NEEDS_PORT_FILE));
}
