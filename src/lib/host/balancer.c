#include "host/balancer.h"

#include <sys/param.h>
#include <time.h>

#include "base/listener.h"
#include "base/member.h"
#include "haproxy/haproxy_socket.h"
#include "host/drain.h"
#include "host/watch_report.h"

/* conf/haproxy/ready.cfg compares this variable with the date. */
#define ASSIGNMENT    "proc.out_until int(%lld)"
#define YIELD_SECONDS 5
#define COMMAND_MS    100

static const char *const names[] = {"unknown", "out", "in", "sound"};

const char *
proxy_state_name(enum proxy_state state)
{
	return names[state];
}

enum proxy_state
proxy_state_find(const char *name)
{
	for (enum proxy_state state = PROXY_OUT; name && state <= PROXY_HEALTHY;
	     state++)
		if (streq(name, names[state]))
			return state;
	return PROXY_UNKNOWN;
}

bool
proxy_takes_users(enum proxy_state state)
{
	return state >= PROXY_IN;
}

/* Returns the state that the watcher has published, or PROXY_UNKNOWN. */
static enum proxy_state
read_verdict(const char *root)
{
	json_auto_t *report = watch_report_read(root);

	return proxy_state_find(member_text(report, "proxy"));
}

enum proxy_state
balancer_find_state(const char *root, const struct cluster *cluster, const char *name)
{
	const struct node *self = cluster_node(cluster, name);
	enum proxy_state verdict;

	if (!cluster_balances(cluster, self))
		return PROXY_UNKNOWN;
	if (drain_is_on(root) ||
	    !listener_is_there(&self->address, cluster->forwards.at[0].listen))
		return PROXY_OUT;
	verdict = read_verdict(root);
	return verdict == PROXY_UNKNOWN ? PROXY_IN : verdict;
}

/* Returns until when the check must fail, in seconds since the Epoch, or 0. */
static json_int_t
find_end(const char *root, bool yields)
{
	json_auto_t *drain = drain_read(root);

	return MAX(
	    member_integer(drain, "until"), yields ? time(NULL) + YIELD_SECONDS : 0);
}

void
balancer_tell_haproxy(const char *root, bool yields)
{
	/* HAProxy 2.4 calls this command experimental. */
	AUTO_FREE char *command = format_string(
	    "experimental-mode on;set var " ASSIGNMENT, find_end(root, yields));
	AUTO(text) output = {0};

	haproxy_query(root, HAPROXY_SOCKET, command, clock_now() + COMMAND_MS, &output);
}

void
balancer_add_configuration(const char *root, struct text *configuration)
{
	text_addf(configuration, "\nglobal\n\tset-var " ASSIGNMENT "\n",
	    find_end(root, read_verdict(root) == PROXY_OUT));
}
