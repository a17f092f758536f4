#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/process.h"
#include "descriptors.h"
#include "unit.h"

#define SLEEP "60" /* seconds: much longer than any test takes */

static struct process_result result;

static void
forget(void)
{
	text_free(&result.output);
}

static void
run_shell(const char *script, int milliseconds, bool capture_stderr)
{
	const char *argv[] = {"sh", "-c", script, "sh", NULL};
	struct process_options options = {
	    .milliseconds = milliseconds, .capture_stderr = capture_stderr};

	result = process_run(argv, options);
}

static const char *
words(void)
{
	static char buffer[64];

	return process_describe_end(&result, buffer);
}

static const struct {
	const char *script;
	const char *words;
	bool succeeded;
} ends[] = {
    {"exit 0", "exited with status 0", true},
    {"exit 1", "exited with status 1", false},
    {"exit 255", "exited with status 255", false},
    {"kill -TERM $$", "killed by signal 15", false},
    {"kill -KILL $$", "killed by signal 9", false},
    {"exec 1>&- 2>&-; exit 7", "exited with status 7", false},
};

TEST_CASE(process)
{
	tcase_add_checked_fixture(tcase, NULL, forget);
}

TEST_EACH(how_it_ends, COUNT_OF(ends))
{
	run_shell(ends[_i].script, PATIENCE, false);
	ck_assert_str_eq(words(), ends[_i].words);
	ck_assert_int_eq(process_succeeded(&result), ends[_i].succeeded);
	ck_assert_str_eq(text_string(&result.output), "");
}

TEST(output_alone)
{
	run_shell("echo out; echo err >&2", PATIENCE, false);
	ck_assert_str_eq(text_string(&result.output), "out\n");
}

TEST(output_with_errors)
{
	run_shell("echo out; echo err >&2; echo out", PATIENCE, true);
	ck_assert_str_eq(text_string(&result.output), "out\nerr\nout\n");
}

TEST(output_is_bytes)
{
	run_shell("printf 'a\\000b'", PATIENCE, false);
	ck_assert_uint_eq(result.output.length, 3);
	ck_assert_mem_eq(result.output.data, "a\0b", 4);
}

/* Arguments are passed as they are: there is no shell. */
TEST(no_shell)
{
	const char *argv[] = {
	    "printf", "%s|", "a b", "$HOME", ";exit 3", "", "*", NULL};
	struct process_options options = {.milliseconds = PATIENCE};

	result = process_run(argv, options);
	ck_assert(process_succeeded(&result));
	ck_assert_str_eq(text_string(&result.output), "a b|$HOME|;exit 3||*|");
}

TEST(environment)
{
	char one[] = "ONE=1";
	char *const own[] = {one, NULL};
	const char *argv[] = {"/usr/bin/env", NULL};
	struct process_options options = {.milliseconds = PATIENCE, .environment = own};

	result = process_run(argv, options);
	ck_assert_str_eq(text_string(&result.output), "ONE=1\n");
	text_free(&result.output);
	options.environment = NULL;
	ck_assert_int_eq(setenv("CMONHA_TEST", "inherited", 1), 0);
	result = process_run(argv, options);
	ck_assert_ptr_nonnull(
	    strstr(text_string(&result.output), "CMONHA_TEST=inherited\n"));
}

static const struct {
	const char *program;
	int error;
} missing[] = {
    {"/nonexistent/program", ENOENT},
    {"cmonha-no-such-program", ENOENT},
    {"/etc/passwd", EACCES},
    {"/", EACCES},
};

TEST_EACH(not_started, COUNT_OF(missing))
{
	const char *argv[] = {missing[_i].program, NULL};
	struct process_options options = {.milliseconds = PATIENCE};
	char wanted[64];

	result = process_run(argv, options);
	ck_assert_int_eq(result.end, PROCESS_NOT_STARTED);
	ck_assert_int_eq(result.status, missing[_i].error);
	ck_assert(!process_succeeded(&result));
	snprintf(wanted, sizeof(wanted), "cannot be started: %s",
	    strerror(missing[_i].error));
	ck_assert_str_eq(words(), wanted);
}

