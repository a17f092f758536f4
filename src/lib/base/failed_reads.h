/*
 * Most readers take a file that they cannot read for a missing one, which is good
 * enough for a command. A daemon would keep that result long after its cause. So it
 * collects the failures of file_read(), however deep in the readers they occur:
 *
 *	COLLECT_FAILED_READS(failed);
 *
 *	read_settings(&next);
 *	if (!failed_reads_report(&failed))
 *		settings = next;
 *
 * A missing file is no failure.
 */
#ifndef CMONHA_BASE_FAILED_READS_H
#define CMONHA_BASE_FAILED_READS_H

#include "base/text.h"

struct failed_reads {
	int error;         /* the errno of the first failure; 0: there was none */
	struct text paths; /* a line for each failure */
	struct failed_reads *outer;
};

/*
 * Declares `name`, which collects this thread's failures until the end of the block.
 * Of nested collections only the innermost gets them.
 */
#define COLLECT_FAILED_READS(name)                                                     \
	AUTO(failed_reads)(name) = failed_reads_begin(&(name))
struct failed_reads failed_reads_begin(struct failed_reads *place);
void failed_reads_free(struct failed_reads *failed);

/* file_read() calls this when it fails. errno is the reason, and stays unchanged. */
void failed_reads_note(const char *path);

bool failed_reads_have(const struct failed_reads *failed, const char *path);

/* Returns whether a read has failed, and logs the first one that has. */
bool failed_reads_report(const struct failed_reads *failed);

#endif
