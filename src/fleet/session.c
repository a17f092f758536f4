#include "fleet/session.h"

#include <sys/socket.h>

#include "base/member.h"
#include "base/process.h"
#include "fleet/agent.h"
#include "fleet/refusal.h"
#include "fleet/ssh_route.h"

/* A person may be asked for a passphrase, or about a host key. */
#define LOGIN_MS   120000
#define CLOSE_MS   3000
#define SAID_LIMIT (16 * 1024)

/* The end of it has the reason; a banner comes first. */
static void
read_errors(struct session *session)
{
	for (size_t count = 0; count < SAID_LIMIT;) {
		ssize_t got;

		text_keep_end(&session->said, SAID_LIMIT);
		got = text_read(&session->said, session->errors);
		if (got <= 0)
			return;
		count += (size_t)got;
	}
}

/* The agent ends at the end of its input. Returns the child's exit status, or -1. */
static int
disconnect(struct session *session, int milliseconds)
{
	int status;

	shutdown(session->channel.out, SHUT_WR);
	status = process_finish(session->pid, milliseconds, session->is_remote);
	read_errors(session);
	close(session->channel.in);
	close(session->errors);
	session->pid = 0;
	return status;
}

void
sessions_pulse(struct sessions *sessions)
{
	FOR_EACH_IN (session, sessions) {
		if (!session->pid)
			continue;
		channel_pulse(&session->channel);
		read_errors(session);
	}
}

/* As channel_receive(), or with errno EINTR. */
static json_t *
await(
    struct sessions *sessions, struct session *session, int milliseconds, bool is_login)
{
	clock_ms_t deadline = clock_now() + milliseconds, pulse = 0;

	for (;;) {
		json_t *message;

		if (clock_now() >= pulse) {
			sessions_pulse(sessions);
			pulse = clock_now() + CHANNEL_PULSE_MS;
		}
		message = channel_receive(
		    &session->channel, pulse < deadline ? pulse : deadline);
		if (message || (errno != EAGAIN && errno != ETIMEDOUT))
			return message;
		errno = is_login && *sessions->is_interrupted ? EINTR : ETIMEDOUT;
		if (errno == EINTR || clock_left(deadline) == 0)
			return NULL;
	}
}

static void
give_up(struct session *session, int error)
{
	bool has_ended = error == EPIPE || error == ECONNRESET;
	AUTO(text) quote = {0};

	disconnect(session, has_ended ? CLOSE_MS : 0);
	refusal_quote(&session->said, &quote);
	if (has_ended && quote.length)
		session->fault =
		    format_string("the connection was lost (%s)", quote.data);
	else if (has_ended)
		session->fault = copy_string("the connection was lost");
	else if (error == ETIMEDOUT)
		session->fault = copy_string("it did not answer in time");
	else
		session->fault =
		    format_string("its answer cannot be read (%s)", strerror(error));
}

static bool
has_address(const json_t *greeting, const struct node *node)
{
	FOR_EACH_ITEM (address, member(greeting, "addresses"))
		if (json_is_string(address) &&
		    streq(json_string_value(address), ADDRESS_TEXT(&node->address)))
			return true;
	return false;
}

/* NULL if the agent can be worked with; or the fault, which the caller frees. */
static char *
judge_greeting(
    const json_t *greeting, const struct node *node, const struct ssh_route *route)
{
	if (member_integer(greeting, "protocol") != CHANNEL_PROTOCOL)
		return text_make_printable(format_string(
		    "its cmonha-ui %.20s cannot work with this one, " CMONHA_VERSION
		    "; install the same version on all nodes",
		    member_string(greeting, "version")));
	if (route && !has_address(greeting, node))
		return format_string(
		    "the host that \"ssh %s\" reaches does not have this "
		    "node's address, %s; correct the cluster file or "
		    "~/.ssh/config",
		    route->host, ADDRESS_TEXT(&node->address));
	if (member_is_true(greeting, "may_not_execute"))
		return copy_string(
		    "sudo lets cmonha-ui start no program there; add "
		    "\"Defaults!" AGENT_PROGRAM " !noexec\" to sudoers, and "
		    "take the tag NOEXEC out of its rule");
	return NULL;
}

