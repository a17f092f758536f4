#include "daemon/old_workers.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/file.h"
#include "base/process.h"
#include "haproxy/haproxy_socket.h"
#include "haproxy/workers.h"
#include "host/server_list.h"

/* Of one line of commands, which must fit into HAProxy's buffer. */
#define COMMANDS_MAX 6000
/* The timeout is short, since the watcher has a virtual IP to look after meanwhile. */
#define CLOSE_MS 100
/* Only this backend of leader.cfg has connections that depend on who leads. */
#define CONTROLLERS "cmonha_ui_leader_controllers"

/* The worker that has replaced the others, and whose checks decide for them. */
struct present {
	enum service service;
	const struct cluster *cluster; /* only for the forwards of the users' HAProxy */
	int down_seconds;              /* so long a server must have been down */
	struct server_list servers;
};

/* The children of HAProxy's master, between blanks. proc(5) describes the file. */
static char *
read_workers(const char *root, enum service service)
{
	int master = process_read_pid(root, service_row(service)->pid_file);
	char *pids = file_read_line(
	    root, PATH("/proc/%d/task/%d/children", master, master), FILE_LIMIT);

	return pids ? pids : copy_string("");
}

int
old_workers_count(const char *root, enum service service)
{
	AUTO_FREE char *pids = read_workers(root, service);
	int count = 0;

	FOR_EACH_WORD (pid, pids, " ")
		count++;
	return count > 1 ? count - 1 : 0;
}

/* Decides as the present worker would. The node may have left the cluster file. */
static bool
must_close(const struct present *present, const char *backend, const char *name)
{
	const struct server_list *servers = &present->servers;
	bool is_ours = false;

	FOR_EACH_IN (server, servers) {
		const char *state = haproxy_state(server->status);

		if (!streq(server->backend, backend))
			continue;
		if (present->service == SERVICE_LEADER)
			is_ours = streq(backend, CONTROLLERS);
		else
			is_ours =
			    server_list_forward(present->cluster, servers, server);
		if (is_ours && streq(server->name, name))
			return (streq(state, "down") || streq(state, "maintenance")) &&
			       server->since >= present->down_seconds;
	}
	return is_ours;
}

/* A line of "show sess" is "0x55d0: proto=tcpv4 src=… fe=… be=NAME srv=NAME …". */
static void
close_in(const struct present *present, int pid, clock_ms_t deadline)
{
	const struct worker worker = {present->service == SERVICE_LEADER, pid};
	AUTO(text) streams = {0}, commands = {0}, output = {0};

	workers_ask("", &worker, "show sess", deadline, &streams);
	FOR_EACH_LINE (line, text_string(&streams)) {
		const char *names = strstr(line, " be=");
		char stream[24], backend[256], server[256], next;

		/* `next` shows that the deadline has not cut the name short. */
		if (commands.length < COMMANDS_MAX && names &&
		    sscanf(line, "%23[0-9a-fx]", stream) == 1 &&
		    sscanf(names, " be=%255s srv=%255s%c", backend, server, &next) ==
			3 &&
		    haproxy_is_node(server) && must_close(present, backend, server))
			text_addf(&commands, "shutdown session %s;", stream);
	}
	if (!commands.length)
		return;
	log_info("closing connections from before HAProxy's reload: their node no "
		 "longer serves");
	workers_ask("", &worker, commands.data, deadline, &output);
}

static void
close_in_all(struct present present, const struct text *report)
{
	clock_ms_t deadline = clock_now() + CLOSE_MS;
	AUTO_FREE char *own_pid = haproxy_info(text_string(report), "Pid");
	AUTO_FREE char *pids = read_workers("", present.service);

	present.servers = server_list_parse(report);
	FOR_EACH_WORD (pid, pids, " ")
		if (own_pid && !streq(pid, own_pid))
			close_in(&present, (int)strtol(pid, NULL, 10), deadline);
	server_list_free(&present.servers);
}

void
old_workers_close(const struct cluster *cluster, const struct text *report)
{
	close_in_all(
	    (struct present){.service = SERVICE_HAPROXY, .cluster = cluster}, report);
}

void
old_workers_close_at_leader_port(void)
{
	/* It keeps no states over a reload, so one slow check then marks a server down.
	 */
	const struct present present = {.service = SERVICE_LEADER, .down_seconds = 2};
	AUTO(text) report = {0};

	/* A report that is cut short would lack servers, as if their nodes had left. */
	if (old_workers_count("", SERVICE_LEADER) &&
	    haproxy_query("", LEADER_PORT_SOCKET, "show info;show stat -1 4 -1",
		clock_now() + CLOSE_MS, &report) == 0)
		close_in_all(present, &report);
}
