/*
 * The clock of every unit test, and of the product's code and libcurl in it. It takes
 * the place of CLOCK_MONOTONIC and times poll(2), in forked processes too.
 *
 * It runs only while all threads and descendants of the program are asleep. Work takes
 * no time on it, and neither does a wait for a processor or a disk, or SIGSTOP. So on
 * any machine a reply that nothing delays comes before its deadline, a duration is
 * what the code has chosen to wait, and after a pause the others have nothing to do.
 *
 * A loop that waits for time to pass must therefore sleep: see test_clock_pause().
 * The kernel's own timers, and programs that a test executes, keep the real time.
 */
#ifndef CMONHA_UNIT_TEST_CLOCK_H
#define CMONHA_UNIT_TEST_CLOCK_H

/* main() calls these before and after all tests. */
void test_clock_start(void);
void test_clock_stop(void);

/* Returns when all other threads and processes sleep, a few milliseconds later. */
void test_clock_pause(void);

/* Lets this time pass at once, as for a machine that was suspended. */
void test_clock_jump(int milliseconds);

/* From now on time(2) returns the same second in this test. It can be a fixture. */
void test_clock_hold_date(void);

#endif
