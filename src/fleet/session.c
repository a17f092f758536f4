#include "fleet/session.h"

#include <sys/socket.h>
#include <sysexits.h>

#include "base/member.h"
#include "base/process.h"
#include "fleet/agent.h"

#define LOOKUP_MS 3000
/* A person may be asked for a passphrase, or about a host key. */
#define LOGIN_MS   120000
#define CLOSE_MS   3000
#define SAID_LIMIT (16 * 1024)

/* Exit statuses of ssh(1) and of the remote shell. */
#define SSH_FAILED        255
#define COMMAND_NOT_FOUND 127

static char *
find_ssh_setting(const char *host, const char *name)
{
	AUTO(process_result) result = process_run(ARGV("ssh", "-G", "--", host),
	    (struct process_options){.milliseconds = LOOKUP_MS});

	FOR_EACH_LINE (line, text_string(&result.output))
		if (starts_with(line, name) && line[strlen(name)] == ' ')
			return copy_string(line + strlen(name) + 1);
	return copy_string("");
}

/*
 * The operator's configuration and known hosts are more likely to have the name, but
 * only the address is sure to be the node. getent(1), unlike getaddrinfo(3), can be
 * given a time limit.
 */
static char *
choose_host(const struct node *node)
{
	const char *address = ADDRESS_TEXT(&node->address);
	AUTO_FREE char *host = find_ssh_setting(node->name, "hostname");
	AUTO_FREE char *found = NULL;

	if (streq(host, address))
		return copy_string(node->name);
	found = process_read(ARGV("getent", "ahosts", "--", host), LOOKUP_MS);
	FOR_EACH_WORD (word, found, " \t\n")
		if (streq(word, address))
			return copy_string(node->name);
	return copy_string(address);
}

static int
start_ssh(struct session *session, struct process_peer *peer)
{
	AUTO_FREE char *strict =
	    find_ssh_setting(session->host, "stricthostkeychecking");

	return process_connect(
	    ARGV("ssh", "-T", "-a", "-x", "-o",
		streq(strict, "true") ? "StrictHostKeyChecking=yes"
				      : "StrictHostKeyChecking=ask",
		"-o", "ClearAllForwardings=yes", "-o", "RemoteCommand=none", "-o",
		"ConnectTimeout=10", "-o", "ServerAliveInterval=5", "-o",
		"ServerAliveCountMax=3", "--", session->host, AGENT_PROGRAM, "hook",
		AGENT_HOOK),
	    true, peer);
}

/* The end of it has the reason; a banner comes first. */
static void
read_errors(struct session *session)
{
	for (size_t count = 0; count < SAID_LIMIT;) {
		ssize_t got;

		if (session->said.length > SAID_LIMIT)
			text_clear(&session->said);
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
	status = process_finish(session->pid, milliseconds, session->host != NULL);
	read_errors(session);
	close(session->channel.in);
	close(session->errors);
	session->pid = 0;
	return status;
}

static char *
copy_last_line(const struct text *text)
{
	char *last = NULL;

	FOR_EACH_WORD (line, text_string(text), "\r\n") {
		free(last);
		last = text_make_printable(copy_string(line));
	}
	return last ? last : copy_string("the connection was closed");
}

static char *
explain_login(const struct session *session, int status)
{
	const char *said = text_string(&session->said), *host = session->host;
	AUTO_FREE char *last = copy_last_line(&session->said);

	if (status == SSH_FAILED && strstr(said, "HOST IDENTIFICATION HAS CHANGED"))
		return format_string("its host key is not the one that ssh knows; "
				     "\"ssh %s\" shows the details",
		    host);
	if (status == SSH_FAILED && strstr(said, "Host key verification failed"))
		return format_string("its host key is not known; run \"ssh %s\" once, "
				     "and compare the fingerprint",
		    host);
	if (status == SSH_FAILED && strstr(said, "Permission denied"))
		return format_string(
		    "ssh cannot log in (%s); authorize your key there, "
		    "or set the user for %s in ~/.ssh/config",
		    last, host);
	if (status == SSH_FAILED)
		return format_string("cannot be reached (%s)", last);
	if (status == COMMAND_NOT_FOUND)
		return copy_string(
		    "cmonha-ui is not installed; install the package there");
	if (status == EX_USAGE)
		return copy_string("its cmonha-ui is too old for \"apply --cluster\"; "
				   "upgrade the package there");
	if (strstr(said, "sudo"))
		return format_string("cannot become root (%s); log in as root, or let "
				     "sudo run \"" AGENT_PROGRAM " hook " AGENT_HOOK
				     "\" without a password",
		    last);
	return format_string("cmonha-ui did not answer (%s)", last);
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
give_up(struct session *session, int error, bool is_login)
{
	bool has_ended = error == EPIPE || error == ECONNRESET;
	int status = disconnect(session, has_ended ? CLOSE_MS : 0);
	AUTO_FREE char *last = copy_last_line(&session->said);

	if (has_ended && is_login)
		session->fault = explain_login(session, status);
	else if (has_ended && session->said.length)
		session->fault = format_string("the connection was lost (%s)", last);
	else if (has_ended)
		session->fault = copy_string("the connection was lost");
	else if (error == ETIMEDOUT)
		session->fault = copy_string("it did not answer in time");
	else if (error == EINTR)
		session->fault = copy_string("the login was interrupted");
	else
		session->fault =
		    format_string("its answer cannot be read (%s)", strerror(error));
}

static void
await_greeting(struct sessions *sessions, struct session *session)
{
	json_auto_t *greeting = await(sessions, session, LOGIN_MS, true);

	if (!greeting) {
		give_up(session, errno, true);
	} else if (member_integer(greeting, "protocol") != CHANNEL_PROTOCOL) {
		disconnect(session, CLOSE_MS);
		session->fault = text_make_printable(format_string(
		    "its cmonha-ui %.20s cannot work with this one, " CMONHA_VERSION
		    "; install the same version on all nodes",
		    member_string(greeting, "version")));
	}
}

struct session *
session_open(struct sessions *sessions, const char *name, const struct node *node)
{
	struct session *session = &sessions->at[sessions->count++];
	struct process_peer peer;
	int result;

	*session =
	    (struct session){.name = name, .host = node ? choose_host(node) : NULL};
	result = node ? start_ssh(session, &peer)
		      : process_connect(
			    ARGV(AGENT_PROGRAM, "hook", AGENT_HOOK), false, &peer);
	if (result < 0 && node && errno == ENOENT) {
		session->fault =
		    copy_string("ssh is not installed on this host; install "
				"the client of OpenSSH");
	} else if (result < 0) {
		session->fault = format_string("%s cannot be started: %s",
		    node ? "ssh" : AGENT_PROGRAM, strerror(errno));
	} else {
		session->pid = peer.pid;
		session->errors = peer.errors;
		session->channel = channel_open(peer.socket, peer.socket);
		await_greeting(sessions, session);
	}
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
		give_up(session, errno, false);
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
		free(session->host);
		free(session->fault);
	}
	sessions->count = 0;
}
