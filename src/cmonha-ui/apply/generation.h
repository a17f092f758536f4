/*
 * All files of one apply are a numbered directory, and the link `current` says which is
 * in force: one rename(2) switches. The link `previous` exists from before the switch
 * until the services are verified, and is the target of a rollback. Generation 0 is
 * what was there before the first apply. A caller that writes must hold the machine's
 * lock. A function that returns -1 has logged an error.
 */
#ifndef CMONHA_APPLY_GENERATION_H
#define CMONHA_APPLY_GENERATION_H

#include "plan/plan.h"
#include "deploy/machine.h"

/*
 * The latest generations are kept, up to this number. Upgrades and repairs make
 * generations too, and must not push out what a rollback needs. So for each of the
 * latest changes of the configuration, the generations before and after it stay as
 * well; see generation_find_change().
 */
#define GENERATIONS_KEPT 10

/*
 * The path of a file in a generation lacks the machine's root, and that of the
 * directory has it.
 */
#define GENERATION_FILE(number, name) PATH(GENERATIONS "/%d/%s", number, name)
#define GENERATION_DIRECTORY(machine, number)                                          \
	PATH("%s" GENERATIONS "/%d", (machine)->root, number)

/* Returns the generation that a link names, or `otherwise` if the link is missing. */
int generation_number(const struct machine *machine, const char *link, int otherwise);

/*
 * Reads a generation, or the installed files, as a plan. The caller must call
 * plan_free() even after a failure.
 */
#define GENERATION_INSTALLED (-2)
int generation_read(const struct machine *machine, int number, struct plan *plan);
int
generation_write(const struct machine *machine, int number, const struct plan *plan);

/*
 * A generation keeps the administrator's templates that it was made with, for automatic
 * applies and rollbacks. Those made before version 0.6.0 have no directory of
 * templates.
 */
int generation_write_templates(
    const struct machine *machine, int number, const struct plan *plan);
bool generation_has_template(
    const struct machine *machine, int number, const struct plan_file *template);
bool generation_has_templates(
    const struct machine *machine, int number, const struct plan *plan);

/*
 * Returns the allocated directory, without the root, of the templates that a return to
 * the generation applies. If it records none, the present ones stay.
 */
char *generation_find_templates(const struct machine *machine, int number);

/*
 * A generation's configuration is its cluster file and its own templates. These compare
 * the one, the other, or both; templates that are not recorded equal any.
 * GENERATION_EDITED stands for the administrator's files.
 */
#define GENERATION_EDITED (-3)
bool generation_cluster_files_differ(const struct machine *machine, int a, int b);
bool generation_templates_differ(const struct machine *machine, int a, int b);
bool generation_differs(const struct machine *machine, int a, int b);

/*
 * An empty file marks a generation that "apply --cluster" has taken back, and one that
 * a rollback has made.
 */
#define GENERATION_ABORTED  "aborted"
#define GENERATION_ROLLBACK "rollback"
int generation_mark(const struct machine *machine, int number, const char *mark);
bool generation_has(const struct machine *machine, int number, const char *name);

/* Returns the latest generation before `number` that is kept, or -1. */
int generation_before(const struct machine *machine, int number);

struct generation_change {
	int earlier; /* the last generation with the former configuration, or -1 */
	int later;   /* the first one with the new configuration */
};

/*
 * Finds the change that has led to the configuration of generation `number`. Upgrades
 * and repairs make generations without one, and an aborted change does not count.
 */
struct generation_change
generation_find_change(const struct machine *machine, int number);

/*
 * A generation's note begins with the lines of changelog.h, and then has a checksum for
 * each rendered file. A file that has another checksum was edited after the apply.
 */
#define GENERATION_NOTE "about"
void generation_add_checksum(const struct plan_file *file, struct text *note);
bool generation_is_edited(const struct machine *machine, int number, const char *name);

/* Calls passwords_list() for the administrator's file and for all its copies. */
void generation_list_passwords(const struct machine *machine, struct text *list);

/*
 * Returns such a list, which the caller frees, if the file's new or applied template
 * inserts a password, or else NULL: masking a password such as "admin" in any other
 * file would only give it away.
 */
char *generation_find_inserted(const struct machine *machine, const struct plan *plan,
    const struct plan_file *file);

/*
 * Updates generation `number` from the installed files, and makes it the target of a
 * rollback.
 */
int generation_begin(
    const struct machine *machine, int number, const struct plan *installed);

/*
 * Switches to generation `number`, whose files are `plan`, and installs the targets.
 * The call can be repeated.
 */
int generation_use(const struct machine *machine, int number, const struct plan *plan);

/*
 * Makes the copies that may have a password unreadable for other accounts, also those
 * of earlier versions. No apply may be under way or interrupted.
 */
void generation_protect_copies(const struct machine *machine, int current);

/*
 * Makes generation `number` final, and deletes the generations that are later or too
 * old. If `number` is 0, it deletes all of them.
 */
int generation_finish(const struct machine *machine, int number);

#endif
