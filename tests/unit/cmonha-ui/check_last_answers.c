#include "hooks/last_answers.h"

#include <sys/socket.h>
#include <sys/un.h>

#include "applied.h"
#include "haproxy/haproxy_socket.h"
#include "listening.h"
#include "rooted.h"

#define ROUND                                                                          \
	"show stat\n"                                                                  \
	"shutdown sessions server renamed/cc1\n"                                       \
	"shutdown sessions server tls/cc2\n"                                           \
	"show sess\n"

static struct text report;

/* Adds a row of "show stat", which has the mode in column 75. */
static void
add(const char *backend, int id, const char *name, const char *tracked, int sessions,
    const char *mode)
{
	text_addf(&report, "%s,%s,0,0,%d", backend, name, sessions);
	for (int column = 5; column < 75; column++)
		if (column == 27)
			text_addf(&report, ",%d", id);
		else
			text_addf(&report, ",%s", column == 31 ? tracked : "");
	text_addf(&report, ",%s,\n", mode);
}

static void
begin(void)
{
	scratch_put("root" CLUSTER_FILE_APPLIED,
	    WITH("[ui]\nforward = 81:80, 82:8080/tcp\n"), 0644);
}

static void
end(void)
{
	listening_stop();
	text_free(&report);
}

static void
expect_commands(const char *commands)
{
	scratch_put("report", text_string(&report), 0644);
	listening_unix("root" HAPROXY_SOCKET, "report");
	last_answers_to_users(&rooted_machine);
	scratch_expect("report.requests", commands);
}

TEST_CASE(last_answers)
{
	tcase_add_unchecked_fixture(tcase, scratch_create, scratch_remove);
	tcase_add_checked_fixture(tcase, rooted_begin, rooted_end);
	tcase_add_checked_fixture(tcase, begin, end);
}

/* This HAProxy keeps reporting the same sessions, so they are ended twice. */
TEST(only_requests_for_web_uis)
{
	add("to_write", 1, "page:write", "", 1, "http");
	add("renamed", 81, "cc1", "", 2, "http");
	add("renamed", 81, "cc2", "", 0, "http");
	add("tls", 2, "cc2", "renamed/cc2", 1, "http");
	add("unread_tls", 3, "cc1", "renamed/cc1", 1, "tcp");
	add("bytes", 82, "cc1", "", 1, "tcp");
	add("grafana", 4, "cc1", "", 1, "http");
	expect_commands(ROUND ROUND);
}

TEST(nobody_waits)
{
	add("to_write", 1, "page:write", "", 0, "http");
	add("ui", 81, "cc1", "", 0, "http");
	expect_commands("show stat\nshow sess\n");
}

/* Returns a socket that accepts connections, in the kernel, and never answers. */
static int
hang(const char *path)
{
	struct sockaddr_un name = {.sun_family = AF_UNIX};
	int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);

	strcpy(name.sun_path, scratch_path(path));
	ck_assert_int_eq(file_make_parents(name.sun_path), 0);
	ck_assert_int_eq(bind(fd, (struct sockaddr *)&name, sizeof(name)), 0);
	ck_assert_int_eq(listen(fd, 1), 0);
	return fd;
}

/* With the second that systemd may take, a shutdown is at most 2 s longer. */
TEST(both_hang)
{
	AUTO_CLOSE int proxy = hang("root" HAPROXY_SOCKET);
	AUTO_CLOSE int leader = hang("root" LEADER_PORT_SOCKET);
	clock_ms_t deadline = clock_now() + 1000;

	last_answers_to_users(&rooted_machine);
	ck_assert_int_eq(hook_leader_stopping(&rooted_machine), 0);
	ck_assert_int_gt(clock_left(deadline), 0);
}

TEST(hung_haproxy_stops)
{
	AUTO_CLOSE int proxy = hang("root" HAPROXY_SOCKET);
	AUTO_CLOSE int master = hang("root" HAPROXY_MASTER_SOCKET);
	clock_ms_t deadline = clock_now() + 1000;

	ck_assert_int_eq(hook_haproxy_stopping(&rooted_machine), 0);
	ck_assert_int_gt(clock_left(deadline), 0);
}
