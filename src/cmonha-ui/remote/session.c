#include "remote/session.h"

#include <sys/socket.h>
#include <sysexits.h>

#include "base/member.h"
#include "base/process.h"
#include "base/text.h"
#include "base/waiting.h"
#include "certificate/pem_bundle.h"
#include "remote/agent_command.h"
#include "remote/prompt.h"
#include "remote/ssh_failure.h"
#include "remote/ssh_route.h"

/*
 * The time limit of a login, at which ssh may ask for a passphrase or about a host key.
 */
#define LOGIN_MS   120000
#define TYPING_MS  200 /* the interval between checks for Ctrl-C */
#define CLOSE_MS   3000
#define SAID_LIMIT (16 * 1024)

/* Keeps the end of standard error, which has the reason; a banner comes first. */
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

/* Closes the agent's input, which ends it. Returns the child's exit status, or -1. */
static int
disconnect(struct session *session, int milliseconds)
{
	int status;

	shutdown(session->channel.out, SHUT_WR);
	status = process_finish(session->pid, milliseconds, session->node != NULL);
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

/*
 * Waits for a message as channel_receive() does, and keeps all sessions alive
 * meanwhile. With `is_login`, an interruption ends the wait with errno EINTR.
 */
static json_t *
await(struct session *session, int milliseconds, bool is_login)
{
	clock_ms_t deadline = clock_now() + milliseconds, pulse = 0;

	for (;;) {
		json_t *message;

		if (clock_now() >= pulse) {
			sessions_pulse(session->all);
			pulse = clock_now() + CHANNEL_PULSE_MS;
		}
		message = channel_receive(
		    &session->channel, pulse < deadline ? pulse : deadline);
		if (message || (errno != EAGAIN && errno != ETIMEDOUT))
			return message;
		errno = is_login && *session->all->is_interrupted ? EINTR : ETIMEDOUT;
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
	ssh_failure_quote(&session->said, &quote);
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

static char *
explain_version(const json_t *greeting, const struct node *node)
{
	bool is_older = member_integer(greeting, "protocol") < CHANNEL_PROTOCOL;
	char *fault = format_string(
	    "its cmonha-ui %.20s cannot work with this one, " CMONHA_VERSION
	    "; upgrade %s%s%s",
	    member_string(greeting, "version"), is_older ? "that node" : "this host",
	    node ? ", or add --skip " : "", node ? node->name : "");

	return text_make_printable(fault);
}

/* Returns NULL if the agent is usable, or else the fault, which the caller frees. */
static char *
judge_greeting(
    const json_t *greeting, const struct node *node, const struct ssh_route *route)
{
	if (member_integer(greeting, "protocol") != CHANNEL_PROTOCOL &&
	    !member(greeting, "password_of"))
		return explain_version(greeting, node);
	if (route && !has_address(greeting, node))
		return format_string(
		    "the host that \"ssh %s\" reaches does not have this "
		    "node's address, %s; correct the cluster file or "
		    "~/.ssh/config",
		    route->host, ADDRESS_TEXT(&node->address));
	if (member_is_true(greeting, "may_not_execute"))
		return format_string(
		    "sudo lets cmonha-ui start no program; %s, and take the tag NOEXEC out of its rule",
		    AGENT_EXEMPTION("CMONHA_UI_EXEC", "noexec"));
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
	/* The last line may lack its newline. */
	text_add(&channel->other, &channel->received);
	return ssh_failure_explain(&(struct ssh_failure){.route = route,
	    .status = status,
	    .has_timed_out = error == ETIMEDOUT,
	    .is_under_sudo = route && ssh_route_is_under_sudo(),
	    .errors = &session->said,
	    .output = &channel->other});
}

/*
 * Asks the operator for sudo's password. Returns false if there is no terminal. The
 * password may stay empty even if the result is true.
 */
static bool
ask_operator(struct sessions *sessions, const char *account, const char *name)
{
	clock_ms_t deadline = clock_now() + LOGIN_MS;
	struct prompt prompt;

	if (!prompt_open(&prompt,
		text_make_printable(FORMAT(
		    "[sudo] password for %.64s on %s and the other nodes: ", account,
		    name))))
		return false;
	while (!*sessions->is_interrupted && clock_left(deadline) > 0 &&
	       !prompt_read(&prompt, clock_now() + TYPING_MS, &sessions->password))
		sessions_pulse(sessions);
	prompt_close(&prompt);
	return true;
}

/*
 * Answers sudo's prompt, once in a session. Returns false if there is no password to
 * send.
 */
static bool
send_password(struct session *session, const char *account)
{
	struct sessions *sessions = session->all;
	json_auto_t *answer = NULL;

	if (session->has_used_password ||
	    (!sessions->password.length &&
		!ask_operator(sessions, account, session->name)))
		return false;
	session->has_used_password = true;
	if (!sessions->password.length || *sessions->is_interrupted)
		return false;
	answer = json_pack("{s:o}", "password", channel_encode(&sessions->password));
	return channel_send(&session->channel, answer) == 0;
}

/*
 * Waits for a message of the login. A question of ssh turns the echo off, unless it is
 * about a host key, and the notice of a long wait must not break into a password.
 */
static json_t *
await_login(struct session *session)
{
	json_t *message = await(session, WAITING_MS, true);

	if (message || errno != ETIMEDOUT)
		return message;
	if (!prompt_is_open())
		log_info("still waiting for the login to %s", session->name);
	return await(session, LOGIN_MS, true);
}

/*
 * Waits for the agent's greeting, and answers sudo's prompt before it. A host without
 * the node's address gets no password. Returns NULL, or a fault that the caller frees.
 */
static char *
await_greeting(struct session *session, const struct ssh_route *route)
{
	for (;;) {
		json_auto_t *greeting = await_login(session);
		const json_t *account = member(greeting, "password_of");
		char *fault;

		if (!greeting)
			return explain_silence(session, route, errno);
		fault = judge_greeting(greeting, session->node, route);
		session->is_misled |= route && member(greeting, "addresses") &&
				      !has_address(greeting, session->node);
		if (!fault && !account &&
		    !channel_accept_key(&session->channel, greeting))
			fault = copy_string(
			    "its OpenSSL has made no key, and nothing is sent in clear; "
			    "check its configuration of OpenSSL");
		if (fault)
			disconnect(session, CLOSE_MS);
		if (fault || !account)
			return fault;
		if (send_password(session, member_string(greeting, "password_of")))
			continue;
		if (!session->has_used_password || session->all->password.length)
			return explain_silence(session, route, EPIPE);
		disconnect(session, CLOSE_MS);
		return copy_string("cannot become root, because no password was typed");
	}
}

/*
 * Starts the agent over the route, or on this host if `route` is NULL. Returns NULL, or
 * a fault that the caller frees.
 */
static char *
log_in(struct session *session, const struct ssh_route *route)
{
	struct process_peer peer;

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
	return await_greeting(session, route);
}

struct session *
session_open(struct sessions *sessions, const char *name, const struct node *node)
{
	struct session *session = &sessions->at[sessions->count++];
	struct ssh_routes routes;
	AUTO(text) faults = {0};

	*session = (struct session){.all = sessions, .name = name, .node = node};
	if (!node) {
		session->fault = log_in(session, NULL);
		return session;
	}
	ssh_routes_find(node, &routes);
	FOR_EACH_IN (route, &routes) {
		AUTO_FREE char *fault = log_in(session, route);

		if (!fault)
			return session;
		if (!faults.length)
			text_addf(&faults, "%s", fault);
		else if ((!routes.at[0].is_chosen || session->has_used_password) &&
			 !streq(faults.data, fault))
			text_addf(&faults, "\n%s: by its address: %s", name, fault);
		if (*sessions->is_interrupted || session->has_used_password)
			break;
	}
	session->fault = copy_string(text_string(&faults));
	return session;
}

void
sessions_forget_password(struct sessions *sessions)
{
	pem_free_secret(&sessions->password);
}

json_t *
session_ask(struct session *session, const json_t *request, int milliseconds)
{
	json_t *reply = NULL;
	WAITING("the step \"%s\" on %s", member_string(request, "step"), session->name);

	if (!session->pid)
		return NULL;
	if (channel_send(&session->channel, request) == 0)
		reply = await(session, milliseconds, false);
	if (!reply)
		give_up(session, errno);
	return reply;
}

static void
print_messages(const char *name, const json_t *reply, json_t *told)
{
	AUTO(text) messages = {0};

	channel_decode(member(reply, "messages"), &messages);
	FOR_EACH_WORD (line, text_string(&messages), "\n") {
		if (json_object_get(told, line))
			continue;
		json_object_set_new_nocheck(told, line, json_true());
		fprintf(stderr, "%s: ", name);
		text_print_foreign(stderr, line);
	}
}

int
session_report(const struct session *session, const json_t *reply, json_t *told)
{
	const json_t *member_status = member(reply, "status");
	json_int_t status = json_is_integer(member_status)
				? json_integer_value(member_status)
				: EX_PROTOCOL;

	if (!reply) {
		fprintf(stderr, "%s: %s\n", session->name, session->fault);
		return EX_UNAVAILABLE;
	}
	print_messages(session->name, reply, told);
	return status == 0 || (status >= EX__BASE && status <= EX__MAX) ? (int)status
									: EX_PROTOCOL;
}

int
sessions_check_interruption(const struct sessions *sessions)
{
	if (!*sessions->is_interrupted)
		return 0;
	log_warnx("interrupted");
	return EX_TEMPFAIL;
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
