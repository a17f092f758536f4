#include "daemon/haproxy_care.h"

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
follow_process(struct haproxy_care *care)
{
	pid_t master =
	    process_read_pid(care->root, service_row(care->service)->pid_file);

	if (master <= 0 || master == care->master)
		return;
	if (care->is_requested)
		care->restarted = time(NULL);
	care->master = master;
	care->silent_ms = care->lost_ms = 0;
	care->is_requested = false;
}

static void
request(struct haproxy_care *care, const char *lost)
{
	if (lost)
		snprintf(care->why, sizeof(care->why), "had lost its socket %s", lost);
	else
		snprintf(care->why, sizeof(care->why), "had not answered for %d s",
		    HAPROXY_HUNG_MS / 1000);
	log_warnx(
	    "%s %s: requesting a restart", service_unit(care->service), care->why);
	restart_request_make(care->root, care->service, care->master);
	care->is_requested = true;
	care->pause_ms =
	    MIN(MAX(2 * care->pause_ms, HAPROXY_FIRST_PAUSE_MS), LONGEST_PAUSE_MS);
	care->waited_ms = 0;
}

bool
haproxy_care_tick(struct haproxy_care *care, bool is_silent, int milliseconds)
{
	AUTO_FREE char *lost =
	    bound_sockets_find_lost(&care->sockets, care->root, care->file);
	int passed = MIN(milliseconds, LONGEST_TICK_MS);
	bool is_ailing = (is_silent || lost) && !applied_is_changing(care->root);

	follow_process(care);
	care->silent_ms =
	    is_ailing && is_silent ? MIN(care->silent_ms + passed, HAPROXY_HUNG_MS) : 0;
	care->lost_ms =
	    is_ailing && lost ? MIN(care->lost_ms + passed, HAPROXY_LOST_MS) : 0;
	care->waited_ms = MIN(care->waited_ms + passed, MEMORY_MS);
	if (care->waited_ms == MEMORY_MS) {
		care->pause_ms = 0;
		care->restarted = 0;
		care->is_requested = false;
	}
	if (care->silent_ms < HAPROXY_HUNG_MS && care->lost_ms < HAPROXY_LOST_MS) {
		if (restart_request_remove(care->root, care->service))
			care->is_requested = false;
		return false;
	}
	if (care->waited_ms >= care->pause_ms)
		request(care, lost);
	return restart_request_exists(care->root, care->service);
}

void
haproxy_care_add_note(const struct haproxy_care *care, json_t *notes)
{
	const char *unit = service_unit(care->service);
	char date[CLOCK_STAMP_MAX];

	if (care->restarted)
		finding_add(notes, "restarted",
		    FORMAT("see \"journalctl -u %s\"", unit),
		    "%s %s, and was restarted on %s", unit, care->why,
		    clock_format(care->restarted, date));
}
