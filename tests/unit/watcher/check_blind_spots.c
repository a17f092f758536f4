/*
 * States that stay unknown, below a root directory that the test fills. This process
 * stands for every service.
 */
#include <sys/file.h>

#include "base/member.h"
#include "daemon/blind_spots.h"
#include "history/live.h"
#include "host/inspection_report.h"
#include "plan/applied.h"
#include "scratch.h"
#include "unit.h"

#define RELAY_SOCKET "run/cmonha-ui/chroot/pinned.sock"

static const enum service with_pid_file[] = {
    SERVICE_LEADER, SERVICE_HAPROXY, SERVICE_KEEPALIVED};

static struct blind_spots spots;
static struct blind_spot_facts facts;
static bool history_runs;

static void
put_pid_file(enum service service, const char *content)
{
	scratch_put(service_row(service)->pid_file + 1, content, 0644);
}

static void
begin(void)
{
	scratch_empty();
	spots = (struct blind_spots){0};
	facts = (struct blind_spot_facts){.has_address = true,
	    .traits = NODE_PROXY | NODE_RUNS_VRRP | NODE_NEEDS_LEADER};
	history_runs = true;
	FOR_EACH_OF (service, with_pid_file)
		put_pid_file(*service, FORMAT("%d\n", (int)getpid()));
	scratch_put(RELAY_SOCKET, "", 0600);
}

/* The history service reports every 4 s, and the file's size makes each stamp new. */
static void
pass(int seconds)
{
	static int second;

	for (int i = 0; i < seconds; i++, second++) {
		if (history_runs && second % 4 == 0)
			scratch_put(&LIVE_FILE[1], FORMAT("%*s", second, ""), 0644);
		blind_spots_tick(&spots, scratch, &facts);
	}
}

static json_t *
list_findings(void)
{
	json_t *findings = json_array();

	blind_spots_add_findings(&spots, findings);
	return findings;
}

static void
expect_nothing(void)
{
	json_auto_t *findings = list_findings();

	ck_assert_msg(json_array_size(findings) == 0, "%s",
	    member_string(json_array_get(findings, 0), "text"));
}

static void
expect_warning(const char *kind, const char *words)
{
	json_auto_t *findings = list_findings();
	const json_t *finding = json_array_get(findings, 0);

	ck_assert_uint_eq(json_array_size(findings), 1);
	ck_assert_str_eq(member_string(finding, "kind"), kind);
	ck_assert_str_eq(member_string(finding, "severity"), "warning");
	ck_assert_ptr_nonnull(strstr(member_string(finding, "text"), words));
}

static void
expect_warning_after(int seconds, const char *kind, const char *words)
{
	pass(seconds - 1);
	expect_nothing();
	pass(1);
	expect_warning(kind, words);
}

static int
take_lock(void)
{
	int lock;

	scratch_put(&APPLIED_LOCK_FILE[1], "", 0600);
	lock = open(scratch_path(&APPLIED_LOCK_FILE[1]), O_RDONLY | O_CLOEXEC);
	ck_assert_int_eq(flock(lock, LOCK_EX), 0);
	return lock;
}

TEST_CASE(blind_spots)
{
	tcase_add_unchecked_fixture(tcase, scratch_create, scratch_remove);
	tcase_add_checked_fixture(tcase, begin, NULL);
}

TEST(healthy_node)
{
	pass(600);
	expect_nothing();
}

static const struct {
	bool *fact;
	enum service service;
	const char *words;
} states[] = {
    {&facts.lacks_vrrp_state, SERVICE_KEEPALIVED, "reports no VRRP state"},
    {&facts.cannot_hear_vrrp, SERVICE_KEEPALIVED, "cannot receive VRRP packets"},
    {&facts.cannot_ask_haproxy, SERVICE_HAPROXY, "cannot query it"},
};

TEST_EACH(unknown_for_a_minute, COUNT_OF(states))
{
	*states[_i].fact = true;
	expect_warning_after(60, "unknown", states[_i].words);
	*states[_i].fact = false;
	pass(1);
	expect_nothing();
	*states[_i].fact = true;
	expect_warning_after(60, "unknown", states[_i].words);
}

/* The time for which a service was stopped does not count against its start. */
TEST_EACH(stopped_service, COUNT_OF(states))
{
	*states[_i].fact = true;
	put_pid_file(states[_i].service, "");
	pass(120);
	expect_nothing();
	put_pid_file(states[_i].service, FORMAT("%d\n", (int)getpid()));
	expect_warning_after(60, "unknown", states[_i].words);
}

TEST_EACH(service_outside_the_plan, COUNT_OF(states))
{
	facts.traits = NODE_CONTROLLER;
	*states[_i].fact = true;
	pass(120);
	expect_nothing();
}

TEST_EACH(damaged_pid_file, COUNT_OF(with_pid_file))
{
	const char *unit = service_unit(with_pid_file[_i]);
	json_auto_t *pids = NULL;

	pass(1);
	put_pid_file(with_pid_file[_i], "");
	expect_warning_after(60, "unknown", unit);
	pids = blind_spots_list_pids(&spots);
	ck_assert_int_eq(json_integer_value(json_object_get(pids, unit)), getpid());
	/* The process has ended, and another program has its PID. */
	scratch_put(FORMAT("proc/%d/comm", (int)getpid()), "bash\n", 0644);
	pass(1);
	expect_nothing();
	ck_assert_int_eq(spots.pids[with_pid_file[_i]], 0);
}

TEST(inspection_that_does_not_finish)
{
	facts.starts_inspection = true;
	pass(1);
	facts.starts_inspection = false;
	expect_warning_after(59, "unknown", "cmonha-ui-inspect.service");
	inspection_mark_done(scratch);
	pass(1);
	expect_nothing();
	pass(600);
	expect_nothing();
}

TEST(stopped_history_service)
{
	history_runs = false;
	expect_warning_after(15, "helper", "cmonha-ui-history.service");
	history_runs = true;
	pass(4);
	expect_nothing();
}

/* A clone of a node measures nothing, and is not inspected. */
TEST(host_without_the_address)
{
	history_runs = facts.has_address = false;
	facts.starts_inspection = true;
	pass(120);
	expect_nothing();
}

TEST(stopped_relay_socket)
{
	ck_assert_int_eq(unlink(scratch_path(RELAY_SOCKET)), 0);
	expect_warning_after(15, "helper", "cmonha-ui-pinned.socket");
	/* With pins, a probe finds and reports it. */
	facts.traits |= NODE_HAS_PINS;
	pass(1);
	expect_nothing();
}

TEST(apply_pauses_the_timers)
{
	int lock = take_lock();

	facts.lacks_vrrp_state = true;
	pass(200);
	expect_nothing();
	close(lock);
	expect_warning_after(55, "unknown", "reports no VRRP state");
	/* The next apply does not hide a warning that has been raised. */
	lock = take_lock();
	pass(10);
	expect_warning("unknown", "reports no VRRP state");
	close(lock);
}

TEST(hung_command_hides_nothing_for_long)
{
	AUTO_CLOSE int lock = take_lock();

	facts.starts_inspection = true;
	expect_warning_after(300 + 60, "unknown", "cmonha-ui-inspect.service");
}

/* Together the commands have held the lock for longer than the limit of one pause. */
TEST(each_command_gets_a_whole_pause)
{
	for (int i = 0; i < 3; i++) {
		int lock = take_lock();

		facts.lacks_vrrp_state = true;
		pass(BLIND_SPOT_LOCK_SECONDS - 10);
		expect_nothing();
		close(lock);
		facts.lacks_vrrp_state = false;
		pass(1);
	}
}
