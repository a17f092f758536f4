/*
 * A library for LD_PRELOAD that makes a program's pauses take no time: poll(2) without
 * descriptors returns at once, and the monotonic clocks jump ahead by its timeout. So a
 * test can see a limit of a minute run out in milliseconds. When the program exits, it
 * writes two numbers to the file that HURRY_REPORT names: the milliseconds of all
 * pauses, and those that its clock has counted in all.
 */
#include <poll.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static atomic_llong paused_ms;
static long long begin_ms;

/* NOLINTBEGIN(readability-inconsistent-declaration-parameter-name): those of libc */
int
clock_gettime(clockid_t clock, struct timespec *now)
{
	long long nanoseconds;

	if (syscall(SYS_clock_gettime, clock, now) < 0)
		return -1;
	if (clock == CLOCK_MONOTONIC || clock == CLOCK_BOOTTIME) {
		nanoseconds = now->tv_nsec + paused_ms * 1000000;
		now->tv_sec += nanoseconds / 1000000000;
		now->tv_nsec = nanoseconds % 1000000000;
	}
	return 0;
}

int
poll(struct pollfd *descriptors, nfds_t count, int timeout)
{
	struct timespec limit = {timeout / 1000, timeout % 1000 * 1000000L};

	if (count || timeout <= 0)
		return ppoll(descriptors, count, timeout < 0 ? NULL : &limit, NULL);
	paused_ms += timeout;
	return 0;
}
/* NOLINTEND(readability-inconsistent-declaration-parameter-name) */

static long long
now_ms(void)
{
	struct timespec now = {0};

	clock_gettime(CLOCK_MONOTONIC, &now);
	return now.tv_sec * 1000LL + now.tv_nsec / 1000000;
}

/* The programs that it starts keep the real time. */
__attribute__((constructor)) static void
begin(void)
{
	unsetenv("LD_PRELOAD");
	begin_ms = now_ms();
}

__attribute__((destructor)) static void
end(void)
{
	const char *path = getenv("HURRY_REPORT");
	FILE *report = path ? fopen(path, "we") : NULL;

	if (report) {
		fprintf(
		    report, "%lld %lld\n", (long long)paused_ms, now_ms() - begin_ms);
		fclose(report);
	}
}
