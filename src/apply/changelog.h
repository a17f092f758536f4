/*
 * What people want to know of a generation: when it was made, by which version, what it
 * changed, and whether its files were edited since. It is noted in a file beside them,
 * on which no switch depends.
 */
#ifndef CMONHA_APPLY_CHANGELOG_H
#define CMONHA_APPLY_CHANGELOG_H

#include "plan/plan.h"
#include "deploy/machine.h"

/* Notes that the generation, `plan`, replaces `installed`. 0, or -1 after a message. */
int changelog_note(const struct machine *machine, int number,
    const struct plan *installed, const struct plan *plan);

/*
 * Appends in a few words what differs between the generation `from` and the next, which
 * `plan` has made: the keys ("allow, deadline"), or else the files. It names no value.
 */
void changelog_summarize(const struct machine *machine, int from,
    const struct plan *plan, struct text *words);

/* Says where the hand-made edits of a generation, `installed`, are kept after `plan`.
 */
void changelog_report_edits(const struct machine *machine, int number,
    const struct plan *installed, const struct plan *plan);

/*
 * The generation `wanted`, or with CHANGELOG_LATEST the latest with another cluster
 * file than the one in force: an upgrade makes one with the same. -1 after a message.
 */
#define CHANGELOG_LATEST   (-1)
#define CHANGELOG_SEE_LIST "see \"cmonha-ui rollback --list\""
int changelog_choose(const struct machine *machine, int wanted);

/* Appends time, version and change as columns. False if there is no such generation. */
#define CHANGELOG_COLUMNS "%-23s  %-7s  %s"
bool changelog_describe(const struct machine *machine, int number, struct text *line);

#endif
