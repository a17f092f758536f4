#include "cli/drain_steps.h"

#include <poll.h>
#include <stdlib.h>
#include <sys/param.h>
#include <sysexits.h>

#include "base/clock.h"
#include "haproxy/requests.h"
#include "host/drain_intent.h"
#include "overview/cluster_state.h"
#include "plan/applied.h"

/* A wait that is shorter than this is not announced. */
#define SILENT_MS 1000

void
drain_exit_if_ended(int intent)
{
	if (!drain_intent_was_ended(intent))
		return;
	log_warnx(
	    "not drained: \"cmonha-ui undrain\" or \"cmonha-ui remove\" has ended this drain");
	exit(EX_UNAVAILABLE);
}

void
drain_pause(int intent, int milliseconds)
{
	clock_ms_t deadline = clock_now() + milliseconds;

	do {
		poll(NULL, 0, MIN(clock_left(deadline), DRAIN_POLL_MS));
		drain_exit_if_ended(intent);
	} while (clock_left(deadline) > 0);
}

void
drain_await_requests(int intent)
{
	clock_ms_t deadline = clock_now() + (clock_ms_t)DRAIN_FINISH_SECONDS * 1000;
	clock_ms_t silent_until = clock_now() + SILENT_MS;
	time_t begun = time(NULL);
	bool has_told = false;

	while (clock_left(deadline) > 0) {
		bool is_busy = requests_are_under_way(begun);

		if (!is_busy && !applied_is_changing(""))
			return;
		if (!has_told && clock_left(silent_until) == 0) {
			log_info("waiting up to %d s for %s", DRAIN_FINISH_SECONDS,
			    is_busy ? "requests that are in progress"
				    : "another command");
			has_told = true;
		}
		drain_pause(intent, DRAIN_POLL_MS);
	}
	if (requests_are_under_way(begun))
		log_warnx("requests are still in progress, and will be interrupted");
}

const char *
drain_find_holder(const struct context *context, const struct answer *answers)
{
	const struct cluster_state state =
	    cluster_state_find(&context->cluster, answers);
	node_mask others =
	    state.holders[0] & ~cluster_state_mask(&state, context->self);

	return others ? context->cluster.nodes[__builtin_ctzll(others)].name : NULL;
}
