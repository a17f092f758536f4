/*
 * Asks for a password at the controlling terminal, without echo. Unlike getpass(3), it
 * lets the caller keep its connections alive while the operator types.
 */
#ifndef CMONHA_REMOTE_PROMPT_H
#define CMONHA_REMOTE_PROMPT_H

#include <termios.h>

#include "base/clock.h"
#include "base/text.h"

struct prompt {
	int terminal;
	struct termios before;
};

/*
 * Turns the echo off and prints the question. Returns false if this process has no
 * terminal, or runs in the background.
 */
bool prompt_open(struct prompt *prompt, const char *question);

/*
 * Fills the empty `answer` with the line, without its newline. Returns false if the
 * deadline comes first, after which the call may be repeated.
 */
bool prompt_read(const struct prompt *prompt, clock_ms_t deadline, struct text *answer);

/* Restores the terminal, and discards a line that is only half typed. */
void prompt_close(struct prompt *prompt);

/* Returns whether some program, such as ssh, is reading a password at the terminal. */
bool prompt_is_open(void);

#endif
