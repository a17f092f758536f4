#include "cli/drain_vip.h"

#include <poll.h>
#include <sys/param.h>

#include "base/member.h"
#include "base/waiting.h"
#include "cli/drain_steps.h"
#include "deploy/systemd.h"
#include "hooks/last_answers.h"
#include "host/node_state.h"
#include "host/watch_report.h"
#include "vrrp/handover.h"

/*
 * A write request may still get its reply for this long after a handover has begun. The
 * rest of the address's time on lo is needed to send the errors.
 */
#define REPLY_MS (VRRP_LINGER_SECONDS * 1000 - 500)
/*
 * A write request that has waited this long is answered before the handover. HAProxy
 * sends a TCP keep-alive after 15 idle seconds. If that left from the address on lo,
 * the next holder would reset the client, which may then repeat its job.
 */
#define LONG_WAIT_SECONDS 10

/*
 * Wakes the watcher, and waits until keepalived has left the VRRP state `state`.
 * Returns whether it has.
 */
static bool
leave_state(const char *state)
{
	clock_ms_t deadline = clock_now() + DRAIN_FOLLOW_MS;
	bool has_left = false;
	WAITING("keepalived to leave the state %s", state);

	if (!systemd_is_active(SERVICE_WATCH) ||
	    systemd_reload(SERVICE_WATCH, false) < 0)
		return false;
	while (!has_left && clock_left(deadline) > 0) {
		json_auto_t *report = watch_report_read("");

		has_left = !member_is(report, "vrrp.state", state);
		/* After this pause, /status shows the state too. */
		poll(NULL, 0, NODE_STATE_LIFE_MS);
	}
	return has_left;
}

/* Returns the name of another node once it has the virtual IP; NULL at the deadline. */
static const char *
wait_for_holder(const struct context *context, clock_ms_t deadline)
{
	struct answer answers[NODES_MAX];
	const char *name = NULL;
	WAITING("another node to take the virtual IP");

	for (int left = clock_left(deadline); !name && left > 0;
	     left = clock_left(deadline)) {
		poll(NULL, 0, NODE_STATE_LIFE_MS);
		query_nodes(&context->cluster, MIN(left, DRAIN_QUERY_MS), -1, answers);
		name = drain_find_holder(context, answers);
		query_free(answers);
	}
	return name;
}

/*
 * Waits until `replies_end` for the replies to the write requests at the virtual IPs,
 * and answers the rest with an error.
 */
static void
answer_stranded_writes(clock_ms_t replies_end)
{
	const struct write_choice stranded = {.scope = WRITES_MARKED};
	WAITING("replies to the write requests that are in progress");

	while (clock_left(replies_end) > 0 &&
	       waiting_writes_exist("", &stranded, replies_end))
		poll(NULL, 0, MIN(clock_left(replies_end), DRAIN_POLL_MS));
	last_answers_to_writes("", &stranded);
}

/*
 * Ends the write requests that the virtual IPs have left behind. Returns the node that
 * takes those addresses within `wait_ms`, or NULL.
 */
static const char *
complete_handover(const struct context *context, const struct vrrp_instance *instance,
    clock_ms_t replies_end, int wait_ms)
{
	clock_ms_t deadline = clock_now() + wait_ms;
	const char *holder = wait_for_holder(context, replies_end);

	if (!handover_is_holder(instance)) {
		answer_stranded_writes(replies_end);
		/*
		 * Without a successor, further requests would arrive at the address on
		 * lo, and would get no answer.
		 */
		if (!holder)
			handover_finish(instance);
	}
	return holder ? holder : wait_for_holder(context, deadline);
}

void
drain_vip_prepare(struct drain_vip *move)
{
	vrrp_read_instance("", &move->instance);
	move->was_holder = handover_is_holder(&move->instance);
	if (move->was_holder)
		last_answers_to_writes(
		    "", &(struct write_choice){.scope = WRITES_MARKED,
			    .waited_seconds = LONG_WAIT_SECONDS});
	move->replies_end = clock_now() + REPLY_MS;
	handover_begin(&move->instance, VRRP_LINGER_SECONDS);
}

bool
drain_vip_leave(const struct context *context, struct drain_vip *move, bool force)
{
	leave_state(move->was_holder ? "master" : "backup");
	if (!move->was_holder)
		return true;
	move->holder = complete_handover(context, &move->instance, move->replies_end,
	    force ? DRAIN_QUERY_MS : DRAIN_FOLLOW_MS);
	return !handover_is_holder(&move->instance) && (move->holder || force);
}

bool
drain_vip_rejoin(void)
{
	return leave_state("fault") && systemd_is_active(SERVICE_KEEPALIVED);
}
