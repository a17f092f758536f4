#include "cli/drain_balancer.h"

#include <poll.h>
#include <signal.h>
#include <stdlib.h>

#include "base/waiting.h"
#include "cli/drain_steps.h"
#include "deploy/systemd.h"
#include "haproxy/haproxy_socket.h"
#include "haproxy/haproxy_stat.h"
#include "haproxy/workers.h"
#include "hooks/last_answers.h"
#include "host/balancer.h"
#include "host/node_state.h"
#include "plan/applied.h"

/* After the reload, busy clients get this long to close their connections. */
#define LEAVING_MS 2000
/* A finished response needs at most this long to leave HAProxy. */
#define FLUSH_MS 200

/* Returns the ID of the process that accepts users' connections, or 0. */
static int
find_worker(void)
{
	AUTO_FREE char *pid = NULL;
	AUTO(text) info = {0};

	haproxy_query(
	    "", HAPROXY_SOCKET, "show info", clock_now() + DRAIN_QUERY_MS, &info);
	pid = haproxy_info(text_string(&info), "Pid");
	return pid ? (int)strtol(pid, NULL, 10) : 0;
}

/* Reloads HAProxy. Returns whether a new process has replaced the process `worker`. */
static bool
replace_worker(int worker)
{
	clock_ms_t deadline = clock_now() + DRAIN_FOLLOW_MS;
	int next;
	WAITING("HAProxy to reload");

	if (worker <= 0 || systemd_reload(SERVICE_HAPROXY, false) < 0)
		return false;
	while (((next = find_worker()) == worker || !next) && clock_left(deadline) > 0)
		poll(NULL, 0, DRAIN_POLL_MS);
	return next && next != worker;
}

/* Waits until no other command changes this node, for DRAIN_FINISH_SECONDS at most. */
static void
await_command(int intent)
{
	clock_ms_t deadline = clock_now() + (clock_ms_t)DRAIN_FINISH_SECONDS * 1000;
	WAITING("another command of cmonha-ui to finish");

	while (applied_is_changing("") && clock_left(deadline) > 0)
		drain_pause(intent, DRAIN_POLL_MS);
}

int
drain_balancer_leave(struct context *context, int intent, bool force)
{
	int delay = context->cluster.balancer_delay;
	struct workers old;
	int worker, status;
	bool is_replaced;

	if (!systemd_is_active(SERVICE_HAPROXY))
		return 0;
	log_info("waiting %d s for the load balancer to notice", delay / 1000);
	drain_pause(intent, delay);
	await_command(intent);
	status = context_lock(context);
	drain_exit_if_ended(intent);
	if (status) {
		log_warnx(
		    "%s is drained, but users with an open connection stay on it: run the drain again",
		    context->self->name);
		return status;
	}
	worker = find_worker();
	is_replaced = replace_worker(worker);
	close_descriptor(&context->lock);
	if (!is_replaced) {
		log_warnx(
		    "HAProxy was not reloaded, so users with an open connection stay on this node: see \"journalctl -u cmonha-ui-haproxy\"");
		return 0;
	}
	drain_pause(intent, LEAVING_MS);
	if (!force)
		drain_await_requests(intent);
	/* An apply may have replaced workers too. */
	old = workers_find_old("", &(struct worker){0}, clock_now() + DRAIN_QUERY_MS);
	/* A finished response may still be on its way through HAProxy's outer stage. */
	drain_pause(intent, FLUSH_MS);
	last_answers_to_writes(
	    "", &(struct write_choice){.scope = WRITES_MARKED_OR_IN_OLD_WORKER});
	kill(worker, SIGTERM);
	FOR_EACH_IN (each, &old)
		kill(each->old_pid, SIGTERM);
	return 0;
}

bool
drain_balancer_rejoin(const struct cluster *cluster, const struct node *self)
{
	bool takes_users =
	    proxy_takes_users(balancer_find_state("", cluster, self->name));

	balancer_tell_haproxy("", !takes_users);
	/*
	 * The health check caches the state. After this pause, /status has the new one.
	 */
	poll(NULL, 0, NODE_STATE_LIFE_MS);
	return takes_users;
}
