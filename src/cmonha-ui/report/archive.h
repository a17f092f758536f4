/*
 * Builds an archive of regular files in memory, in the ustar format (POSIX, pax(1)).
 * The functions are pure.
 */
#ifndef CMONHA_REPORT_ARCHIVE_H
#define CMONHA_REPORT_ARCHIVE_H

#include <stdint.h>

#include "base/text.h"

/*
 * Appends a file with mode 0600 and the modification time `second`, counted from the
 * Epoch. The directory is truncated to 155 bytes, and the name, which may contain
 * slashes too, to 100.
 */
void archive_add(struct text *archive, const char *directory, const char *name,
    const struct text *content, int64_t second);

/* Appends the end-of-archive marker. */
void archive_end(struct text *archive);

#endif
