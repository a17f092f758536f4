/*
 * Lets an agent that ssh has started as an ordinary user become root. sudo is started
 * only once, because some versions count even a trial with -n as a failed login.
 *
 * The unprivileged process stays between the command and sudo, so that sudo reads the
 * password once, after its prompt, and nothing else: any other line, and even the end
 * of its input, would count as a failed login.
 */
#ifndef CMONHA_REMOTE_SUDO_H
#define CMONHA_REMOTE_SUDO_H

#include <jansson.h>
#include <sysexits.h>

/*
 * These exit statuses tell ssh_failure.c why the agent has not become root. No command
 * passes them on, so they are not among those of the manual.
 */
#define SUDO_MISSING    EX_NOPERM
#define SUDO_ASKS_AGAIN 65
#define SUDO_UNANSWERED 66

/*
 * Runs the agent by sudo, and returns its exit status. At sudo's prompt it sends
 * `identity` with the member `password_of`, an account, and waits for {password}.
 */
int sudo_run_agent(json_t *identity);

#endif
