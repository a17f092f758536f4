#include "base/file.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/failed_reads.h"
#include "base/file_place.h"

/* Each level of a tree that is being removed takes a descriptor and some stack. */
#define TREE_DEPTH_MAX 64

/* The kernel makes the links in these paths, and some of them lead to no name. */
static bool
is_of_kernel(const char *path)
{
	return starts_with(path, "/proc/") || starts_with(path, "/dev/fd/") ||
	       streq(path, "/dev/stdin");
}

int
file_open(const char *path, int flags)
{
	AUTO(file_place) place = FILE_PLACE_NONE;

	/* O_NONBLOCK: opening a FIFO must not block. */
	flags |= O_RDONLY | O_CLOEXEC | O_NONBLOCK;
	if (geteuid() != 0 || is_of_kernel(path))
		return open(path, flags);
	if (file_place_find(
		&place, path, flags & O_NOFOLLOW ? FILE_ENTRY : FILE_READABLE) < 0)
		return -1;
	return openat(place.directory, place.name, flags | O_NOFOLLOW);
}

int
file_read(const char *path, size_t limit, struct text *content)
{
	AUTO_CLOSE int fd = file_open(path, 0);

	if (fd >= 0 && file_read_descriptor(fd, limit, content) == 0)
		return 0;
	failed_reads_note(path);
	return -1;
}

char *
file_format_error(char *buffer, const char *path)
{
	AUTO(file_place) place = FILE_PLACE_NONE;
	AUTO_FREE char *reason = NULL;
	int error = errno;

	if (error == EPERM)
		file_place_find(&place, path, FILE_READABLE);
	errno = error;
	reason = file_place_explain(&place);
	return format_into(buffer, "%s", reason);
}

int
file_read_or_explain(const char *path, struct text *content, struct text *why)
{
	int error;

	if (file_read(path, FILE_LIMIT, content) == 0)
		return 0;
	error = errno;
	text_addf(why, "cannot read %s: %s", path, FILE_ERROR(path));
	errno = error;
	return -1;
}

int
file_read_descriptor(int fd, size_t limit, struct text *content)
{
	size_t start = content->length;
	struct stat status;
	ssize_t got;

	if (fstat(fd, &status) < 0)
		return -1;
	if (!S_ISREG(status.st_mode)) {
		errno = EISDIR;
		return -1;
	}
	do
		got = text_read(content, fd);
	while (got > 0 && content->length - start <= limit);
	if (got == 0)
		return 0;
	if (got > 0)
		errno = EFBIG;
	content->length = start;
	content->data[start] = '\0';
	return -1;
}

int
file_read_below(const char *root, const char *name, struct text *content)
{
	return file_read(BELOW(root, name), FILE_LIMIT, content);
}

char *
file_read_line(const char *root, const char *name, size_t limit)
{
	AUTO(text) content = {0};

	if (file_read(BELOW(root, name), limit, &content) < 0)
		return NULL;
	return copy_first_line(content.data);
}

char *
file_staged_name(const char *target)
{
	AUTO_FREE char *copy = copy_string(target);
	const char *slash = strrchr(target, '/');

	return format_string(
	    "%s/.%s" FILE_STAGED_SUFFIX, dirname(copy), slash ? slash + 1 : target);
}

/* As file_place_find() of the name itself, but after a message. */
static int
find_place(struct file_place *place, const char *path, const char *verb)
{
	AUTO_FREE char *why = NULL;

	if (file_place_find(place, path, FILE_ENTRY) == 0)
		return 0;
	if (!place->stranger)
		return log_warn("%s: cannot %s", path, verb);
	why = file_place_explain(place);
	return log_warnx("%s: cannot %s: %s", path, verb, why);
}

static int
flush_directory_of(const struct file_place *place)
{
	AUTO_CLOSE int fd =
	    openat(place->directory, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);

	return fd < 0 || fsync(fd) < 0
		   ? log_warn("%s: cannot flush its directory", place->path)
		   : 0;
}

