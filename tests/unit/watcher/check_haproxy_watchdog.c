/*
 * When the watcher asks for a restart of HAProxy. The test takes the inspection's part.
 */
#include "daemon/haproxy_watchdog.h"

#include "base/member.h"
#include "host/restart_request.h"
#include "descriptors.h"
#include "scratch.h"
#include "unit.h"

#define PID_FILE "run/cmonha-ui/haproxy.pid"
#define LONG     300

static struct haproxy_watchdog watchdog;

static void
begin(void)
{
	scratch_empty();
	scratch_put(PID_FILE, "77\n", 0644);
	scratch_put("haproxy.cfg",
	    "\tbind *:81\n\tbind /run/cmonha-ui/81.sock mode 600\n", 0600);
	watchdog = (struct haproxy_watchdog){
	    .root = scratch, .file = "/haproxy.cfg", .service = SERVICE_HAPROXY};
}

static void
end(void)
{
	text_free(&watchdog.sockets.paths);
}

/* Returns the seconds until a restart is requested, or LONG if none is. */
static int
seconds_until_request(bool is_silent)
{
	int seconds = 1;

	while (!haproxy_watchdog_tick(&watchdog, is_silent, 1000) && seconds < LONG)
		seconds++;
	return seconds;
}

TEST_CASE(haproxy_watchdog)
{
	tcase_add_unchecked_fixture(tcase, scratch_create, scratch_remove);
	tcase_add_checked_fixture(tcase, begin, end);
}

TEST(a_hang_with_growing_pauses)
{
	for (int pause = 30; pause < LONG; pause *= 2) {
		ck_assert_int_eq(seconds_until_request(true), pause);
		ck_assert_int_eq(restart_request_remove(scratch, SERVICE_HAPROXY), 77);
	}
}

TEST(an_answer_withdraws_the_request)
{
	seconds_until_request(true);
	ck_assert(!haproxy_watchdog_tick(&watchdog, false, 1000));
	ck_assert(!restart_request_exists(scratch, SERVICE_HAPROXY));
}

TEST(a_frozen_machine_is_no_hang)
{
	ck_assert(!haproxy_watchdog_tick(&watchdog, true, 10 * HAPROXY_HUNG_MS));
}

TEST(never_during_an_apply)
{
	int lock;

	scratch_put("var/lib/cmonha-ui/lock", "", 0600);
	lock = file_lock(scratch_path("var/lib/cmonha-ui/lock"));
	ck_assert_int_eq(seconds_until_request(true), LONG);
	close(lock);
	ck_assert_int_eq(seconds_until_request(true), 30);
}

/*
 * A stopped HAProxy, or one that has not loaded this file yet, does not listen there.
 */
TEST(only_a_socket_that_is_bound_can_be_lost)
{
	json_auto_t *notes = json_array();

	ck_assert_int_eq(seconds_until_request(false), LONG);
	scratch_put("proc/net/unix",
	    "0: 00000002 00000000 00010000 0001 01 9 /run/cmonha-ui/81.sock.77.tmp\n",
	    0644);
	ck_assert_int_eq(seconds_until_request(false), 3);
	haproxy_watchdog_add_note(&watchdog, notes);
	ck_assert_uint_eq(json_array_size(notes), 0);
	scratch_put(PID_FILE, "78\n", 0644);
	haproxy_watchdog_tick(&watchdog, false, 1000);
	haproxy_watchdog_add_note(&watchdog, notes);
	ck_assert_ptr_nonnull(strstr(member_string(json_array_get(notes, 0), "text"),
	    "had lost its socket /run/cmonha-ui/81.sock, and was restarted"));
}

static const struct {
	const char *path;
	int seconds;
} sockets[] = {{"/run/cmonha-ui/own.sock", 3}, {"/tmp/own.sock", LONG},
    {"/run/cmonha-ui-own/own.sock", LONG}, {"/run/cmonha-ui/../../tmp/own.sock", LONG}};

TEST_EACH(only_a_socket_in_our_directory_causes_a_restart, COUNT_OF(sockets))
{
	AUTO_FREE char *line = format_string("\tstats socket %s\n", sockets[_i].path);
	AUTO_FREE char *row = format_string(
	    "0: 00000002 00000000 00010000 0001 01 9 %s.77.tmp\n", sockets[_i].path);

	scratch_put("haproxy.cfg", line, 0600);
	scratch_put("proc/net/unix", row, 0644);
	ck_assert_int_eq(seconds_until_request(false), sockets[_i].seconds);
}

TEST(a_failed_read_is_repeated)
{
	scratch_put("proc/net/unix",
	    "0: 00000002 00000000 00010000 0001 01 9 /run/cmonha-ui/81.sock.77.tmp\n",
	    0644);
	descriptors_exhaust();
	ck_assert(!haproxy_watchdog_tick(&watchdog, false, 1000));
	descriptors_restore();
	ck_assert_int_eq(seconds_until_request(false), 3);
}
