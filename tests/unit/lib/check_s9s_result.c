/*
 * The result of s9s reaches the check although its file cannot be replaced or read.
 */
#include "s9s/s9s_result.h"

#include "clustercontrol/timing.h"
#include "descriptors.h"
#include "scratch.h"

static struct config config = {.root = scratch, .root_lists = true};

static void
begin(void)
{
	scratch_empty();
	file_make_directories(scratch_path(RUNTIME_DIRECTORY));
}

static void
publish(const char *detail, clock_ms_t expires)
{
	struct s9s_result result = s9s_result_none(detail);

	result.expires = expires;
	s9s_result_write(&config, &result);
}

static clock_ms_t
read_expiry(void)
{
	struct s9s_result result;

	s9s_result_read(&config, &result);
	return result.expires;
}

TEST_CASE(all)
{
	tcase_add_unchecked_fixture(tcase, scratch_create, scratch_remove);
	tcase_add_checked_fixture(tcase, begin, NULL);
}

TEST(results_need_no_new_file)
{
	s9s_result_reserve(scratch);
	ck_assert_int_eq(read_expiry(), NEVER);
	scratch_disk_fails = true;
	publish("a result that is longer than the next", 1000);
	ck_assert_int_eq(read_expiry(), 1000);
	publish("", 2000);
	s9s_result_reserve(scratch);
	ck_assert_int_eq(read_expiry(), 2000);
}

TEST(a_failed_read_neither_ends_nor_prolongs_a_result)
{
	publish("", 1000);
	ck_assert_int_eq(read_expiry(), 1000);
	publish("", 2000);
	descriptors_exhaust();
	ck_assert_int_eq(read_expiry(), 1000);
	descriptors_restore();
	ck_assert_int_eq(read_expiry(), 2000);
	scratch_empty();
	ck_assert_int_eq(read_expiry(), NEVER);
}
