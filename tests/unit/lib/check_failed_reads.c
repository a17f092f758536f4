/*
 * Which failures are collected, and what readers of run-time files make of them.
 */
#include "base/failed_reads.h"

#include "descriptors.h"
#include "history/summary.h"
#include "s9s/refused_logins.h"
#include "scratch.h"

TEST_CASE(all)
{
	tcase_add_unchecked_fixture(tcase, scratch_create, scratch_remove);
	tcase_add_checked_fixture(tcase, scratch_empty, NULL);
}

TEST(a_missing_file_is_no_failure)
{
	AUTO(text) content = {0};
	COLLECT_FAILED_READS(failed);

	scratch_put("file", "", 0644);
	file_read_below(scratch, "/missing", &content);
	file_read_below(scratch, "/file/missing", &content);
	ck_assert(!failed_reads_report(&failed));
}

TEST(the_innermost_collection_gets_a_failure)
{
	AUTO(text) content = {0};
	COLLECT_FAILED_READS(outer);

	{
		COLLECT_FAILED_READS(inner);

		file_read("/", FILE_LIMIT, &content);
		ck_assert_int_eq(errno, EISDIR);
		ck_assert(failed_reads_have(&inner, "/"));
	}
	file_read(scratch, FILE_LIMIT, &content);
	ck_assert(failed_reads_have(&outer, scratch));
	ck_assert(!failed_reads_have(&outer, "/"));
}

TEST(the_summary_is_read_again)
{
	scratch_put(SUMMARY_FILE, "{}", 0644);
	descriptors_exhaust();
	ck_assert_ptr_null(summary_read(scratch));
	descriptors_restore();
	ck_assert_ptr_nonnull(summary_read(scratch));
}

TEST(a_refusal_bars_any_login_until_it_can_be_read)
{
	static struct config config = {.root = scratch, .root_lists = true};
	const struct login corrected = {.sum = 2};
	AUTO(refused_logins) refusals = {0};

	scratch_put(STATE_DIRECTORY REFUSAL_NAME, "1\n", 0600);
	refused_logins_init(&refusals, &config);
	descriptors_exhaust();
	refused_logins_load(&refusals, &corrected);
	descriptors_restore();
	ck_assert(refusals.at && refusals.sum == corrected.sum);
	refused_logins_load(&refusals, &corrected);
	ck_assert_uint_eq(refusals.sum, 1);
}
