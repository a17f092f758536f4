/*
 * A disk that is full stays so while a little is freed and used again.
 */
#include "host/disk_space.h"

#include "base/member.h"
#include "unit.h"

static bool is_full;

/* Root's reserve is free throughout. */
static bool
is_reported(unsigned size_mb, unsigned free_mb, unsigned free_inodes)
{
	const struct statvfs space = {.f_frsize = 1000000,
	    .f_blocks = size_mb,
	    .f_bfree = free_mb + size_mb / 20,
	    .f_bavail = free_mb,
	    .f_files = size_mb,
	    .f_favail = free_inodes};
	json_auto_t *findings = json_array();

	disk_space_judge(&space, "/var", &is_full, findings);
	return json_array_size(findings) == 1 &&
	       member_is(json_array_get(findings, 0), "kind", "full");
}

static void
begin(void)
{
	is_full = false;
}

TEST_CASE(disk_space)
{
	tcase_add_checked_fixture(tcase, begin, NULL);
}

TEST(does_not_flap)
{
	const unsigned free_mb[] = {99, 0, 3, 0, 101, 99, 199};

	ck_assert(!is_reported(50000, 100, 1000));
	FOR_EACH_OF (left, free_mb)
		ck_assert(is_reported(50000, *left, 1000));
	ck_assert(!is_reported(50000, 200, 1000));
	ck_assert(!is_reported(50000, 150, 1000));
}

TEST(other_file_systems)
{
	ck_assert(!is_reported(50, 20, 1000));
	ck_assert(!is_reported(0, 0, 0));
	ck_assert(is_reported(50, 0, 1000));
	ck_assert(is_reported(50000, 40000, 0));
}
