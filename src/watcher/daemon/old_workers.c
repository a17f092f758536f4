#include "daemon/old_workers.h"

#include <stdio.h>

#include "base/file.h"
#include "base/process.h"
#include "cluster/services.h"
#include "haproxy/haproxy_socket.h"
#include "host/server_list.h"

/* Of one line of commands, which must fit into HAProxy's buffer. */
#define COMMANDS_MAX 8000
/* The timeout is short, since the watcher has a virtual IP to look after meanwhile. */
#define CLOSE_MS 100

/* The children of HAProxy's master, between blanks. proc(5) describes the file. */
static char *
read_workers(const char *root)
{
	int master = process_read_pid(root, service_row(SERVICE_HAPROXY)->pid_file);
	char *pids = file_read_line(
	    root, PATH("/proc/%d/task/%d/children", master, master), FILE_LIMIT);

	return pids ? pids : copy_string("");
}

int
old_workers_count(const char *root)
{
	AUTO_FREE char *pids = read_workers(root);
	int count = 0;

	FOR_EACH_WORD (pid, pids, " ")
		count++;
	return count > 1 ? count - 1 : 0;
}

/* Decides as the present worker would. The node may have left the cluster file. */
static bool
must_close(const struct cluster *cluster, const struct server_list *servers,
    const char *backend, const char *name)
{
	const struct forward *forward = NULL;

	FOR_EACH_IN (server, servers) {
		const char *state = haproxy_state(server->status);

		if (!streq(server->backend, backend))
			continue;
		forward = server_list_forward(cluster, servers, server);
		if (forward && streq(server->name, name))
			return streq(state, "down") || streq(state, "maintenance");
	}
	return forward != NULL;
}

/* A line of "show sess" is "0x55d0: proto=tcpv4 src=… fe=… be=NAME srv=NAME …". */
static void
close_in(const char *pid, const struct cluster *cluster,
    const struct server_list *servers, clock_ms_t deadline)
{
	AUTO_FREE char *question = format_string("@!%s show sess;quit", pid);
	AUTO(text) streams = {0}, commands = {0}, output = {0};

	haproxy_query("", HAPROXY_MASTER_SOCKET, question, deadline, &streams);
	FOR_EACH_LINE (line, text_string(&streams)) {
		const char *names = strstr(line, " be=");
		char stream[24], backend[256], server[256], next;

		/* `next` shows that the deadline has not cut the name short. */
		if (commands.length < COMMANDS_MAX && names &&
		    sscanf(line, "%23[0-9a-fx]", stream) == 1 &&
		    sscanf(names, " be=%255s srv=%255s%c", backend, server, &next) ==
			3 &&
		    haproxy_is_node(server) &&
		    must_close(cluster, servers, backend, server))
			text_addf(&commands, "@!%s shutdown session %s;", pid, stream);
	}
	if (!commands.length)
		return;
	log_info("closing connections from before HAProxy's reload: their node no "
		 "longer serves");
	text_addf(&commands, "quit");
	haproxy_query("", HAPROXY_MASTER_SOCKET, commands.data, deadline, &output);
}

void
old_workers_close(const struct cluster *cluster, const struct text *report)
{
	AUTO(server_list) servers = server_list_parse(report);
	clock_ms_t deadline = clock_now() + CLOSE_MS;
	AUTO_FREE char *present = haproxy_info(text_string(report), "Pid");
	AUTO_FREE char *pids = read_workers("");

	FOR_EACH_WORD (pid, pids, " ")
		if (present && !streq(pid, present))
			close_in(pid, cluster, &servers, deadline);
}
