#include "base/file.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <libgen.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

char *
file_format_path(char *buffer, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(buffer, PATH_MAX + 1, format, arguments);
	va_end(arguments);
	return buffer;
}

int
file_read(const char *path, size_t limit, struct text *content)
{
	/* O_NONBLOCK: opening a FIFO must not block. */
	AUTO_CLOSE int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);

	return fd < 0 ? -1 : file_read_descriptor(fd, limit, content);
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

static int
flush_directory_of(const char *path)
{
	AUTO_FREE char *copy = copy_string(path);
	const char *directory = dirname(copy);
	AUTO_CLOSE int fd = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);

	return fd < 0 || fsync(fd) < 0 ? log_warn("%s: cannot flush", directory) : 0;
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

int
file_write(
    const char *path, const struct text *content, mode_t mode, uid_t owner, gid_t group)
{
	int fd;

	if (unlink(path) < 0 && errno != ENOENT)
		return log_warn("%s: cannot replace", path);
	/* Readable by the owner only, until owner and mode are set. */
	fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC, 0600);
	if (fd < 0)
		return log_warn("%s: cannot create", path);
	if ((geteuid() == 0 && fchown(fd, owner, group) < 0) || fchmod(fd, mode) < 0 ||
	    file_write_descriptor(fd, content) < 0 || fsync(fd) < 0) {
		log_warn("%s: cannot write", path);
		close(fd);
		unlink(path);
		return -1;
	}
	if (close(fd) < 0) {
		log_warn("%s: cannot write", path);
		unlink(path);
		return -1;
	}
	return 0;
}

int
file_rename(const char *from, const char *to)
{
	if (rename(from, to) < 0)
		return log_warn("%s: cannot rename to %s", from, to);
	return flush_directory_of(to);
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
	if (unlink(path) == 0)
		return flush_directory_of(path);
	return errno == ENOENT || errno == ENOTDIR
		   ? 0
		   : log_warn("%s: cannot remove", path);
}

int
file_replace_as(
    const char *path, const struct text *content, mode_t mode, uid_t owner, gid_t group)
{
	AUTO_FREE char *staged = file_staged_name(path);
	int result = file_write(staged, content, mode, owner, group);

	if (result == 0 && (result = file_rename(staged, path)) < 0)
		unlink(staged);
	return result;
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
	int result = -1;

	unlink(staged);
	if (symlink(to, staged) < 0)
		log_warn("%s: cannot create", staged);
	else if ((result = file_rename(staged, path)) < 0)
		unlink(staged);
	return result;
}

static int
remove_entry(const char *path, const struct stat *status, int kind, struct FTW *walk)
{
	(void)status;
	(void)kind;
	(void)walk;
	if (remove(path) < 0)
		log_warn("%s: cannot remove", path);
	return 0;
}

void
file_remove_tree(const char *path)
{
	nftw(path, remove_entry, 4, FTW_DEPTH | FTW_PHYS);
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
		*at = '\0';
		if (mkdir(copy, 0755) < 0 && errno != EEXIST)
			return log_warn("%s: cannot create", copy);
	}
	return 0;
}

char *
file_list(const char *directory)
{
	DIR *stream = opendir(directory);
	struct text names = {0};

	text_reserve(&names, 0);
	for (const struct dirent *entry; stream && (entry = readdir(stream));)
		if (!streq(entry->d_name, ".") && !streq(entry->d_name, ".."))
			text_addf(&names, "%s/", entry->d_name);
	if (stream)
		closedir(stream);
	return names.data;
}
