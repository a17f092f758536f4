#include "apply/rollback_target.h"

#include "apply/changelog.h"
#include "apply/generation.h"
#include "base/file.h"
#include "deploy/managed_file.h"
#include "cluster/finding.h"
#include "plan/applied.h"

/* The part of a change that a rollback leaves in force. */
struct remainder {
	struct text files;
	struct text commands; /* these restore the templates, and each ends with "&&" */
	bool has_passwords;
};

static void
remainder_free(struct remainder *remainder)
{
	text_free(&remainder->files);
	text_free(&remainder->commands);
}

static bool
has_file(const struct machine *machine, int number, const char *name)
{
	return machine_has(machine, GENERATION_FILE(number, name));
}

static bool
differs(const struct machine *machine, int earlier, int later, const char *name)
{
	AUTO(plan_file) before = {0}, after = {0};

	managed_file_read(machine, GENERATION_FILE(earlier, name), &before);
	managed_file_read(machine, GENERATION_FILE(later, name), &after);
	return before.wanted != after.wanted ||
	       !text_equal(&before.content, &after.content);
}

static void
compare_template(const struct machine *machine, int earlier, int later,
    const char *name, struct remainder *remainder)
{
	AUTO_FREE char *path = format_string("templates/%s", name);

	if (!differs(machine, earlier, later, path))
		return;
	text_add_item(&remainder->files, path);
	if (has_file(machine, earlier, path))
		text_addf(&remainder->commands, "cp %s " TEMPLATES_OWN "/ && ",
		    GENERATION_FILE(earlier, path));
	else
		text_addf(&remainder->commands, "rm " TEMPLATES_OWN "/%s && ", name);
}

static bool
read_hash(const struct machine *machine, int number, const char *user,
    char hash[static PASSWORD_WORDS_MAX])
{
	AUTO(text) content = {0};

	file_read_below(machine->root, GENERATION_FILE(number, "users.cfg"), &content);
	file_read_below(
	    machine->root, GENERATION_FILE(number, "haproxy.cfg"), &content);
	return passwords_installed(user, &content, hash);
}

/*
 * The copies of stats.passwords do not tell, since generation_begin() updates the
 * earlier one.
 */
static bool
has_new_password(
    const struct machine *machine, int earlier, int later, const char *user)
{
	char before[PASSWORD_WORDS_MAX], after[PASSWORD_WORDS_MAX];

	return read_hash(machine, earlier, user, before) &&
	       read_hash(machine, later, user, after) && !streq(before, after);
}

/* Generations from before version 0.6.0 do not record the administrator's files. */
static void
find_remainder(
    const struct machine *machine, int earlier, int later, struct remainder *remainder)
{
	AUTO(plan) plan = {0};

	if (!has_file(machine, earlier, "templates") ||
	    !has_file(machine, later, "templates"))
		return;
	plan_begin(&plan);
	FOR_EACH_FILE (file, &plan)
		compare_template(machine, earlier, later, file->name, remainder);
	compare_template(machine, earlier, later, NO_LEADER_PAGE, remainder);
	remainder->has_passwords = has_new_password(machine, earlier, later, "admin") ||
				   has_new_password(machine, earlier, later, "stats");
	if (remainder->has_passwords)
		text_add_item(&remainder->files, "stats.passwords");
}

/*
 * The advice names `number`, the generation whose cluster file is to stay, because
 * "apply --cluster" would also send an edit or the change that is rolled back.
 */
static void
report_remainder(const struct remainder *remainder, const char *extent, int number)
{
	log_warnx(
	    "the last change was %s to %s, which a rollback keeps. To undo that, %srun: %scmonha-ui rollback --cluster %d",
	    extent, remainder->files.data,
	    remainder->has_passwords ? "write the former passwords into " PASSWORDS_FILE
				       ", and "
				     : "",
	    text_string(&remainder->commands), number);
}

/* Returns the latest generation before `number` that was not aborted, or -1. */
static int
find_previous(const struct machine *machine, int number)
{
	for (int earlier = number - 1;
	     earlier >= 0 && earlier > number - GENERATIONS_KEPT; earlier--)
		if (has_file(machine, earlier, "cluster.conf") &&
		    !changelog_is_aborted(machine, earlier))
			return earlier;
	return -1;
}

