#include "remote/sudo.h"

#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <sys/socket.h>

#include "base/member.h"
#include "base/process.h"
#include "base/stream.h"
#include "certificate/pem_bundle.h"
#include "remote/agent_command.h"
#include "remote/channel.h"

#define PROMPT_MARK "[cmonha-ui: password of "
/*
 * The time for sudo to start: PAM may wait for a directory server, or for a
 * confirmation on a telephone.
 */
#define START_MS 100000
/*
 * The longest silence of the relay. It outlasts the longest step, during which the
 * agent neither reads nor writes.
 */
#define RELAY_MS   600000
#define END_MS     2000
#define SAID_LIMIT 4096

struct sudo {
	struct process_peer peer;
	struct text said;    /* sudo's standard error since its last prompt */
	struct text printed; /* sudo's standard output before the relay begins */
	char *account;       /* the account that the last prompt has named */
};

enum outcome { AGENT_RUNS, PROMPTS, FAILS };

/*
 * Ends sudo with SIGKILL. After any other signal, PAM would record the open prompt as a
 * failed login.
 */
static void
sudo_free(struct sudo *sudo)
{
	if (sudo->peer.pid) {
		kill(sudo->peer.pid, SIGKILL);
		process_finish(sudo->peer.pid, END_MS, false);
	}
	close_descriptor(&sudo->peer.socket);
	close_descriptor(&sudo->peer.errors);
	text_free(&sudo->said);
	text_free(&sudo->printed);
	free(sudo->account);
}

static bool
remove_prompt(struct sudo *sudo)
{
	const char *mark = strstr(text_string(&sudo->said), PROMPT_MARK);
	const char *name = mark ? mark + strlen(PROMPT_MARK) : "";

	if (!strchr(name, ']'))
		return false;
	free(sudo->account);
	sudo->account =
	    text_make_printable(format_string("%.*s", (int)strcspn(name, "]"), name));
	text_clear(&sudo->said);
	return true;
}

/*
 * Waits until sudo prompts or fails, or the agent runs. PAM's modules may print too, so
 * the agent is recognized by the mark of its greeting.
 */
static enum outcome
await_outcome(struct sudo *sudo)
{
	struct pollfd fds[] = {{.fd = sudo->peer.errors, .events = POLLIN},
	    {.fd = sudo->peer.socket, .events = POLLIN}};
	clock_ms_t deadline = clock_now() + START_MS;

	while (clock_left(deadline) > 0 &&
	       poll(fds, COUNT_OF(fds), clock_left(deadline)) > 0) {
		text_keep_end(&sudo->said, SAID_LIMIT);
		text_keep_end(&sudo->printed, SAID_LIMIT);
		if (fds[0].revents) {
			if (text_read(&sudo->said, fds[0].fd) <= 0)
				fds[0].fd = -1;
		} else if (text_read(&sudo->printed, fds[1].fd) <= 0) {
			break;
		}
		if (remove_prompt(sudo))
			return PROMPTS;
		if (strstr(text_string(&sudo->printed), CHANNEL_MARK "{"))
			return AGENT_RUNS;
	}
	return FAILS;
}

/*
 * Copies what can be read. Returns false at the end of the input, or if the output is
 * closed.
 */
static bool
pass_on(int from, int to)
{
	AUTO_SECRET bytes = {0};
	ssize_t got = text_read(&bytes, from);

	if (got <= 0)
		return got < 0 && errno == EAGAIN;
	return stream_write(to, &bytes, clock_now() + RELAY_MS) == 0;
}

/*
 * Copies data between the command and the agent, and returns the agent's exit status.
 * The agent is never killed: at the end of its input it may have a change to undo.
 */
static int
relay(struct sudo *sudo)
{
	struct pollfd fds[] = {{.fd = STDIN_FILENO, .events = POLLIN},
	    {.fd = sudo->peer.socket, .events = POLLIN}};
	bool goes_on =
	    stream_write(STDOUT_FILENO, &sudo->printed, clock_now() + RELAY_MS) == 0;
	int status;

	while (goes_on && poll(fds, COUNT_OF(fds), RELAY_MS) > 0) {
		if (fds[0].revents && !pass_on(STDIN_FILENO, sudo->peer.socket)) {
			shutdown(sudo->peer.socket, SHUT_WR);
			fds[0].fd = -1;
		}
		if (fds[1].revents)
			goes_on = pass_on(sudo->peer.socket, STDOUT_FILENO);
	}
	close_descriptor(&sudo->peer.socket);
	status = process_finish(sudo->peer.pid, RELAY_MS, false);
	sudo->peer.pid = 0;
	return status < 0 ? EX_SOFTWARE : status;
}

/*
 * Gets the password from the command, and passes it to sudo. Returns false if the
 * command has ended the connection instead of giving a password.
 */
static bool
answer_prompt(const struct sudo *sudo, struct channel *channel, json_t *identity)
{
	json_auto_t *answer = NULL;
	AUTO_SECRET password = {0};

	prctl(PR_SET_DUMPABLE, 0);
	member_set_string(identity, "password_of", sudo->account);
	if (channel_send(channel, identity) < 0)
		return false;
	do
		answer = channel_receive(channel, clock_now() + CHANNEL_SILENCE_MS);
	while (!answer && errno == EAGAIN);
	/* sudo would take what follows a line break for a second attempt. */
	if (!channel_decode(member(answer, "password"), &password) ||
	    strcspn(text_string(&password), "\r\n") != password.length)
		return false;
	text_addf(&password, "\n");
	return stream_write(sudo->peer.socket, &password, clock_now() + END_MS) == 0;
}

static int
fail(int status, const char *words)
{
	fputs(words, stderr);
	return status;
}

int
sudo_run_agent(json_t *identity)
{
	static const char prompt[] = PROMPT_MARK "%p]";
	AUTO(channel) channel = channel_open(STDIN_FILENO, STDOUT_FILENO);
	AUTO(sudo) sudo = {.peer = {0, -1, -1}};
	enum outcome outcome;

	if (process_connect(
		ARGV("sudo", "-S", "-p", prompt, AGENT_PROGRAM, "hook", AGENT_HOOK),
		false, &sudo.peer) < 0) {
		log_warn("sudo cannot be started");
		return SUDO_MISSING;
	}
	outcome = await_outcome(&sudo);
	if (outcome == PROMPTS) {
		if (!answer_prompt(&sudo, &channel, identity))
			return fail(SUDO_UNANSWERED, "sudo: a password is required\n");
		outcome = await_outcome(&sudo);
	}
	if (outcome == AGENT_RUNS)
		return relay(&sudo);
	if (outcome == PROMPTS)
		return fail(SUDO_ASKS_AGAIN,
		    "sudo has refused the password, or wants a second one\n");
	/* ssh_failure.c recognizes sudo's own messages and exit status. */
	return fail(EXIT_FAILURE, text_string(&sudo.said));
}
