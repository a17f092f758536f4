#include "remote/kept_keys.h"

#include <ftw.h>

#include "certificate/pem_bundle.h"
#include "remote/change.h"
#include "remote/dry_run.h"

#define OPEN_DIRECTORIES 4

static int
name_key(const char *path, const struct stat *status, int kind, struct FTW *walk)
{
	AUTO_SECRET content = {0};

	(void)status;
	(void)walk;
	if (kind == FTW_F && file_read(path, FILE_LIMIT, &content) == 0 &&
	    pem_has_key(&content))
		log_info(
		    "%s has a private key, and is kept unless you purge the package; "
		    "delete it if you no longer need it",
		    path);
	return 0;
}

void
kept_keys_settle(const struct machine *machine)
{
	file_remove_tree(BELOW(machine->root, STAGED));
	nftw(BELOW(machine->root, REPLACED_DIRECTORY), name_key, OPEN_DIRECTORIES,
	    FTW_PHYS);
	nftw(BELOW(machine->root, CONFIG_DIRECTORY), name_key, OPEN_DIRECTORIES,
	    FTW_PHYS);
}
