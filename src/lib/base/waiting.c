#include "base/waiting.h"

#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <sys/eventfd.h>

#include "base/text.h"

struct waiting {
	struct text subject;
	int ended; /* an eventfd; -1: there is no thread */
	pthread_t thread;
};

static bool is_enabled;

void
waiting_enable(void)
{
	is_enabled = true;
}

static void *
announce(void *context)
{
	const struct waiting *waiting = context;
	struct pollfd ended = {.fd = waiting->ended, .events = POLLIN};

	if (poll(&ended, 1, WAITING_MS) == 0)
		log_info("still waiting for %s", text_string(&waiting->subject));
	return NULL;
}

/* Signals must go on interrupting the caller, or stay pending while it blocks them. */
static bool
start_thread(struct waiting *waiting)
{
	sigset_t all, before;
	int error;

	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &before);
	error = pthread_create(&waiting->thread, NULL, announce, waiting);
	pthread_sigmask(SIG_SETMASK, &before, NULL);
	return error == 0;
}

struct waiting *
waiting_begin(const char *format, ...)
{
	struct waiting *waiting;
	va_list arguments;

	if (!is_enabled)
		return NULL;
	waiting = allocate(sizeof(*waiting));
	waiting->ended = eventfd(0, EFD_CLOEXEC);
	va_start(arguments, format);
	text_vaddf(&waiting->subject, format, arguments);
	va_end(arguments);
	if (waiting->ended >= 0 && !start_thread(waiting))
		close_descriptor(&waiting->ended);
	return waiting;
}

void
waiting_end(struct waiting **waiting)
{
	struct waiting *ending = *waiting;
	int kept_errno = errno;

	if (!ending)
		return;
	if (ending->ended >= 0) {
		eventfd_write(ending->ended, 1);
		pthread_join(ending->thread, NULL);
	}
	close_descriptor(&ending->ended);
	text_free(&ending->subject);
	free(ending);
	*waiting = NULL;
	errno = kept_errno;
}
