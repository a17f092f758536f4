/*
 * Messages: to standard error for cmonha-ui, to syslog for cmonhachk. On standard error
 * they may have any length. For syslog they are cut at 8 KiB, and lost if the journal
 * has no room. Only log_fatal() exits; the other messages leave errno unchanged.
 */
#ifndef CMONHA_BASE_LOG_H
#define CMONHA_BASE_LOG_H

#include <stdbool.h>

#define PRINTF_LIKE(text, first) __attribute__((format(printf, text, first)))

/*
 * Where messages go, and the program's name before each. The default is standard error
 * without a name. `program` is not copied: pass a literal.
 */
void log_to_stderr(const char *program);
void log_to_syslog(const char *program);

/*
 * After this, log_warn() prints the same error at most once a minute. It is for a
 * daemon that keeps retrying, as on a full disk.
 */
void log_limit_repeats(void);

/*
 * As in err(3): log_warn() reports an error with strerror(errno) after it, log_warnx()
 * without. log_info() reports what is no error. syslog: LOG_ERR, LOG_ERR, LOG_NOTICE.
 * The first two return -1, for a caller that fails with the message.
 */
int log_warn(const char *format, ...) PRINTF_LIKE(1, 2);
int log_warnx(const char *format, ...) PRINTF_LIKE(1, 2);
void log_info(const char *format, ...) PRINTF_LIKE(1, 2);

/*
 * Sends a whole line to syslog under that tag, wherever the messages go. It does not
 * wait. Returns 0, or -1 with errno if LOG_SOCKET is missing or has no room.
 */
#define LOG_SOCKET "/dev/log"
int log_send(const char *tag, int priority, const char *message);

/* Reports an error (LOG_CRIT) and exits with `status`, one of sysexits(3). */
_Noreturn void log_fatal(int status, const char *format, ...) PRINTF_LIKE(2, 3);

#endif
