#include "daemon/haproxy_watchdog.h"

#include <stdio.h>
#include <sys/param.h>

#include "base/process.h"
#include "base/text.h"
#include "cluster/finding.h"
#include "host/restart_request.h"
#include "plan/applied.h"

#define LONGEST_PAUSE_MS (32 * HAPROXY_FIRST_PAUSE_MS)
#define MEMORY_MS        3600000
/* If more time has passed since the last call, the whole machine was frozen. */
#define LONGEST_TICK_MS 4000

static void
follow_process(struct haproxy_watchdog *watchdog)
{
	pid_t master =
	    process_read_pid(watchdog->root, service_row(watchdog->service)->pid_file);

	if (master <= 0 || master == watchdog->master)
		return;
	if (watchdog->is_requested)
		watchdog->restarted = time(NULL);
	watchdog->master = master;
	watchdog->silent_ms = watchdog->lost_ms = 0;
	watchdog->is_requested = false;
}

static void
request(struct haproxy_watchdog *watchdog, const char *lost)
{
	if (lost)
		snprintf(watchdog->why, sizeof(watchdog->why), "had lost its socket %s",
		    lost);
	else
		snprintf(watchdog->why, sizeof(watchdog->why),
		    "had not answered for %d s", HAPROXY_HUNG_MS / 1000);
	log_warnx("%s %s: requesting a restart", service_unit(watchdog->service),
	    watchdog->why);
	restart_request_make(watchdog->root, watchdog->service, watchdog->master);
	watchdog->is_requested = true;
	watchdog->pause_ms =
	    MIN(MAX(2 * watchdog->pause_ms, HAPROXY_FIRST_PAUSE_MS), LONGEST_PAUSE_MS);
	watchdog->waited_ms = 0;
}

bool
haproxy_watchdog_tick(
    struct haproxy_watchdog *watchdog, bool is_silent, int milliseconds)
{
	AUTO_FREE char *lost =
	    bound_sockets_find_lost(&watchdog->sockets, watchdog->root, watchdog->file);
	int passed = MIN(milliseconds, LONGEST_TICK_MS);
	bool is_ailing = (is_silent || lost) && !applied_is_changing(watchdog->root);

	follow_process(watchdog);
	watchdog->silent_ms = is_ailing && is_silent
				  ? MIN(watchdog->silent_ms + passed, HAPROXY_HUNG_MS)
				  : 0;
	watchdog->lost_ms =
	    is_ailing && lost ? MIN(watchdog->lost_ms + passed, HAPROXY_LOST_MS) : 0;
	watchdog->waited_ms = MIN(watchdog->waited_ms + passed, MEMORY_MS);
	if (watchdog->waited_ms == MEMORY_MS) {
		watchdog->pause_ms = 0;
		watchdog->restarted = 0;
		watchdog->is_requested = false;
	}
	if (watchdog->silent_ms < HAPROXY_HUNG_MS &&
	    watchdog->lost_ms < HAPROXY_LOST_MS) {
		if (restart_request_remove(watchdog->root, watchdog->service))
			watchdog->is_requested = false;
		return false;
	}
	if (watchdog->waited_ms >= watchdog->pause_ms)
		request(watchdog, lost);
	return restart_request_exists(watchdog->root, watchdog->service);
}

void
haproxy_watchdog_add_note(const struct haproxy_watchdog *watchdog, json_t *notes)
{
	const char *unit = service_unit(watchdog->service);
	char date[CLOCK_STAMP_MAX];

	if (watchdog->restarted)
		finding_add(notes, "restarted",
		    FORMAT("see \"journalctl -u %s\"", unit),
		    "%s %s, and was restarted on %s", unit, watchdog->why,
		    clock_format(watchdog->restarted, date));
}