int
file_write_descriptor(int fd, const struct text *content)
{
	for (size_t done = 0; done < content->length;) {
		ssize_t written = TEMP_FAILURE_RETRY(
		    write(fd, content->data + done, content->length - done));

		if (written < 0)
			return -1;
		done += (size_t)written;
	}
	return 0;
}

/* `lock` gets a descriptor, which keeps file_discard_abandoned() away until it is
 * closed. */
static int
write_at(const struct file_place *place, const char *path, const struct text *content,
    const struct stat *as, int *lock)
{
	int fd, result = 0;

	if (unlinkat(place->directory, place->name, 0) < 0 && errno != ENOENT)
		return log_warn("%s: cannot replace", path);
	/* Readable by the owner only, until owner and mode are set. */
	fd = openat(place->directory, place->name,
	    O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC, 0600);
	if (fd < 0)
		return log_warn("%s: cannot create", path);
	*lock = fcntl(fd, F_DUPFD_CLOEXEC, 0);
	flock(*lock, LOCK_EX | LOCK_NB);
	if ((geteuid() == 0 && fchown(fd, as->st_uid, as->st_gid) < 0) ||
	    fchmod(fd, as->st_mode) < 0 || file_write_descriptor(fd, content) < 0 ||
	    fsync(fd) < 0)
		result = log_warn("%s: cannot write", path);
	if (close(fd) < 0 && result == 0)
		result = log_warn("%s: cannot write", path);
	if (result < 0)
		unlinkat(place->directory, place->name, 0);
	return result;
}

int
file_rename(const char *from, const char *to)
{
	AUTO(file_place) old = FILE_PLACE_NONE, new = FILE_PLACE_NONE;

	if (find_place(&old, from, "rename") < 0 || find_place(&new, to, "create") < 0)
		return -1;
	if (renameat(old.directory, old.name, new.directory, new.name) < 0)
		return log_warn("%s: cannot rename to %s", from, to);
	return flush_directory_of(&new);
}

bool
file_exists(const char *path)
{
	return access(path, F_OK) == 0 || (errno != ENOENT && errno != ENOTDIR);
}

bool
file_has_entry(const char *path)
{
	return lstat(path, &(struct stat){0}) == 0;
}

uint64_t
file_stamp(const char *path)
{
	struct stat is;

	if (stat(path, &is) < 0)
		return 0;

	uint64_t parts[] = {
	    is.st_dev, is.st_ino, is.st_size, is.st_mtim.tv_sec, is.st_mtim.tv_nsec};

	return text_sum(&(struct text){.data = (char *)parts, .length = sizeof(parts)},
	    TEXT_SUM_START);
}

int
file_remove(const char *path)
{
	AUTO(file_place) place = FILE_PLACE_NONE;

	if (!file_has_entry(path) && (errno == ENOENT || errno == ENOTDIR))
		return 0;
	if (find_place(&place, path, "remove") < 0)
		return -1;
	if (unlinkat(place.directory, place.name, 0) == 0)
		return flush_directory_of(&place);
	return errno == ENOENT ? 0 : log_warn("%s: cannot remove", path);
}

int
file_discard_staged(const char *target)
{
	AUTO_FREE char *staged = file_staged_name(target);

	return file_has_entry(staged) ? file_remove(staged) : 0;
}

/* An empty one holds nothing, and its writer may be about to lock it. */
int
file_discard_abandoned(const char *staged)
{
	AUTO_CLOSE int fd = file_open(staged, O_NOFOLLOW);
	struct stat status;

	if (fd < 0 || fstat(fd, &status) < 0 || !S_ISREG(status.st_mode) ||
	    status.st_size == 0 ||
	    (flock(fd, LOCK_SH | LOCK_NB) < 0 && errno == EWOULDBLOCK))
		return 0;
	return file_remove(staged);
}

/* Renames what is staged to `path`, which is in the same directory. */
static int
install_staged(const struct file_place *staged, const char *path)
{
	const char *slash = strrchr(path, '/');

	if (renameat(staged->directory, staged->name, staged->directory,
		slash ? slash + 1 : path) == 0)
		return flush_directory_of(staged);
	log_warn("%s: cannot rename to %s", staged->path, path);
	unlinkat(staged->directory, staged->name, 0);
	return -1;
}

