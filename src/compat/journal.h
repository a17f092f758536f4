/* Versions before 0.5.0 kept the way back in a journal. One may still be there. */
#ifndef CMONHA_COMPAT_JOURNAL_H
#define CMONHA_COMPAT_JOURNAL_H

#include "deploy/machine.h"

#define JOURNAL_FILE STATE_DIRECTORY "/journal"

/* Restores its files and deletes it. 0, also without one; or -1 after a message. */
int journal_undo(const struct machine *machine);

#endif
