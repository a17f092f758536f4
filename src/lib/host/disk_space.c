#include "host/disk_space.h"

#include <stdint.h>
#include <sys/param.h>

#include "cluster/finding.h"

#define MEGABYTE        UINT64_C(1000000)
#define MEGABYTES_MOST  100
#define INODES_AT_LEAST 50

void
disk_space_judge(
    const struct statvfs *space, const char *directory, bool *is_full, json_t *findings)
{
	uint64_t percent = (uint64_t)space->f_blocks * space->f_frsize / 100 / MEGABYTE;
	uint64_t megabytes = MIN(percent + 1, MEGABYTES_MOST);
	uint64_t factor = *is_full ? 2 : 1;
	/*
	 * Root's reserve is excluded. Some file systems count neither blocks nor
	 * inodes.
	 */
	bool lacks_bytes =
	    space->f_blocks &&
	    (uint64_t)space->f_bavail * space->f_frsize < factor * megabytes * MEGABYTE;
	bool lacks_inodes =
	    space->f_files && space->f_favail < factor * INODES_AT_LEAST;

	*is_full = lacks_bytes || lacks_inodes;
	if (lacks_bytes)
		finding_add(findings, "full", NULL,
		    "there is less than %d MB of space for %s", (int)(2 * megabytes),
		    directory);
	else if (lacks_inodes)
		finding_add(findings, "full", NULL,
		    "the file system of %s has almost no inodes left", directory);
}
