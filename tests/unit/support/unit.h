/*
 * Every Check program defines one suite; unit.c runs it.
 */
#ifndef CMONHA_UNIT_H
#define CMONHA_UNIT_H

#include <check.h>

Suite *unit_suite(void);

/*
 * Milliseconds that a test waits for what must come. It ends a test that has failed,
 * and measures nothing. Like all times here, it is by the clock of test_clock.h.
 */
#define PATIENCE 30000

#endif
