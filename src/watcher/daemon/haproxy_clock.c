#include "daemon/haproxy_clock.h"

#include <stdlib.h>
#include <string.h>

bool
haproxy_clock_jumped(
    struct haproxy_clock *clock, const struct text *info, clock_ms_t now)
{
	const char *pid = strstr(text_string(info), "\nPid: ");
	const char *uptime = strstr(text_string(info), "\nUptime_sec: ");
	const struct haproxy_clock before = *clock;

	if (!pid || !uptime)
		return false;
	clock->pid = atoi(strchr(pid, ' '));
	clock->uptime = atoi(strchr(uptime, ' '));
	clock->at = now;
	return before.pid == clock->pid &&
	       clock->uptime - before.uptime - (now - before.at) / 1000 >
		   HAPROXY_CLOCK_JUMP_S;
}
