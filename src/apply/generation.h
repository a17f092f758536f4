/*
 * All files of one apply are a numbered directory, and the link `current` says which is
 * in force: one rename(2) switches. The link `previous` exists from before the switch
 * until the services are verified, and is the way back. Generation 0 is what was there
 * before the first. Who writes holds the machine's lock; -1 follows a message.
 */
#ifndef CMONHA_APPLY_GENERATION_H
#define CMONHA_APPLY_GENERATION_H

#include "plan/plan.h"
#include "deploy/machine.h"

#define GENERATIONS_KEPT 10

/*
 * The path of a file in a generation lacks the machine's root, and that of the
 * directory has it.
 */
#define GENERATION_FILE(number, name) PATH(GENERATIONS "/%d/%s", number, name)
#define GENERATION_DIRECTORY(machine, number)                                          \
	PATH("%s" GENERATIONS "/%d", (machine)->root, number)

/* The generation that a link names; `otherwise` without the link. */
int generation_number(const struct machine *machine, const char *link, int otherwise);

/* A generation, or what is at the targets, as a plan. plan_free() it in all cases. */
#define GENERATION_INSTALLED (-2)
int generation_read(const struct machine *machine, int number, struct plan *plan);
int
generation_write(const struct machine *machine, int number, const struct plan *plan);

/*
 * A generation keeps the administrator's templates that it was made with, for automatic
 * applies. Those of versions before 0.6.0 lack their directory.
 */
int generation_write_templates(
    const struct machine *machine, int number, const struct plan *plan);
bool generation_has_template(
    const struct machine *machine, int number, const struct plan_file *template);
bool generation_has_templates(
    const struct machine *machine, int number, const struct plan *plan);

/* Makes `number`, brought up to date with what is installed, the way back. */
int generation_begin(
    const struct machine *machine, int number, const struct plan *installed);

/* Switches to it, whose files are `plan`, and derives the targets. Can be repeated. */
int generation_use(const struct machine *machine, int number, const struct plan *plan);

/* Makes `number` final, and deletes later and too old generations; with 0, all. */
int generation_finish(const struct machine *machine, int number);

#endif
