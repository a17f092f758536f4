#include "base/clock.h"

#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

int64_t
clock_milliseconds(struct timespec time)
{
	return (int64_t)time.tv_sec * 1000 + time.tv_nsec / 1000000;
}

clock_ms_t
clock_now(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return clock_milliseconds(now);
}

int64_t
clock_wall(void)
{
	struct timespec now;

	clock_gettime(CLOCK_REALTIME, &now);
	return clock_milliseconds(now);
}

int
clock_left(clock_ms_t deadline)
{
	clock_ms_t left = deadline - clock_now();

	if (left < 0)
		return 0;
	return left > INT_MAX ? INT_MAX : (int)left;
}

void
clock_count_down(int *left, int milliseconds)
{
	*left = *left > milliseconds ? *left - milliseconds : 0;
}

const char *
clock_stamp(char *buffer)
{
	int64_t now = clock_wall();
	size_t length = strlen(clock_format_as(now / 1000, "%FT%T", buffer));

	snprintf(
	    buffer + length, CLOCK_STAMP_MAX - length, ".%03dZ", (int)(now % 1000));
	return buffer;
}

/* The compiler checks the format where this function is called. */
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wformat-nonliteral"
const char *
clock_format_as(int64_t second, const char *format, char *buffer)
{
	time_t moment = (time_t)second;
	struct tm utc;

	if (!gmtime_r(&moment, &utc) ||
	    !strftime(buffer, CLOCK_STAMP_MAX, format, &utc))
		*buffer = '\0';
	return buffer;
}
#pragma GCC diagnostic pop

const char *
clock_format(int64_t second, char *buffer)
{
	return clock_format_as(second, "%F %T UTC", buffer);
}
