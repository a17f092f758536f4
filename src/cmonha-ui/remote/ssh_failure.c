#include "remote/ssh_failure.h"

#include "base/value.h"
#include "remote/agent_command.h"
#include "remote/sudo.h"

#define QUOTED_LINES  3
#define QUOTED_LENGTH 300 /* the most bytes that are quoted of a line */

/* Exit statuses of ssh(1) and of a shell. */
#define SSH_FAILED 255
#define NOT_FOUND  127
#define ANY        (-2)

/* The words of ssh for a host key that it does not know. */
#define UNKNOWN_KEY "Host key verification failed"

#define NO_ROOT     "cannot become root"
#define NO_LOGIN    "ssh cannot log in"
#define UNREACHABLE "cannot be reached"
#define LET_SUDO    "log in as root, or let sudo run \"" AGENT_COMMAND "\""
#define IS_ROOT     ", which is equivalent to root"
#define ALLOW_IT    LET_SUDO IS_ROOT
#define TYPE_IT     "type it at a terminal, " LET_SUDO " without a password" IS_ROOT
#define SET_ADDRESS                                                                    \
	"if its sshd runs at another address or port, set HostName or Port for the "   \
	"node's name in ~/.ssh/config"

/*
 * The known causes, of which the first matching row is used. In `advice`, HOST stands
 * for the host that was passed to ssh.
 */
static const struct cause {
	int status;
	/*
	 * The words that identify the cause. Only the quoted end of standard error is
	 * searched, so a banner does not match.
	 */
	const char *words;
	const char *what, *advice;
	bool is_of_login; /* whether another user's ssh may succeed */
} causes[] = {
    {SSH_FAILED, "has changed and you have requested strict",
	"its host key is not the one that ssh knows", "\"ssh HOST\" shows the details",
	true},
    {SSH_FAILED, "was revoked", "its host key is revoked", NULL, true},
    {SSH_FAILED, UNKNOWN_KEY, "its host key is not known",
	"run \"ssh HOST\" once, and compare the fingerprint", true},
    {SSH_FAILED, "Too many authentication failures", NO_LOGIN,
	"name the right key for HOST in ~/.ssh/config, by IdentityFile and "
	"\"IdentitiesOnly yes\"",
	true},
    {SSH_FAILED, "bad permissions", NO_LOGIN,
	"make that key unreadable for other users", true},
    {SSH_FAILED, "Permission denied (", NO_LOGIN,
	"authorize your key there, or set the user for HOST in ~/.ssh/config", true},
    {SSH_FAILED, "ssh: connect to host", UNREACHABLE, SET_ADDRESS, true},
    {SSH_FAILED, "Could not resolve hostname", UNREACHABLE,
	"correct that name in ~/.ssh/config", true},
    {SSH_FAILED, "", "ssh has failed", NULL, true},
    {ANY, "you must have a tty", NO_ROOT,
	AGENT_EXEMPTION("CMONHA_UI_TTY", "requiretty"), false},
    {SUDO_ASKS_AGAIN, "", NO_ROOT,
	"all nodes that ask for a password must accept the same one", false},
    {SUDO_UNANSWERED, "", NO_ROOT, TYPE_IT, false},
    {ANY, "a password is required", NO_ROOT, TYPE_IT, false},
    {ANY, "authentication is required", NO_ROOT, TYPE_IT, false},
    {ANY, "is not allowed to", NO_ROOT, ALLOW_IT, false},
    {ANY, "is not in the sudoers file", NO_ROOT, ALLOW_IT, false},
    /* sudo-rs says this if no rule allows the command. */
    {ANY, "I'm afraid I can't do that", NO_ROOT, ALLOW_IT, false},
    {SUDO_MISSING, "", NO_ROOT, "log in as root, or install sudo", false},
    {ANY, "Password change required", NO_LOGIN, "change the password by \"ssh HOST\"",
	true},
    {NOT_FOUND, "shared libraries", "cmonha-ui cannot start",
	"install the package again", false},
    {NOT_FOUND, AGENT_PROGRAM, "cmonha-ui is not installed",
	"install the package there", false},
    {ANY, AGENT_PROGRAM ": Command not found", "cmonha-ui is not installed",
	"install the package there", false},
    {1, "sudo: ", NO_ROOT, NULL, false},
    {ANY, "", "cmonha-ui did not answer", NULL, true},
};

void
ssh_failure_quote(const struct text *said, struct text *quote)
{
	size_t left = 0;

	FOR_EACH_WORD (line, text_string(said), "\r\n")
		left += *value_trim(line) != '\0';
	FOR_EACH_WORD (line, text_string(said), "\r\n") {
		char *words = value_trim(line);

		if (*words && left-- <= QUOTED_LINES)
			text_addf(quote, "%s%.*s", quote->length ? " / " : "",
			    QUOTED_LENGTH, text_make_printable(words));
	}
	if (quote->length)
		text_make_printable(quote->data);
}

static const struct cause *
find_cause(int status, const char *quote)
{
	const struct cause *cause = causes;

	while ((cause->status != ANY && cause->status != status) ||
	       !strstr(quote, cause->words))
		cause++;
	return cause;
}

static void
add_advice(
    const struct ssh_failure *failure, const struct cause *cause, struct text *line)
{
	const struct ssh_route *route = failure->route;
	const char *host = cause->advice ? strstr(cause->advice, "HOST") : NULL;

	if (failure->is_under_sudo && cause->is_of_login)
		text_addf(line,
		    "; under sudo this is root's ssh: to use your own, leave sudo out");
	else if (route && route->forgets_keys && streq(cause->words, UNKNOWN_KEY))
		text_addf(line,
		    "; your ssh keeps no host keys, and this command accepts none "
		    "blindly: set UserKnownHostsFile for %s in ~/.ssh/config",
		    route->host);
	else if (host && route)
		text_addf(line, "; %.*s%s%s", (int)(host - cause->advice),
		    cause->advice, route->host, host + strlen("HOST"));
	else if (cause->advice && !host)
		text_addf(line, "; %s", cause->advice);
}

char *
ssh_failure_explain(const struct ssh_failure *failure)
{
	AUTO(text) quote = {0};
	struct text line = {0};
	const struct cause *cause;

	ssh_failure_quote(failure->errors, &quote);
	cause = find_cause(failure->status, text_string(&quote));
	/*
	 * A forced command, or a shell that refuses logins, prints to standard output.
	 */
	if (!cause->advice)
		ssh_failure_quote(failure->output, &quote);
	text_addf(&line, "%s",
	    failure->has_timed_out ? "it did not answer in time" : cause->what);
	if (quote.length)
		text_addf(&line, " (%s)", quote.data);
	else if (failure->status >= 0)
		text_addf(&line, " (it exited with status %d, and said nothing)",
		    failure->status);
	add_advice(failure, cause, &line);
	return line.data;
}
