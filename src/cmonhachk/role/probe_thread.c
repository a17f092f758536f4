#include "role/probe_thread.h"

#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <sysexits.h>

#include "base/text.h"
#include "clustercontrol/timing.h"

/* Room for 2048 nested values, which jansson parses by recursion in 192 KB. */
#define STACK_BYTES (2 * 1024 * 1024)

struct probe_thread {
	const struct config *config;
	struct probe *probe;
	int ready;
	pthread_t thread;
	pthread_mutex_t mutex; /* of what follows */
	bool requested;        /* a round is to begin, or runs */
	bool repeats;          /* and one begins when a verdict expires */
	bool unread;           /* its verdict was not read yet */
	struct verdict verdict;
};

/* How long one round may take: the rest of the deadline is for request and response. */
static int
round_ms(const struct config *config)
{
	int deadline = config->cluster.deadline;

	return deadline > 2 * RESPONSE_MS ? deadline - RESPONSE_MS : deadline / 2;
}

/* When the next round is due; INT64_MAX: not before it is requested. */
static clock_ms_t
next_round(const struct probe_thread *thread)
{
	if (thread->requested)
		return 0;
	return thread->repeats || thread->verdict.is_unsettled ? thread->verdict.expires
							       : INT64_MAX;
}

/* Whether the caller must know of it, and not only when it asks. */
static bool
keep(struct probe_thread *thread, const struct verdict *verdict)
{
	bool is_news = thread->requested || thread->verdict.role != verdict->role ||
		       thread->verdict.reason != verdict->reason ||
		       thread->verdict.speaks != verdict->speaks;

	thread->verdict = *verdict;
	thread->requested = false;
	thread->unread = true;
	return is_news;
}

static void *
run(void *context)
{
	struct probe_thread *thread = context;
	struct verdict verdict;

	for (;;) {
		clock_ms_t next;
		bool is_news;

		pthread_mutex_lock(&thread->mutex);
		next = next_round(thread);
		pthread_mutex_unlock(&thread->mutex);
		if (clock_now() < next) {
			if (!probe_idle(thread->probe, next))
				return NULL;
			continue;
		}
		if (!probe_round(thread->probe, clock_now() + round_ms(thread->config),
			&verdict))
			return NULL;
		pthread_mutex_lock(&thread->mutex);
		is_news = keep(thread, &verdict);
		pthread_mutex_unlock(&thread->mutex);
		if (is_news)
			eventfd_write(thread->ready, 1);
	}
}

struct probe_thread *
probe_thread_start(const struct config *config, int ready)
{
	struct probe_thread *probe_thread = allocate(sizeof(*probe_thread));
	pthread_attr_t attributes;

	probe_thread->config = config;
	probe_thread->probe = probe_create(config);
	probe_thread->ready = ready;
	/* The thread inherits the signal mask: what the caller waits for is blocked. */
	if (pthread_mutex_init(&probe_thread->mutex, NULL) != 0 ||
	    pthread_attr_init(&attributes) != 0 ||
	    pthread_attr_setstacksize(&attributes, STACK_BYTES) != 0 ||
	    pthread_create(&probe_thread->thread, &attributes, run, probe_thread) != 0)
		log_fatal(EX_OSERR, "cannot start a thread");
	pthread_attr_destroy(&attributes);
	return probe_thread;
}

void
probe_thread_stop(struct probe_thread *probe_thread)
{
	probe_stop(probe_thread->probe);
	pthread_join(probe_thread->thread, NULL);
	pthread_mutex_destroy(&probe_thread->mutex);
	probe_free(probe_thread->probe);
	free(probe_thread);
}

void
probe_thread_request(struct probe_thread *probe_thread)
{
	bool begins, unread;

	pthread_mutex_lock(&probe_thread->mutex);
	/* An unread verdict is newer than what the caller knows. */
	unread = probe_thread->unread;
	begins = !probe_thread->requested && !unread;
	if (begins)
		probe_thread->requested = true;
	pthread_mutex_unlock(&probe_thread->mutex);
	if (begins)
		probe_wake(probe_thread->probe);
	else if (unread)
		eventfd_write(probe_thread->ready, 1);
}

void
probe_thread_repeat(struct probe_thread *probe_thread, bool repeat)
{
	/* No other thread writes it, so it can be read without the mutex. */
	if (probe_thread->repeats == repeat)
		return;
	pthread_mutex_lock(&probe_thread->mutex);
	probe_thread->repeats = repeat;
	pthread_mutex_unlock(&probe_thread->mutex);
	probe_wake(probe_thread->probe);
}

void
probe_thread_note_doubt(struct probe_thread *probe_thread)
{
	probe_note_doubt(probe_thread->probe);
}

bool
probe_thread_read(struct probe_thread *probe_thread, struct verdict *verdict)
{
	bool unread;

	pthread_mutex_lock(&probe_thread->mutex);
	unread = probe_thread->unread;
	if (unread)
		*verdict = probe_thread->verdict;
	probe_thread->unread = false;
	pthread_mutex_unlock(&probe_thread->mutex);
	return unread;
}
