/*
 * Versions before 0.5.0 kept their rollback data in a journal, which may still exist.
 */
#ifndef CMONHA_COMPAT_JOURNAL_H
#define CMONHA_COMPAT_JOURNAL_H

#include "deploy/machine.h"

#define JOURNAL_FILE STATE_DIRECTORY "/journal"

/*
 * Restores the files in the journal, and deletes the journal. Returns 0, even if there
 * is none, or -1 after logging an error.
 */
int journal_undo(const struct machine *machine);

#endif