/* The whole group is killed, children of the child too; the output is kept. */
TEST(deadline)
{
	int allowed = 200, tries = 0;
	clock_ms_t begin = clock_now(), took;
	pid_t child;

	run_shell("trap '' TERM; sleep " SLEEP " & echo $!; wait", allowed, false);
	took = clock_now() - begin;
	ck_assert_int_eq(result.end, PROCESS_TIMED_OUT);
	ck_assert_str_eq(words(), "timed out");
	/* As long as allowed, and not until the child's own sleep was over. */
	ck_assert_msg(took >= allowed && took < 2 * allowed, "%d ms", (int)took);
	child = atoi(text_string(&result.output));
	ck_assert_int_gt(child, 1);
	/* It was killed; its new parent may need a moment to reap it. */
	while (kill(child, 0) == 0 && tries++ < PATIENCE / 10) {
		char name[64], state = ' ';
		FILE *file;

		snprintf(name, sizeof(name), "/proc/%d/stat", child);
		file = fopen(name, "r");
		if (!file || fscanf(file, "%*d %*s %c", &state) != 1 || state == 'Z')
			tries = PATIENCE;
		if (file)
			fclose(file);
		usleep(10000);
	}
	ck_assert_msg(tries != PATIENCE / 10 + 1, "process %d is still running", child);
}

TEST(no_time_at_all)
{
	run_shell("sleep 60", 0, false);
	ck_assert_int_eq(result.end, PROCESS_TIMED_OUT);
}

/* A daemon that keeps the output open is not waited for. */
TEST(daemon_left_behind)
{
	clock_ms_t begin = clock_now();
	pid_t child;

	run_shell("sleep " SLEEP " & echo $!", PATIENCE, false);
	ck_assert_str_eq(words(), "exited with status 0");
	ck_assert_int_lt(clock_now() - begin, PATIENCE);
	child = atoi(text_string(&result.output));
	ck_assert_int_gt(child, 1);
	ck_assert_int_eq(kill(child, SIGKILL), 0);
}

/* The limit itself is accepted; one byte more is not. */
TEST(most_output)
{
	char script[128];

	snprintf(script, sizeof(script), "head -c %d /dev/zero", PROCESS_OUTPUT_LIMIT);
	run_shell(script, PATIENCE, false);
	ck_assert_str_eq(words(), "exited with status 0");
	ck_assert_uint_eq(result.output.length, PROCESS_OUTPUT_LIMIT);
}

TEST(too_much_output)
{
	char script[128];

	snprintf(script, sizeof(script), "head -c %d /dev/zero; exec sleep 60",
	    PROCESS_OUTPUT_LIMIT + 1);
	run_shell(script, PATIENCE, false);
	ck_assert_int_eq(result.end, PROCESS_OUTPUT_EXCEEDED);
	ck_assert_str_eq(words(), "printed too much output");
	ck_assert(!process_succeeded(&result));
}

TEST(endless_output)
{
	run_shell("exec cat /dev/zero", PATIENCE, false);
	ck_assert_int_eq(result.end, PROCESS_OUTPUT_EXCEEDED);
	ck_assert_uint_le(result.output.length, PROCESS_OUTPUT_LIMIT + 4096);
}

TEST(the_limit_can_be_raised)
{
	process_limit_output(PROCESS_LARGE_LIMIT);
	run_shell("exec head -c 16777216 /dev/zero", PATIENCE, false);
	ck_assert(process_succeeded(&result));
	forget();
	run_shell("exec head -c 16777217 /dev/zero", PATIENCE, false);
	ck_assert_int_eq(result.end, PROCESS_OUTPUT_EXCEEDED);
	process_limit_output(PROCESS_OUTPUT_LIMIT);
}

static const struct {
	const char *script, *whole;
} readings[] = {
    {"echo all; exit 1", "all\n"},
    {"echo part; exec sleep 60", NULL},
    {"echo part; kill -KILL $$", NULL},
    {"exec yes", NULL},
};

TEST_EACH(a_part_is_not_read_as_the_whole, COUNT_OF(readings))
{
	const char *const *argv = ARGV("sh", "-c", readings[_i].script);
	AUTO_FREE char *whole = process_read_whole(argv, 200);
	AUTO_FREE char *output = process_read(argv, 200);

	ck_assert_pstr_eq(whole, readings[_i].whole);
	ck_assert_str_eq(output, whole ? whole : "");
}

