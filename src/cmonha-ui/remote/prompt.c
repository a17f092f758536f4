#include "remote/prompt.h"

#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <sys/prctl.h>

#include "base/stream.h"

static bool
turn_echo_off(struct prompt *prompt)
{
	struct termios quiet;

	if (tcgetpgrp(prompt->terminal) != getpgrp() ||
	    tcgetattr(prompt->terminal, &prompt->before) < 0)
		return false;
	quiet = prompt->before;
	quiet.c_lflag = (quiet.c_lflag | ICANON) & ~(tcflag_t)(ECHO | ECHONL);
	quiet.c_iflag |= ICRNL;
	/* The suspend and quit keys would leave without restoring the terminal. */
	quiet.c_cc[VSUSP] = quiet.c_cc[VQUIT] = _POSIX_VDISABLE;
	/* What was typed ahead, such as the next pasted command, is no password. */
	return tcsetattr(prompt->terminal, TCSAFLUSH, &quiet) == 0;
}

bool
prompt_open(struct prompt *prompt, const char *question)
{
	prompt->terminal = open("/dev/tty", O_RDWR | O_NONBLOCK | O_CLOEXEC);
	if (prompt->terminal < 0 || !turn_echo_off(prompt)) {
		close_descriptor(&prompt->terminal);
		return false;
	}
	/* A core file would hold the password. */
	prctl(PR_SET_DUMPABLE, 0);
	dprintf(prompt->terminal, "%s", question);
	return true;
}

bool
prompt_read(const struct prompt *prompt, clock_ms_t deadline, struct text *answer)
{
	if (stream_wait(prompt->terminal, POLLIN, deadline) < 0 ||
	    (text_read(answer, prompt->terminal) < 0 && errno == EAGAIN))
		return false;
	if (ends_with(text_string(answer), "\n"))
		answer->data[--answer->length] = '\0';
	return true;
}

void
prompt_close(struct prompt *prompt)
{
	tcsetattr(prompt->terminal, TCSAFLUSH, &prompt->before);
	dprintf(prompt->terminal, "\n");
	close_descriptor(&prompt->terminal);
}

bool
prompt_is_open(void)
{
	AUTO_CLOSE int terminal = open("/dev/tty", O_RDONLY | O_NONBLOCK | O_CLOEXEC);
	struct termios settings;

	return terminal >= 0 && tcgetattr(terminal, &settings) == 0 &&
	       !(settings.c_lflag & ECHO);
}
