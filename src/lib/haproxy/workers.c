#include "haproxy/workers.h"

#include <stdlib.h>

#include "haproxy/haproxy_socket.h"

static const char *
master_of(const struct worker *worker)
{
	return worker->is_leader_port ? LEADER_MASTER_SOCKET : HAPROXY_MASTER_SOCKET;
}

void
workers_ask(const char *root, const struct worker *worker, const char *commands,
    clock_ms_t deadline, struct text *output)
{
	const char *own = worker->is_leader_port ? LEADER_PORT_SOCKET : HAPROXY_SOCKET;
	AUTO(text) line = {0};

	if (!worker->old_pid) {
		haproxy_query(root, own, commands, deadline, output);
		return;
	}
	FOR_EACH_WORD (command, commands, ";")
		text_addf(&line, "@!%d %s;", worker->old_pid, command);
	text_addf(&line, "quit");
	haproxy_query(root, master_of(worker), line.data, deadline, output);
}

/* The management guide describes "show proc" in section 9.4. */
struct workers
workers_find_old(const char *root, const struct worker *present, clock_ms_t deadline)
{
	AUTO(text) processes = {0};
	struct workers old = {0};
	bool is_old = false;

	haproxy_query(root, master_of(present), "show proc;quit", deadline, &processes);
	FOR_EACH_LINE (line, text_string(&processes)) {
		struct worker worker = {
		    present->is_leader_port, (int)strtol(line, NULL, 10)};

		if (*line == '#')
			is_old = starts_with(line, "# old workers");
		if (is_old && worker.old_pid > 0 && strstr(line, " worker") &&
		    old.count < COUNT_OF(old.at))
			old.at[old.count++] = worker;
	}
	return old;
}
