#include "test_clock.h"

#include <dirent.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define NS_PER_MS INT64_C(1000000)
#define NS_PER_S  (1000 * NS_PER_MS)
#define TICK_NS   (5 * NS_PER_MS)
/* Reading the clock takes this long, so that a loop that does nothing else ends. */
#define LOOK_NS 100

static _Atomic int64_t *now; /* shared by all processes; NULL before the start */
static pid_t ticker;
static time_t held_date;

static struct timespec
to_timespec(int64_t ns)
{
	return (struct timespec){.tv_sec = ns / NS_PER_S, .tv_nsec = ns % NS_PER_S};
}

/* The text is empty if the thread is gone. */
static void
read_of_thread(long pid, const char *thread, const char *file, char *text, size_t size)
{
	char path[PATH_MAX];
	ssize_t length = 0;
	int fd;

	snprintf(path, sizeof(path), "/proc/%ld/task/%s/%s", pid, thread, file);
	fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd >= 0) {
		length = read(fd, text, size - 1);
		close(fd);
	}
	text[MAX(length, 0)] = '\0';
}

/*
 * Returns whether the process sleeps with all its threads and descendants, except for
 * the ticker; see proc(5).
 */
static bool
is_asleep(long pid) /* NOLINT(misc-no-recursion): processes form a tree */
{
	const struct dirent *thread;
	bool sleeps = true;
	char text[1024];
	DIR *threads;

	snprintf(text, sizeof(text), "/proc/%ld/task", pid);
	threads = opendir(text);
	if (!threads)
		return true;
	while (sleeps && (thread = readdir(threads))) {
		char *rest;

		if (thread->d_name[0] == '.')
			continue;
		read_of_thread(pid, thread->d_name, "stat", text, sizeof(text));
		rest = strrchr(text, ')');
		sleeps = !rest || strchr("SZX", rest[2]);
		read_of_thread(pid, thread->d_name, "children", text, sizeof(text));
		rest = text;
		for (long child; sleeps && (child = strtol(rest, &rest, 10)) > 0;)
			sleeps = child == ticker || is_asleep(child);
	}
	closedir(threads);
	return sleeps;
}

/* However late a tick comes, it counts the same: the ticker may be stalled too. */
static void
tick_for(pid_t program)
{
	const struct timespec tick = to_timespec(TICK_NS);

	ticker = getpid();
	prctl(PR_SET_PDEATHSIG, SIGKILL);
	while (getppid() == program) {
		nanosleep(&tick, NULL);
		if (is_asleep(program))
			*now += TICK_NS;
	}
	_exit(0);
}

void
test_clock_start(void)
{
	pid_t program = getpid();
	struct timespec real;
	void *shared = mmap(NULL, sizeof(*now), PROT_READ | PROT_WRITE,
	    MAP_SHARED | MAP_ANONYMOUS, -1, 0);

	if (shared == MAP_FAILED || clock_gettime(CLOCK_MONOTONIC, &real) < 0) {
		perror("cannot make the tests' clock");
		exit(EXIT_FAILURE);
	}
	now = shared;
	*now = real.tv_sec * NS_PER_S;
	ticker = fork();
	if (ticker < 0) {
		perror("cannot start the tests' clock");
		exit(EXIT_FAILURE);
	}
	if (ticker == 0)
		tick_for(program);
}

void
test_clock_stop(void)
{
	kill(ticker, SIGKILL);
	waitpid(ticker, NULL, 0);
}

void
test_clock_pause(void)
{
	poll(NULL, 0, TICK_NS / NS_PER_MS);
}

void
test_clock_jump(int milliseconds)
{
	*now += milliseconds * NS_PER_MS;
}

void
test_clock_hold_date(void)
{
	held_date = time(NULL);
}

/* NOLINTBEGIN: the declarations are libc's */
int
clock_gettime(clockid_t clock, struct timespec *result)
{
	/* Newer versions of libcurl read the raw clock. */
	if (!now || (clock != CLOCK_MONOTONIC && clock != CLOCK_MONOTONIC_RAW))
		return (int)syscall(SYS_clock_gettime, clock, result);
	*result = to_timespec(atomic_fetch_add(now, LOOK_NS));
	return 0;
}

time_t
time(time_t *result)
{
	struct timespec real = {.tv_sec = held_date};

	if (!held_date)
		timespec_get(&real, TIME_UTC);
	if (result)
		*result = real.tv_sec;
	return real.tv_sec;
}
/* NOLINTEND */

/* With _FORTIFY_SOURCE, poll() is an inline function that calls one of these two. */
int test_clock_poll(struct pollfd *fds, nfds_t count, int milliseconds) __asm__("poll");
int test_clock_poll_checked(struct pollfd *fds, nfds_t count, int milliseconds,
    size_t size) __asm__("__poll_chk");

/* This clock is never faster than the real one, so no wait here is too long. */
int
test_clock_poll(struct pollfd *fds, nfds_t count, int milliseconds)
{
	struct timespec wait = to_timespec(milliseconds * NS_PER_MS);
	int64_t end;
	int ready;

	if (!now || milliseconds <= 0)
		return ppoll(fds, count, milliseconds < 0 ? NULL : &wait, NULL);
	end = *now + milliseconds * NS_PER_MS;
	do {
		int64_t left = end - *now;

		wait = to_timespec(MAX(left, TICK_NS));
		ready = ppoll(fds, count, &wait, NULL);
	} while (ready == 0 && *now < end);
	return ready;
}

int
test_clock_poll_checked(struct pollfd *fds, nfds_t count, int milliseconds, size_t size)
{
	if (size / sizeof(*fds) < count)
		abort();
	return test_clock_poll(fds, count, milliseconds);
}