static char *
explain_silence(struct session *session, const struct ssh_route *route, int error)
{
	bool has_ended = error == EPIPE || error == ECONNRESET;
	struct channel *channel = &session->channel;
	int status = disconnect(session, has_ended ? CLOSE_MS : 0);

	if (error == EINTR)
		return copy_string("the login was interrupted");
	/* The last line may lack its end. */
	text_add(&channel->other, &channel->received);
	return refusal_explain(&(struct refusal){.route = route,
	    .status = status,
	    .has_timed_out = error == ETIMEDOUT,
	    .is_under_sudo = route && getuid() == 0 && getenv("SUDO_USER") &&
			     !streq(getenv("SUDO_USER"), "root"),
	    .errors = &session->said,
	    .output = &channel->other});
}

/* By that route, or without one on this host. Returns as judge_greeting(). */
static char *
log_in(struct sessions *sessions, struct session *session, const struct node *node,
    const struct ssh_route *route)
{
	json_auto_t *greeting = NULL;
	struct process_peer peer;
	char *fault;

	if ((route ? ssh_route_connect(route, &peer)
		   : process_connect(
			 ARGV(AGENT_PROGRAM, "hook", AGENT_HOOK), false, &peer)) < 0)
		return route && errno == ENOENT
			   ? copy_string("ssh is not installed on this host; install "
					 "the client of OpenSSH")
			   : format_string("%s cannot be started: %s",
				 route ? "ssh" : AGENT_PROGRAM,
				 errno < 0 ? PROCESS_FORBIDDEN : strerror(errno));
	channel_free(&session->channel);
	text_clear(&session->said);
	session->pid = peer.pid;
	session->errors = peer.errors;
	session->channel = channel_open(peer.socket, peer.socket);
	greeting = await(sessions, session, LOGIN_MS, true);
	if (!greeting)
		return explain_silence(session, route, errno);
	fault = judge_greeting(greeting, node, route);
	session->is_misled |=
	    route && member(greeting, "addresses") && !has_address(greeting, node);
	if (fault)
		disconnect(session, CLOSE_MS);
	return fault;
}

struct session *
session_open(struct sessions *sessions, const char *name, const struct node *node)
{
	struct session *session = &sessions->at[sessions->count++];
	struct ssh_routes routes;
	AUTO(text) faults = {0};

	*session = (struct session){.name = name, .is_remote = node != NULL};
	if (!node) {
		session->fault = log_in(sessions, session, NULL, NULL);
		return session;
	}
	ssh_routes_find(node, &routes);
	FOR_EACH_IN (route, &routes) {
		AUTO_FREE char *fault = log_in(sessions, session, node, route);

		if (!fault)
			return session;
		if (!faults.length)
			text_addf(&faults, "%s", fault);
		else if (!routes.at[0].is_chosen && !streq(faults.data, fault))
			text_addf(&faults, "\n%s: by its address: %s", name, fault);
		if (*sessions->is_interrupted)
			break;
	}
	session->fault = copy_string(text_string(&faults));
	return session;
}

json_t *
session_ask(struct sessions *sessions, struct session *session, const json_t *request,
    int milliseconds)
{
	json_t *reply = NULL;

	if (!session->pid)
		return NULL;
	if (channel_send(&session->channel, request) == 0)
		reply = await(sessions, session, milliseconds, false);
	if (!reply)
		give_up(session, errno);
	return reply;
}

void
sessions_free(struct sessions *sessions)
{
	FOR_EACH_IN (session, sessions) {
		if (session->pid)
			disconnect(session, CLOSE_MS);
		channel_free(&session->channel);
		text_free(&session->said);
		free(session->fault);
	}
	sessions->count = 0;
}
