#include "server/s9s_poller_thread.h"

#include <pthread.h>
#include <stdatomic.h>
#include <sysexits.h>

#include "base/log.h"
#include "http/transfer.h"
#include "s9s/s9s_poller.h"

static atomic_bool needs_list, lacks_list, is_believed;
static atomic_size_t endpoint;
static atomic_int reply_ms;

static void *
run(void *config)
{
	struct s9s_poller poller;

	s9s_poller_init(&poller, config);
	for (;;)
		s9s_poller_turn(&poller, (struct list_demand){.needs_list = needs_list,
					     .lacks_list = lacks_list,
					     .endpoint = endpoint,
					     .reply_ms = reply_ms,
					     .is_believed = is_believed});
	return NULL;
}

void
s9s_poller_thread_tell(const struct config *config, const struct verdict *verdict)
{
	/* The thread outlives the caller's configuration, and the probe's libcurl. */
	static struct config *copy;
	pthread_t thread;

	endpoint = verdict->endpoint;
	reply_ms = verdict->reply_ms;
	needs_list = verdict->needs_list;
	lacks_list = verdict->lacks_list;
	is_believed = verdict->claim == ROLE_LEADER && verdict->speaks;
	if (copy || !verdict->needs_list)
		return;
	copy = allocate(sizeof(*copy));
	*copy = *config;
	transfer_init();
	if (pthread_create(&thread, NULL, run, copy) != 0)
		log_fatal(EX_OSERR, "cannot start a thread");
	pthread_detach(thread);
}
