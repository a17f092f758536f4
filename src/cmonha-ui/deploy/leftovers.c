#include "deploy/leftovers.h"

#include <ftw.h>

#define OPEN_DIRECTORIES 4

static int
visit(const char *path, const struct stat *status, int kind, struct FTW *walk)
{
	const char *name = path + walk->base;

	(void)status;
	/* The generations are many, contain no key, and are pruned separately. */
	if (kind == FTW_D && walk->level == 1 && streq(name, "generations"))
		return FTW_SKIP_SUBTREE;
	if (kind == FTW_F && *name == '.' && ends_with(name, FILE_STAGED_SUFFIX))
		file_discard_abandoned(path);
	return FTW_CONTINUE;
}

/* The directory itself may be a link; no link inside it is followed. */
static void
discard_below(const struct machine *machine, const char *directory)
{
	const char *path = BELOW(machine->root, directory);

	if (!machine_leads_out(machine, path))
		nftw(BELOW(path, "/."), visit, OPEN_DIRECTORIES,
		    FTW_PHYS | FTW_ACTIONRETVAL);
}

static void
discard_dry_run(const struct machine *machine)
{
	const char *path = BELOW(machine->root, STAGED);
	AUTO_CLOSE int lock = -1;

	if (!file_has_entry(path) || machine_leads_out(machine, path))
		return;
	lock = file_lock(BELOW(machine->root, CLUSTER_LOCK));
	if (lock >= 0)
		file_remove_tree(path);
}

static void
discard_beside(const struct machine *machine, const char *target)
{
	AUTO_FREE char *staged = file_staged_name(BELOW(machine->root, target));

	if (file_has_entry(staged) && !machine_leads_out(machine, staged))
		file_discard_abandoned(staged);
}

void
leftovers_discard(const struct machine *machine, const struct cluster *cluster)
{
	discard_below(machine, CONFIG_DIRECTORY);
	discard_below(machine, STATE_DIRECTORY);
	discard_dry_run(machine);
	discard_below(machine, RUNTIME_DIRECTORY);
	/* "cmonha-ui certificate" writes the file wherever the cluster file has it. */
	if (*cluster->certificate)
		discard_beside(machine, cluster->certificate);
}
