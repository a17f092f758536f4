#include "watch/applied.h"

#include <stdlib.h>
#include <sys/stat.h>

#include "base/file.h"
#include "cluster/former.h"
#include "plan/plan.h"

/* Every file is replaced by a rename, which changes the time of its directory. */
void
applied_follow(struct applied *applied)
{
	struct problems ignored = {0};
	struct former former;
	struct stat status;
	char *name;

	if (stat(STATE_DIRECTORY, &status) < 0 ||
	    (status.st_mtim.tv_sec == applied->stamp.tv_sec &&
		status.st_mtim.tv_nsec == applied->stamp.tv_nsec))
		return;
	applied->stamp = status.st_mtim;
	name = file_read_line("", NODE_FILE, FILE_LIMIT);
	applied->self =
	    name && cluster_read_applied("", &applied->cluster, &ignored) == 0
		? cluster_node(&applied->cluster, name)
		: NULL;
	former_read("", &former);
	applied->asked_port = former_asked_port(&former, &applied->cluster);
	problems_free(&ignored);
	free(name);
}
