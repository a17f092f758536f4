#include <stdio.h>
#include <string.h>

#include "cluster/finding.h"
#include "cluster/problems.h"
#include "scratch.h"
#include "unit.h"

static struct problems problems;

static void
begin(void)
{
	scratch_empty();
	problems = (struct problems){.file = "f"};
}

static void
end(void)
{
	problems_free(&problems);
}

TEST_CASE(problems)
{
	tcase_add_unchecked_fixture(tcase, scratch_create, scratch_remove);
	tcase_add_checked_fixture(tcase, begin, end);
}

TEST(places)
{
	problem_error(&problems, (struct place){0}, "whole %s", "file");
	problem_error(&problems, (struct place){.line = 7}, "line");
	problem_error(&problems, (struct place){7, "node a", NULL, NULL}, "section");
	problem_error(&problems, (struct place){7, "node a", "key", NULL}, "key");
	problem_error(&problems, (struct place){0, "ui", "key", NULL}, "no line");
	problem_warning(&problems, (struct place){.line = 8}, "careful");
	ck_assert_str_eq(problems.lines.data, "f: whole file\n"
					      "f:7: line\n"
					      "f:7: [node a] section\n"
					      "f:7: [node a] key: key\n"
					      "f: [ui] key: no line\n"
					      "f:8: warning: careful\n");
	ck_assert_uint_eq(problems.errors, 5);
	ck_assert_uint_eq(problems.warnings, 1);
}

TEST(appends_those_of_another_file)
{
	struct problems other = {.file = "other"};

	problem_error(&problems, (struct place){.line = 1}, "first");
	problems_append(&problems, &other);
	ck_assert_str_eq(problems.lines.data, "f:1: first\n");
	problem_error(&other, (struct place){.line = 2}, "second");
	problem_warning(&other, (struct place){0}, "third");
	problems_append(&problems, &other);
	ck_assert_str_eq(problems.lines.data,
	    "f:1: first\nother:2: second\nother: warning: third\n");
	ck_assert_uint_eq(problems.errors, 2);
	ck_assert_uint_eq(problems.warnings, 1);
	ck_assert_str_eq(problems.file, "f");
	ck_assert_ptr_null(other.lines.data);
}

/* The name of a program that has a port, say. */
TEST(has_no_controls)
{
	problem_error(&problems, (struct place){0}, "%s", "\033[2J\n\177\303\251");
	ck_assert_str_eq(problems.lines.data, "f: ?[2J??\303\251\n");
}

TEST(prints_to_standard_error)
{
	ck_assert_ptr_nonnull(freopen(scratch_path("stderr"), "w", stderr));
	problems_print(&problems);
	problem_error(&problems, (struct place){.line = 3}, "wrong");
	problems_print(&problems);
	problems_print(&problems);
	fflush(stderr);
	scratch_expect("stderr", "f:3: wrong\n");
	ck_assert_uint_eq(problems.errors, 1);
	ck_assert_uint_eq(problems.lines.length, 0);
}

TEST(severity_is_not_in_the_words)
{
	problem_error(&problems, (struct place){0}, "in use by x: warning: y");
	problem_warning(&problems, (struct place){0}, "careful");
	ck_assert_int_eq(
	    finding_severity(json_array_get(problems.findings, 0)), SEVERITY_WARNING);
	ck_assert_int_eq(
	    finding_severity(json_array_get(problems.findings, 1)), SEVERITY_OK);
}
