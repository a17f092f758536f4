/*
 * Time in milliseconds by CLOCK_MONOTONIC, so that setting the clock changes no
 * deadline; and a time stamp for people.
 */
#ifndef CMONHA_BASE_CLOCK_H
#define CMONHA_BASE_CLOCK_H

#include <stdint.h>

struct timespec;

typedef int64_t clock_ms_t;

clock_ms_t clock_now(void);

/* Milliseconds since the Epoch, for what must outlast a boot. */
int64_t clock_wall(void);

/* Converts a time, such as that of a file, to milliseconds. */
int64_t clock_milliseconds(struct timespec time);

/* Milliseconds until the deadline, 0 to INT_MAX, as poll(2) expects. */
int clock_left(clock_ms_t deadline);

/* For a timer that is kept as the milliseconds that are left: it stops at 0. */
void clock_count_down(int *left, int milliseconds);

/* The wall clock as "2026-11-22T20:21:12.538Z", into a buffer of CLOCK_STAMP_MAX. */
#define CLOCK_STAMP_MAX 32
const char *clock_stamp(char *buffer);

/* A second since the Epoch as "2026-11-22 20:21:12 UTC", into such a buffer. */
const char *clock_format(int64_t second, char *buffer);

/* Formats such a second in UTC as strftime(3) does; the buffer is empty after an error.
 */
const char *clock_format_as(int64_t second, const char *format, char *buffer)
    __attribute__((format(strftime, 2, 0)));

#endif
