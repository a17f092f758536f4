#include "base/log.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <syslog.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/macros.h"
#include "base/text.h"

#define REPEAT_MS       60000
#define RECENT_MAX      8
#define SYSLOG_LINE_MAX 8192           /* the default limit of rsyslog */
#define SYSLOG_HEAD     "<%d>%s[%d]: " /* facility and priority, tag, process */

static const char *program_name;
static bool use_syslog, limits_repeats;
static int syslog_socket = -1;

void
log_to_stderr(const char *program)
{
	program_name = program;
	use_syslog = false;
}

static int
open_syslog(void)
{
	if (syslog_socket < 0)
		syslog_socket = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	return syslog_socket;
}

void
log_to_syslog(const char *program)
{
	program_name = program;
	use_syslog = true;
	/* It is opened now, because a lack of descriptors must be logged too. */
	open_syslog();
}

/*
 * syslog(3) waits for as long as the journal hangs, whereas this loses the line. The
 * socket is not connected, so it also reaches a journal that has been restarted.
 */
static int
send_line(const char *line)
{
	static const struct sockaddr_un journal = {AF_UNIX, LOG_SOCKET};

	return sendto(syslog_socket, line, strlen(line), MSG_DONTWAIT,
		   (const struct sockaddr *)&journal, sizeof(journal)) < 0
		   ? -1
		   : 0;
}

static void
send_to_syslog(int priority, const char *message, const char *reason)
{
	char line[SYSLOG_LINE_MAX];

	snprintf(line, sizeof(line), SYSLOG_HEAD "%s%s%s", LOG_DAEMON | priority,
	    program_name, getpid(), message, reason ? ": " : "", reason ? reason : "");
	send_line(line);
}

int
log_send(const char *tag, int priority, const char *message)
{
	AUTO_FREE char *line = format_string(
	    SYSLOG_HEAD "%s", LOG_DAEMON | priority, tag, getpid(), message);

	return open_syslog() < 0 ? -1 : send_line(line);
}

void
log_limit_repeats(void)
{
	limits_repeats = true;
}

/* Each thread has its own list, and so needs no lock. */
static bool
is_repeated(const struct text *message, int error)
{
	static _Thread_local struct {
		uint64_t sum;
		clock_ms_t until;
	} recent[RECENT_MAX];
	static _Thread_local size_t next;
	uint64_t sum = text_sum(message, TEXT_SUM_START + (uint64_t)error);

	FOR_EACH_OF (entry, recent)
		if (entry->sum == sum && clock_left(entry->until) > 0)
			return true;
	recent[next].sum = sum;
	recent[next].until = clock_now() + REPEAT_MS;
	next = (next + 1) % RECENT_MAX;
	return false;
}

/*
 * Not struct text, which reports a lack of memory by log_fatal(). Without memory the
 * format is the message: that of such a report has no arguments.
 */
PRINTF_LIKE(3, 0)
static void
write_message(int priority, const char *reason, const char *format, va_list arguments)
{
	int kept_errno = errno;
	AUTO_FREE char *message = NULL;

	if (vasprintf(&message, format, arguments) < 0)
		message = NULL;
	if (limits_repeats && reason && message &&
	    is_repeated(&(struct text){.data = message, .length = strlen(message)},
		kept_errno)) {
		errno = kept_errno;
		return;
	}
	if (use_syslog)
		send_to_syslog(priority, message ? message : format, reason);
	else
		fprintf(stderr, "%s%s%s%s%s\n", program_name ? program_name : "",
		    program_name ? ": " : "", message ? message : format,
		    reason ? ": " : "", reason ? reason : "");
	errno = kept_errno;
}

int
log_warn(const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	write_message(LOG_ERR, strerror(errno), format, arguments);
	va_end(arguments);
	return -1;
}

int
log_warnx(const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	write_message(LOG_ERR, NULL, format, arguments);
	va_end(arguments);
	return -1;
}

void
log_info(const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	write_message(LOG_NOTICE, NULL, format, arguments);
	va_end(arguments);
}

void
log_fatal(int status, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	write_message(LOG_CRIT, NULL, format, arguments);
	va_end(arguments);
	exit(status);
}
