/*
 * Tells the user what a command waits for, once that has taken WAITING_MS:
 *
 *	WAITING("the page at %s", url);
 *
 * prints "still waiting for the page at …" as log_info() does, once, unless the
 * enclosing block has ended by then. A thread keeps the time, so the block may wait in
 * any way, but it must not ask the user a question. Blocks may be nested.
 */
#ifndef CMONHA_BASE_WAITING_H
#define CMONHA_BASE_WAITING_H

#include "base/log.h"

#define WAITING_MS 3000

#define WAITING(...) WAITING_AT(__LINE__, __VA_ARGS__)

/* The line makes the variable's name unique. It takes two steps to expand it. */
#define WAITING_AT(line, ...) WAITING_NAMED(line, __VA_ARGS__)
#define WAITING_NAMED(line, ...)                                                       \
	__attribute__((cleanup(waiting_end), unused)) struct waiting *waiting_##line = \
	    waiting_begin(__VA_ARGS__)

struct waiting;

/* Without this call nothing is printed, as daemons and output for programs require. */
void waiting_enable(void);

/* These are for a wait that is no block. The second sets the pointer to NULL. */
struct waiting *waiting_begin(const char *format, ...) PRINTF_LIKE(1, 2);
void waiting_end(struct waiting **waiting);

#endif
