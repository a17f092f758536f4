#include "host/server_list.h"

#include <stdlib.h>
#include <string.h>

void
server_list_free(struct server_list *list)
{
	free(list->copy);
	free(list->at);
}

struct server_list
server_list_parse(const struct text *report)
{
	struct server_list list = {.copy = copy_string(text_string(report))};
	char *rest = list.copy;
	size_t lines = 1;

	for (const char *at = rest; (at = strchr(at, '\n')); at++)
		lines++;
	list.at = allocate(lines * sizeof(*list.at));
	while (haproxy_next_server(&rest, &list.at[list.count]))
		list.count++;
	return list;
}

/*
 * The backend's id is the forward's port, whatever an administrator's template calls
 * it.
 */
const char *
server_list_backend(const struct server_list *servers, const struct forward *forward)
{
	FOR_EACH_IN (server, servers)
		if (server->backend_id == forward->listen)
			return server->backend;
	return NULL;
}

/*
 * A copy of an earlier haproxy.cfg has a further backend for each forward, without an
 * id. Its servers track those of the forward's own backend.
 */
static bool
tracks(const struct haproxy_server *server, const char *backend)
{
	return starts_with(server->tracked, backend) &&
	       server->tracked[strlen(backend)] == '/';
}

const struct forward *
server_list_forward(const struct cluster *cluster, const struct server_list *servers,
    const struct haproxy_server *server)
{
	FOR_EACH_IN (forward, &cluster->forwards) {
		const char *backend = server_list_backend(servers, forward);

		if (backend &&
		    (streq(server->backend, backend) || tracks(server, backend)))
			return forward;
	}
	return NULL;
}
