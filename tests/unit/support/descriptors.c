#include "descriptors.h"

#include <fcntl.h>
#include <sys/resource.h>

static struct rlimit usual;

int
descriptors_count(void)
{
	int count = 0;

	for (int fd = 0; fd < 256; fd++)
		count += fcntl(fd, F_GETFD) >= 0;
	return count;
}

void
descriptors_exhaust(void)
{
	getrlimit(RLIMIT_NOFILE, &usual);
	setrlimit(RLIMIT_NOFILE, &(struct rlimit){3, usual.rlim_max});
}

void
descriptors_restore(void)
{
	setrlimit(RLIMIT_NOFILE, &usual);
}
