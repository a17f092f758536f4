#include "host/drain_intent.h"

#include <fcntl.h>
#include <sys/stat.h>

#include "base/file.h"
#include "base/paths.h"

/*
 * The file counts only while it has a write lock, which only root can take. It is empty
 * while the command claims the turn. Otherwise it is a hole of one byte, which needs no
 * disk space.
 */
#define INTENT_FILE RUNTIME_DIRECTORY "/drain-intent"

/* A new file is locked before others may open it, since a reader could prevent that. */
int
drain_intent_open(const char *root)
{
	const char *path = BELOW(root, INTENT_FILE);
	struct flock lock = {.l_type = F_WRLCK};
	int fd;

	unlink(path);
	fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	if (fd < 0 || fcntl(fd, F_OFD_SETLK, &lock) < 0 || fchmod(fd, 0644) < 0) {
		log_warn("warning: other nodes will not wait for this drain: %s", path);
		close_descriptor(&fd);
	}
	return fd;
}

void
drain_intent_set(int intent, bool claims)
{
	if (intent >= 0 && ftruncate(intent, claims ? 0 : 1) < 0)
		log_warn("warning: cannot update " INTENT_FILE);
}

const char *
drain_intent_read(const char *root)
{
	AUTO_CLOSE int fd =
	    open(BELOW(root, INTENT_FILE), O_RDONLY | O_NONBLOCK | O_CLOEXEC);
	struct flock lock = {.l_type = F_RDLCK};
	struct stat status;

	if (fd < 0 || fcntl(fd, F_OFD_GETLK, &lock) < 0 || lock.l_type == F_UNLCK ||
	    fstat(fd, &status) < 0)
		return NULL;
	return status.st_size == 0 ? DRAIN_CLAIMED : DRAIN_WAITING;
}
