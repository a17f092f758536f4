#include "host/template_restrictions.h"

#include "base/file.h"
#include "haproxy/bind_line.h"
#include "plan/default_ports.h"

static void
publish(const char *path, bool applies)
{
	if (!applies)
		file_remove(path);
	else if (!file_exists(path))
		file_replace(path, &(struct text){0}, 0644);
}

void
template_restrictions_publish(const char *root, const char *name)
{
	AUTO(text) content = {0};
	bool is_restricted = false, has_default_port = false;

	file_read_below(root, name, &content);
	FOR_EACH_LINE (line, text_string(&content)) {
		struct bind_line bind = bind_line_parse(line);

		if (!bind.address)
			continue;
		/* The packaged template has accept-proxy only on Unix sockets. */
		is_restricted |=
		    bind_line_has(bind, "verify required") ||
		    (*bind.address != '/' && bind_line_has(bind, "accept-proxy"));
		has_default_port |= bind_line_has_port(bind, REDIRECT_TLS_PORT) ||
				    bind_line_has_port(bind, REDIRECT_HTTP_PORT);
	}
	publish(BELOW(root, TEMPLATE_RESTRICTIONS_FILE), is_restricted);
	publish(BELOW(root, NEEDS_PORT_FILE), !has_default_port);
}

bool
template_restrictions_allow_default_ports(const char *root)
{
	return file_exists(BELOW(root, NFT_PROGRAM)) &&
	       !file_exists(BELOW(root, NEEDS_PORT_FILE));
}
