/*
 * Defines the tests of a Check program, which unit.c runs. A test registers itself:
 *
 *	TEST_CASE(files)
 *	{
 *		tcase_add_checked_fixture(tcase, begin, end);
 *	}
 *
 *	TEST_EACH(each_row_is_read, COUNT_OF(rows))
 *	{
 *		ck_assert(is_read(rows[_i]));
 *	}
 */
#ifndef CMONHA_UNIT_H
#define CMONHA_UNIT_H

#include <check.h>
#include <signal.h>

#include "base/macros.h"

TCase *unit_new_case(const char *name);
TCase *unit_current_case(void);

/*
 * Makes the call before main(), in the order of the file's lines. The priorities up to
 * 100 are the compiler's.
 */
#define UNIT_AT_START(function, call)                                                  \
	__attribute__((constructor(100 + __LINE__))) static void function(void)        \
	{                                                                              \
		call;                                                                  \
	}

/* The block adds fixtures to "tcase". They hold for the tests up to the next case. */
#define TEST_CASE(name)                                                                \
	static void name##_fixtures(TCase *tcase);                                     \
	UNIT_AT_START(register_case_##name, name##_fixtures(unit_new_case(#name)))     \
	static void name##_fixtures(TCase *tcase)

#define UNIT_TEST(name, add, ...)                                                      \
	static const TTest *name;                                                      \
	UNIT_AT_START(register_##name, add(unit_current_case(), name, __VA_ARGS__))    \
	START_TEST(name)

/* Runs once for each _i, from "first" to one below "end". */
#define TEST_RANGE(name, first, end)                                                   \
	UNIT_TEST(name, tcase_add_loop_test, (int)(first), (int)(end))
#define TEST_EACH(name, count) TEST_RANGE(name, 0, count)
#define TEST(name)             TEST_EACH(name, 1)

/* These pass only if the process ends in that way. */
#define TEST_EXITS(name, status) UNIT_TEST(name, tcase_add_exit_test, status)
#define TEST_ABORTS(name, count)                                                       \
	UNIT_TEST(name, tcase_add_loop_test_raise_signal, SIGABRT, 0, count)

/*
 * Milliseconds that a test waits for what must come. It ends a test that has failed,
 * and measures nothing. Like all times here, it is by the clock of test_clock.h.
 */
#define PATIENCE 30000

#endif
