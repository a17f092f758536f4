#include "daemon/recent_use.h"

#include <sys/param.h>

#include "host/server_list.h"

static struct server_use *
find(const struct recent_use *use, const struct haproxy_server *server)
{
	FOR_EACH_IN (known, use)
		if (streq(known->name, server->name) &&
		    streq(known->backend, server->backend))
			return known;
	return NULL;
}

static struct server_use *
add(struct recent_use *use, const struct haproxy_server *server)
{
	use->at = grow_array(use->at, use->count, sizeof(*use->at));
	use->at[use->count] = (struct server_use){
	    .backend = copy_string(server->backend), .name = copy_string(server->name)};
	return &use->at[use->count++];
}

/*
 * Empties the slices that are used again, and drops servers that HAProxy has no more.
 */
static void
pass_time(struct recent_use *use, clock_ms_t now)
{
	long long slice = now / RECENT_SLICE_MS, last = use->noted / RECENT_SLICE_MS;

	for (size_t i = use->count; i-- > 0;) {
		struct server_use *known = &use->at[i];

		for (long long n = MAX(last, slice - RECENT_SLICES); n < slice; n++)
			known->slices[(n + 1) % RECENT_SLICES] = 0;
		if (known->seen == use->noted)
			continue;
		free(known->backend);
		free(known->name);
		*known = use->at[--use->count];
	}
	use->noted = now;
}

void
recent_use_note(struct recent_use *use, const struct text *report, clock_ms_t now)
{
	AUTO(server_list) servers = server_list_parse(report);
	AUTO_FREE char *pid = haproxy_info(text_string(report), "Pid");
	long worker = pid ? strtol(pid, NULL, 10) : 0;

	pass_time(use, now);
	FOR_EACH_IN (server, &servers) {
		struct server_use *known = find(use, server);
		long long ended = MAX(0, server->total - server->sessions);

		if (!known)
			known = add(use, server);
		/*
		 * A new worker counts from 0. The age of the first totals is not known.
		 */
		if (worker != use->worker)
			known->ended = use->worker ? 0 : ended;
		known->slices[now / RECENT_SLICE_MS % RECENT_SLICES] +=
		    MAX(0, ended - known->ended);
		known->ended = ended;
		known->seen = now;
	}
	use->worker = worker;
}

long long
recent_use_count(const struct recent_use *use, const struct haproxy_server *server)
{
	const struct server_use *known = find(use, server);
	long long count = server->sessions;

	for (size_t i = 0; known && i < RECENT_SLICES; i++)
		count += known->slices[i];
	return count;
}

void
recent_use_free(struct recent_use *use)
{
	FOR_EACH_IN (known, use) {
		free(known->backend);
		free(known->name);
	}
	free(use->at);
}
