/*
 * A HAProxy that answers, hangs or is not there.
 */
#include "failover/liveness.h"

#include <signal.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include "haproxy/refusals.h"
#include "listening.h"
#include "scratch.h"
#include "test_clock.h"
#include "unit.h"

#define SOCKET   "run/cmonha-ui/haproxy.sock"
#define PID_FILE "run/cmonha-ui/haproxy.pid"
#define QUESTION                                                                       \
	"show info;show stat -1 4 -1;get var proc.leaderless;" REFUSALS_QUERY "\n"
#define REPORT "Name: HAProxy\nUptime_sec: 5\n"

static struct text report;

static void
begin(void)
{
	scratch_empty();
	text_clear(&report);
}

/* It accepts connections, in the kernel, and never answers. */
static int
hang(void)
{
	struct sockaddr_un name = {.sun_family = AF_UNIX};
	int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);

	scratch_put(SOCKET, "", 0600);
	strcpy(name.sun_path, scratch_path(SOCKET));
	unlink(name.sun_path);
	ck_assert_int_eq(bind(fd, (struct sockaddr *)&name, sizeof(name)), 0);
	ck_assert_int_eq(listen(fd, 0), 0);
	return fd;
}

TEST_CASE(liveness)
{
	tcase_add_unchecked_fixture(tcase, scratch_create, scratch_remove);
	tcase_add_checked_fixture(tcase, begin, listening_stop);
}

TEST(answers)
{
	scratch_put("answer", REPORT, 0644);
	listening_unix(SOCKET, "answer");
	for (int i = 0; i < 2; i++) {
		ck_assert_int_eq(liveness_ask(scratch, &report), LIVENESS_ANSWERS);
		ck_assert_str_eq(text_string(&report), REPORT);
	}
	scratch_expect("answer.requests", QUESTION QUESTION);
}

/* The last report stays; later ones do not fit into the backlog. */
TEST(hangs)
{
	clock_ms_t start = clock_now();
	int fd = hang();

	text_addf(&report, "before");
	ck_assert_int_eq(liveness_ask(scratch, &report), LIVENESS_SILENT);
	ck_assert_int_ge(clock_now() - start, LIVENESS_SILENT_MS);
	for (int i = 0; i < 2; i++)
		ck_assert_int_eq(liveness_ask(scratch, &report), LIVENESS_SILENT);
	ck_assert_str_eq(text_string(&report), "before");
	close(fd);
}

TEST(nobody_listens)
{
	ck_assert_int_eq(liveness_ask(scratch, &report), LIVENESS_UNKNOWN);
	close(hang());
	ck_assert_int_eq(liveness_ask(scratch, &report), LIVENESS_UNKNOWN);
}

/* As a virtual machine that is paused, with HAProxy. */
TEST(stopped_itself)
{
	int fd = hang(), connection, status;
	pid_t pid = fork();

	ck_assert_int_ge(pid, 0);
	if (pid == 0)
		_exit((int)liveness_ask(scratch, &report));
	connection = accept(fd, NULL, NULL);
	ck_assert_int_eq(kill(pid, SIGSTOP), 0);
	ck_assert_int_eq(waitpid(pid, &status, WUNTRACED), pid);
	test_clock_jump(LIVENESS_SILENT_MS + 500);
	ck_assert_int_eq(kill(pid, SIGCONT), 0);
	ck_assert_int_eq(waitpid(pid, &status, 0), pid);
	ck_assert(WIFEXITED(status));
	ck_assert_int_eq(WEXITSTATUS(status), LIVENESS_UNKNOWN);
	close(connection);
	close(fd);
}

/* A worker that is ending may close the connection without a word. */
TEST(an_empty_answer_proves_nothing)
{
	scratch_put("answer", "", 0644);
	listening_unix(SOCKET, "answer");
	text_addf(&report, "before");
	ck_assert_int_eq(liveness_ask(scratch, &report), LIVENESS_UNKNOWN);
	ck_assert_str_eq(text_string(&report), "before");
}

/* The socket refuses connections all the time, which proves nothing. */
TEST(has_exited_only_without_its_master)
{
	siginfo_t end;
	pid_t master = fork();

	ck_assert_int_ge(master, 0);
	if (master == 0)
		_exit(pause());
	close(hang());
	ck_assert_int_eq(symlink("/proc", scratch_path("proc")), 0);
	ck_assert(!liveness_has_exited(scratch));
	scratch_put(PID_FILE, "", 0644);
	ck_assert(!liveness_has_exited(scratch));
	scratch_put(PID_FILE, FORMAT("%d\n", master), 0644);
	ck_assert(!liveness_has_exited(scratch));
	ck_assert_int_eq(kill(master, SIGKILL), 0);
	ck_assert_int_eq(waitid(P_PID, master, &end, WEXITED | WNOWAIT), 0);
	ck_assert_msg(liveness_has_exited(scratch), "a zombie counts as running");
	ck_assert_int_eq(waitpid(master, NULL, 0), master);
	ck_assert(liveness_has_exited(scratch));
}

static enum servers
add_server(const char *status, int check_code)
{
	text_addf(&report, "b,cc1,,,,,,,,,,,,,,,,%s,,,,,,,,,,81,,,,,,,,,,%d,\n", status,
	    check_code);
	return liveness_of_servers(&report);
}

TEST(a_refused_check_counts_only_while_no_server_is_up)
{
	ck_assert_int_eq(add_server("DOWN", 503), SERVERS_DOWN);
	ck_assert_int_eq(add_server("DOWN", 403), SERVERS_REFUSE);
	ck_assert_int_eq(add_server("UP", 200), SERVERS_UP);
	ck_assert_int_eq(add_server("DOWN", 403), SERVERS_UP);
}