int
file_replace_as(
    const char *path, const struct text *content, mode_t mode, uid_t owner, gid_t group)
{
	AUTO_FREE char *staged = file_staged_name(path);
	AUTO(file_place) place = FILE_PLACE_NONE;
	AUTO_CLOSE int lock = -1;

	if (find_place(&place, staged, "create") < 0 ||
	    write_at(&place, staged, content,
		&(struct stat){.st_mode = mode, .st_uid = owner, .st_gid = group},
		&lock) < 0)
		return -1;
	return install_staged(&place, path);
}

int
file_replace(const char *path, const struct text *content, mode_t mode)
{
	return file_replace_as(path, content, mode, geteuid(), getegid());
}

int
file_replace_link(const char *path, const char *to)
{
	AUTO_FREE char *staged = file_staged_name(path);
	AUTO(file_place) place = FILE_PLACE_NONE;

	if (find_place(&place, staged, "create") < 0)
		return -1;
	unlinkat(place.directory, place.name, 0);
	if (symlinkat(to, place.directory, place.name) < 0)
		return log_warn("%s: cannot create", staged);
	return install_staged(&place, path);
}

int
file_lock(const char *path)
{
	int fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
	struct stat status;

	/* Whoever can open the file can hold the lock, and flock(1) creates it so. */
	if (fd >= 0 && fstat(fd, &status) == 0 && status.st_mode & (S_IRWXG | S_IRWXO))
		fchmod(fd, 0600);
	if (fd >= 0 && TEMP_FAILURE_RETRY(flock(fd, LOCK_EX | LOCK_NB)) < 0)
		close_descriptor(&fd);
	return fd;
}

/* Works like file_list() on an open directory, or on -1. */
static char *
list_descriptor(int directory)
{
	struct dirent **entries = NULL;
	int count =
	    directory < 0 ? 0 : scandirat(directory, ".", &entries, NULL, alphasort);
	struct text names = {0};

	text_reserve(&names, 0);
	for (int i = 0; i < count; i++) {
		if (!streq(entries[i]->d_name, ".") && !streq(entries[i]->d_name, ".."))
			text_addf(&names, "%s/", entries[i]->d_name);
		free(entries[i]);
	}
	free(entries);
	return names.data;
}

/*
 * Each directory is held open while it is emptied, so its owner gains nothing by
 * exchanging it for a link. `path` serves only for messages.
 */
static void
remove_at(int parent, const char *name, const char *path, int depth)
{
	AUTO_CLOSE int directory =
	    openat(parent, name, O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
	AUTO_FREE char *names =
	    list_descriptor(depth < TREE_DEPTH_MAX ? directory : -1);

	FOR_EACH_WORD (entry, names, "/")
		remove_at(directory, entry, PATH("%s/%s", path, entry), depth + 1);
	if (unlinkat(parent, name, directory < 0 ? 0 : AT_REMOVEDIR) < 0 &&
	    errno != ENOENT)
		log_warn("%s: cannot remove", path);
}

void
file_remove_tree(const char *path)
{
	AUTO(file_place) place = FILE_PLACE_NONE;

	if (file_has_entry(path) && find_place(&place, path, "remove") == 0)
		remove_at(place.directory, place.name, path, 0);
}

int
file_make_directories(const char *path)
{
	AUTO_FREE char *inside = format_string("%s/", path);

	return file_make_parents(inside);
}

int
file_make_parents(const char *path)
{
	AUTO_FREE char *copy = copy_string(path);

	for (char *at = copy; *at && (at = strchr(at + 1, '/')); *at = '/') {
		AUTO(file_place) place = FILE_PLACE_NONE;

		*at = '\0';
		if (file_has_entry(copy))
			continue;
		if (find_place(&place, copy, "create") < 0)
			return -1;
		if (mkdirat(place.directory, place.name, 0755) < 0 && errno != EEXIST)
			return log_warn("%s: cannot create", copy);
	}
	return 0;
}

char *
file_list(const char *directory)
{
	AUTO_CLOSE int fd = file_open(directory, O_DIRECTORY);

	return list_descriptor(fd);
}