/* Standard input is empty, and the process group is its own. */
TEST(input_and_group)
{
	int group = 0, pid = 1;

	run_shell("readlink /proc/self/fd/0; cat; cut -d' ' -f5 /proc/$$/stat; echo $$",
	    PATIENCE, false);
	ck_assert_str_eq(words(), "exited with status 0");
	ck_assert_ptr_eq(
	    strstr(text_string(&result.output), "/dev/null\n"), result.output.data);
	ck_assert_int_eq(
	    sscanf(result.output.data, "/dev/null %d %d", &group, &pid), 2);
	ck_assert_int_eq(group, pid);
}

/* Signals that this process ignores or blocks have default actions in the child. */
TEST(signals_are_fresh)
{
	sigset_t blocked;

	signal(SIGTERM, SIG_IGN);
	sigemptyset(&blocked);
	sigaddset(&blocked, SIGTERM);
	ck_assert_int_eq(sigprocmask(SIG_BLOCK, &blocked, NULL), 0);
	run_shell("kill -TERM $$; exit 0", PATIENCE, false);
	ck_assert_str_eq(words(), "killed by signal 15");
}

/* Except that a program which must not act on SIGTERM can have it blocked. */
TEST(sigterm_is_blocked)
{
	const char *argv[] = {"sh", "-c", "kill -TERM $$; exit 3", NULL};
	struct process_options options = {
	    .milliseconds = PATIENCE, .block_sigterm = true};

	result = process_run(argv, options);
	ck_assert_str_eq(words(), "exited with status 3");
}

/* The kernel then keeps no exit status: that is not a child that never exits. */
TEST(sigchld_is_ignored)
{
	signal(SIGCHLD, SIG_IGN);
	run_shell("echo out; exit 0", PATIENCE, false);
	ck_assert_int_eq(result.end, PROCESS_LOST);
	ck_assert_str_eq(words(), "exited with an unknown status (SIGCHLD is ignored)");
	ck_assert(!process_succeeded(&result));
	ck_assert_str_eq(text_string(&result.output), "out\n");
}

/* What main() makes of what it inherits. */
TEST(prepare)
{
	ck_assert_int_eq(setenv("PATH", "/nonexistent", 1), 0);
	ck_assert_int_eq(setenv("LANGUAGE", "tr", 1), 0);
	ck_assert_int_eq(setenv("LC_ALL", "tr_TR.UTF-8", 1), 0);
	signal(SIGCHLD, SIG_IGN);
	umask(077);
	close(0);
	close(2);
	process_prepare();
	ck_assert_int_ge(fcntl(0, F_GETFD), 0);
	ck_assert_int_ge(fcntl(2, F_GETFD), 0);
	ck_assert_int_eq(umask(022), 022);
	run_shell("readlink /proc/$PPID/fd/0; echo \"$LC_ALL$LANGUAGE $PATH\"; umask",
	    PATIENCE, false);
	ck_assert_str_eq(words(), "exited with status 0");
	ck_assert_str_eq(text_string(&result.output),
	    "/dev/null\nC.UTF-8 "
	    "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin\n0022\n");
}

TEST(leaves_nothing_open)
{
	int before = descriptors_count();

	for (int i = 0; i < 20; i++) {
		const char *argv[] = {i % 2 ? "true" : "/nonexistent", NULL};
		struct process_options options = {.milliseconds = PATIENCE};

		result = process_run(argv, options);
		text_free(&result.output);
	}
	ck_assert_int_eq(descriptors_count(), before);
}

TEST(fields_after_a_name_with_blanks_and_parentheses)
{
	pid_t self = getpid();
	int64_t start = process_read_field("", self, PROCESS_START);

	ck_assert_int_eq(prctl(PR_SET_NAME, "a) S 1 (b"), 0);
	ck_assert_int_eq(process_read_field("", self, PROCESS_PARENT), getppid());
	ck_assert_int_gt(start, 0);
	ck_assert_int_eq(process_read_field("", self, PROCESS_START), start);
	ck_assert_int_eq(process_read_field("", PID_LAST, PROCESS_PARENT), -1);
}