/* Returns whether the file was written after the generation. */
static bool
is_later(const struct machine *machine, const char *path, int number)
{
	const char *made = GENERATION_FILE(number, "cluster.conf");
	struct stat file, generation;

	return *path && stat(BELOW(machine->root, path), &file) == 0 &&
	       stat(BELOW(machine->root, made), &generation) == 0 &&
	       file.st_mtime > generation.st_mtime;
}

/*
 * Returns why the administrator may not want all nodes to undo the change from the
 * generation `earlier` to `later`, or NULL. Another administrator may have undone a
 * change already, and what came after a change is more likely to be meant.
 */
static const char *
find_doubt(const struct machine *machine, int earlier, int later, int current)
{
	AUTO_FREE struct applied *applied = applied_read(machine->root);

	for (int before = earlier; (before = find_previous(machine, before)) >= 0;)
		if (!differs(machine, before, current, "cluster.conf"))
			return "the last change was itself a return to an earlier file";
	for (int number = later + 1; number < current; number++)
		if (changelog_is_aborted(machine, number) &&
		    differs(machine, earlier, number, "cluster.conf"))
			return "the last attempt at a change was aborted, and needs no rollback";
	if (!cluster_is_applied(machine->root, BELOW(machine->root, CLUSTER_FILE)))
		return CLUSTER_FILE " has an edit that is not applied";
	/* A node that is no proxy serves no certificate. */
	if (is_later(machine, SERVED_CERTIFICATE, later) ||
	    is_later(machine, applied->cluster.certificate, later))
		return "the certificate is newer than the last change, and a rollback keeps it";
	return NULL;
}

/*
 * Upgrades and repairs make generations in which the administrator has changed nothing.
 */
static int
choose_latest(const struct machine *machine, int current, bool is_for_all)
{
	AUTO(remainder) remainder = {0};
	int earlier, later = current;
	const char *doubt;

	for (; (earlier = find_previous(machine, later)) >= 0 &&
	       !differs(machine, earlier, later, "cluster.conf");
	     later = earlier)
		if (!remainder.files.length)
			find_remainder(machine, earlier, later, &remainder);
	if (remainder.files.length) {
		report_remainder(&remainder, "only", current);
		if (earlier >= 0)
			log_info(
			    "nothing was changed; to return to the older cluster file instead, run: cmonha-ui rollback %s%d",
			    is_for_all ? "--cluster " : "", earlier);
		return -1;
	}
	if (earlier < 0)
		return log_warnx(
		    "no earlier generation has another cluster file; " ROLLBACK_SEE_LIST);
	doubt = is_for_all ? find_doubt(machine, earlier, later, current) : NULL;
	if (doubt)
		return log_warnx(
		    "%s, so the command needs a number; " ROLLBACK_SEE_LIST "\n"
		    "generation %d is in force here, and generation %d was in force before the last change\n"
		    "to give all nodes the cluster file of one of them, run \"cmonha-ui rollback --cluster NUMBER\" here",
		    doubt, current, earlier);
	find_remainder(machine, earlier, later, &remainder);
	if (remainder.files.length)
		report_remainder(&remainder, "also", earlier);
	return earlier;
}

int
rollback_target_choose(const struct machine *machine, int wanted)
{
	int current = generation_number(machine, CURRENT_LINK, 0);

	if (current == 0 && !machine_has(machine, CLUSTER_FILE_APPLIED))
		return log_warnx(
		    "no cluster file is applied on this host, so there is nothing to roll back: " REMEDY_NEW_NODE);
	if (wanted == ROLLBACK_LATEST)
		return choose_latest(machine, current, false);
	if (wanted > current || !has_file(machine, wanted, "cluster.conf"))
		return log_warnx(
		    "there is no generation %d; " ROLLBACK_SEE_LIST, wanted);
	return wanted;
}

int
rollback_target_choose_for_all(const struct machine *machine, int wanted)
{
	int current = generation_number(machine, CURRENT_LINK, 0);

	if (wanted != ROLLBACK_LATEST || current == 0)
		return rollback_target_choose(machine, wanted);
	if (machine_has(machine, ROLLED_BACK_FILE))
		return rollback_target_choose(machine, current);
	return choose_latest(machine, current, true);
}
