/* An archive of regular files in the format ustar (POSIX, pax(1)), in memory. Pure. */
#ifndef CMONHA_REPORT_ARCHIVE_H
#define CMONHA_REPORT_ARCHIVE_H

#include <stdint.h>

#include "base/text.h"

/*
 * Appends a file of mode 0600 and of that second since the Epoch. The directory is cut
 * after 155 bytes, and the name, which may have slashes too, after 100.
 */
void archive_add(struct text *archive, const char *directory, const char *name,
    const struct text *content, int64_t second);

/* Appends the mark of its end. */
void archive_end(struct text *archive);

#endif
