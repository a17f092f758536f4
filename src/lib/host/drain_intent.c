#include "host/drain_intent.h"

#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>

#include "base/file.h"
#include "base/paths.h"

/*
 * An intent's file counts only while it has a write lock, which only root can take. The
 * file is empty while its command claims the turn. Otherwise it is a hole of one byte,
 * which needs no disk space. The files of further commands have the suffixes .1, .2 and
 * so on without a gap. A new command gets a higher number than all that are still
 * running.
 */
#define INTENT_FILE RUNTIME_DIRECTORY "/drain-intent"
#define NUMBERED(root, number)                                                         \
	((number) ? PATH("%s" INTENT_FILE ".%d", root, number)                         \
		  : BELOW(root, INTENT_FILE))

struct entry {
	struct stat status;
	bool is_held;
};

/* Reads the state of the file with that number. Returns false if there is none. */
static bool
read_entry(const char *root, int number, struct entry *entry)
{
	AUTO_CLOSE int fd =
	    open(NUMBERED(root, number), O_RDONLY | O_NONBLOCK | O_CLOEXEC);
	struct flock lock = {.l_type = F_RDLCK};

	if (fd < 0 || fcntl(fd, F_OFD_GETLK, &lock) < 0 ||
	    fstat(fd, &entry->status) < 0)
		return false;
	entry->is_held = lock.l_type != F_UNLCK;
	return true;
}

/*
 * The new file is locked before others may open it, because any reader could take a
 * read lock, and so prevent the write lock.
 */
int
drain_intent_open(const char *root)
{
	const char *path = BELOW(root, INTENT_FILE ".new");
	struct flock lock = {.l_type = F_WRLCK};
	struct entry entry;
	int fd, number = 0;

	for (int i = 0; read_entry(root, i, &entry); i++)
		if (entry.is_held)
			number = i + 1;
	unlink(path);
	fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	if (fd < 0 || fcntl(fd, F_OFD_SETLK, &lock) < 0 || fchmod(fd, 0644) < 0 ||
	    rename(path, NUMBERED(root, number)) < 0) {
		log_warn("warning: other nodes will not wait for this drain: %s", path);
		close_descriptor(&fd);
	}
	return fd;
}

bool
drain_intent_is_behind(const char *root, int intent)
{
	struct stat own = {0};
	struct entry entry;

	fstat(intent, &own);
	for (int i = 0; read_entry(root, i, &entry); i++)
		if (entry.is_held)
			return entry.status.st_ino != own.st_ino;
	return false;
}

void
drain_intent_end_all(const char *root)
{
	int number = 0;

	while (unlink(NUMBERED(root, number)) == 0)
		number++;
}

bool
drain_intent_was_ended(int intent)
{
	struct stat status;

	return fstat(intent, &status) == 0 && status.st_nlink == 0;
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
	const char *turn = NULL;
	struct entry entry;

	for (int i = 0; read_entry(root, i, &entry); i++) {
		if (entry.is_held && entry.status.st_size == 0)
			return DRAIN_CLAIMED;
		if (entry.is_held)
			turn = DRAIN_WAITING;
	}
	return turn;
}
