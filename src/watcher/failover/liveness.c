#include "failover/liveness.h"

#include <errno.h>
#include <signal.h>

#include "base/process.h"
#include "cluster/services.h"
#include "haproxy/haproxy_socket.h"
#include "haproxy/refusals.h"
#include "host/server_list.h"

#define REPORT "show info;show stat -1 4 -1;get var proc.leaderless;" REFUSALS_QUERY
/* A wait that ends so much later than it should was not HAProxy's fault. */
#define LATE_MS 200

enum liveness
liveness_ask(const char *root, struct text *report)
{
	clock_ms_t deadline = clock_now() + LIVENESS_SILENT_MS;
	AUTO(text) answer = {0};
	int result = haproxy_query(root, HAPROXY_SOCKET, REPORT, deadline, &answer);
	bool in_time = clock_now() < deadline + LATE_MS;
	/* EAGAIN: it has accepted none of the last hundred connections. */
	bool is_silent = result < 0 && (errno == EAGAIN || errno == ETIMEDOUT);

	if (result == 0 && answer.length) {
		text_clear(report);
		text_add(report, &answer);
		return LIVENESS_ANSWERS;
	}
	return is_silent && in_time ? LIVENESS_SILENT : LIVENESS_UNKNOWN;
}

bool
liveness_has_exited(const char *root)
{
	pid_t master = process_read_pid(root, service_row(SERVICE_HAPROXY)->pid_file);

	if (master <= 0)
		return false;
	if (kill(master, 0) < 0)
		return errno == ESRCH;
	/* It remains as a zombie for as long as systemd hangs. */
	return process_read_field(root, master, PROCESS_MEMORY) == 0;
}

enum servers
liveness_of_servers(const struct text *report)
{
	AUTO(server_list) list = server_list_parse(report);
	enum servers servers = SERVERS_DOWN;

	FOR_EACH_IN (server, &list) {
		if (starts_with(server->status, "UP"))
			return SERVERS_UP;
		if (streq(server->check_code, "403"))
			servers = SERVERS_REFUSE;
	}
	return servers;
}

bool
liveness_is_leaderless(const struct text *report)
{
	return strstr(text_string(report), "proc.leaderless: type=sint value=<1>");
}
