#include "base/file_place.h"

#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>

#include "base/paths.h"
#include "base/text.h"

#define LINKS_MAX 40 /* the kernel's limit; see path_resolution(7) */

void
file_place_free(struct file_place *place)
{
	close_descriptor(&place->directory);
}

static int
fail(int error)
{
	errno = error;
	return -1;
}

/*
 * Returns whether links of `owner` are followed. In a user namespace, links owned by
 * the host's root have the same user ID as "/".
 */
static bool
is_trusted(uid_t owner)
{
	struct stat top;

	return owner == 0 || geteuid() != 0 ||
	       (stat("/", &top) == 0 && owner == top.st_uid);
}

/*
 * Returns whether `owner` owns the generated files. "chown -R" on the configuration
 * gives away the links to those files, which the services must still read. Following
 * such links risks nothing, since their owner decides anyway what the services run as
 * root.
 */
static bool
owns_services(uid_t owner)
{
	struct stat status;

	return lstat(GENERATIONS, &status) == 0 && status.st_uid == owner;
}

static int
start_at(struct file_place *place, const char *directory)
{
	close_descriptor(&place->directory);
	place->directory = open(directory, O_PATH | O_DIRECTORY | O_CLOEXEC);
	snprintf(place->path, sizeof(place->path), "%s", *directory == '/' ? "" : ".");
	return place->directory < 0 ? -1 : 0;
}

/* Moves the first name of `rest` to the place. Returns what follows it, or NULL. */
static const char *
append_name(struct file_place *place, const char *rest)
{
	const char *name = rest + strspn(rest, "/");
	size_t length = strcspn(name, "/"), used = strlen(place->path);

	if (length > NAME_MAX || used + length + sizeof("/.") > sizeof(place->path)) {
		errno = ENAMETOOLONG;
		return NULL;
	}
	snprintf(place->name, sizeof(place->name), "%.*s", length ? (int)length : 1,
	    length ? name : ".");
	snprintf(place->path + used, sizeof(place->path) - used, "/%s", place->name);
	return name + length;
}

static void
drop_name(struct file_place *place)
{
	char *slash = strrchr(place->path, '/');

	if (slash)
		*slash = '\0';
}

/*
 * Makes `directory` the place's directory, and takes ownership of the descriptor. An
 * absolute path stays free of "." and "..".
 */
static void
enter(struct file_place *place, int *directory)
{
	bool goes_up = streq(place->name, "..") && *place->path == '/';

	if (goes_up || streq(place->name, "."))
		drop_name(place);
	if (goes_up)
		drop_name(place);
	close_descriptor(&place->directory);
	place->directory = *directory;
	*directory = -1;
}

/*
 * Returns the path that remains if the link is followed, or NULL. The caller frees it.
 */
static char *
follow(struct file_place *place, int link, const char *rest)
{
	char to[PATH_MAX] = "";

	if (readlinkat(link, "", to, sizeof(to) - 1) < 0)
		return NULL;
	drop_name(place);
	if (*to == '/' && start_at(place, "/") < 0)
		return NULL;
	return format_string("%s%s", to, rest);
}

/*
 * Opens the place's name without following a link. A name that is not the last is tried
 * with O_DIRECTORY, without which the kernel would not trigger an automount.
 */
static int
open_entry(const struct file_place *place, bool is_last)
{
	const int flags = O_PATH | O_NOFOLLOW | O_CLOEXEC;
	int entry =
	    openat(place->directory, place->name, flags | (is_last ? 0 : O_DIRECTORY));

	return entry < 0 && errno == ENOTDIR
		   ? openat(place->directory, place->name, flags)
		   : entry;
}

/*
 * Resolves `path`. `tolerated` is the one other account whose links are followed, or 0.
 */
static int
walk(struct file_place *place, const char *path, bool follows_last, uid_t tolerated)
{
	AUTO_FREE char *whole = copy_string(path);
	const char *rest = whole;

	if (!*path)
		return fail(ENOENT);
	if (start_at(place, *path == '/' ? "/" : ".") < 0)
		return -1;
	for (int links = 0; (rest = append_name(place, rest));) {
		AUTO_CLOSE int entry = -1;
		struct stat status;
		char *next;

		if (!*rest && !follows_last)
			return 0;
		entry = open_entry(place, !*rest);
		if (entry < 0 || fstat(entry, &status) < 0)
			return errno == ENOENT && !*rest && !tolerated ? 0 : -1;
		if (!S_ISLNK(status.st_mode) && !*rest)
			return !tolerated || status.st_uid == tolerated ||
				       owns_services(tolerated)
				   ? 0
				   : fail(EPERM);
		if (S_ISDIR(status.st_mode)) {
			enter(place, &entry);
			continue;
		}
		if (!S_ISLNK(status.st_mode))
			return fail(ENOTDIR);
		if (status.st_uid != tolerated && !is_trusted(status.st_uid)) {
			place->stranger = status.st_uid;
			return fail(EPERM);
		}
		if (++links > LINKS_MAX)
			return fail(ELOOP);
		next = follow(place, entry, rest);
		if (!next)
			return -1;
		free(whole);
		rest = whole = next;
	}
	return -1;
}

int
file_place_find(struct file_place *place, const char *path, enum link_policy policy)
{
	AUTO(file_place) behind = FILE_PLACE_NONE;

	place->stranger = 0;
	if (walk(place, path, policy != FILE_ENTRY, 0) == 0)
		return 0;
	if (policy != FILE_READABLE || !place->stranger)
		return -1;
	/* A certbot that does not run as root, for example, links to its own files. */
	if (walk(&behind, path, true, place->stranger) < 0)
		return fail(errno == ENOENT ? ENOENT : EPERM);
	file_place_free(place);
	*place = behind;
	behind.directory = -1;
	return 0;
}

char *
file_place_explain(const struct file_place *place)
{
	AUTO_FREE char *link = NULL;

	if (!place->stranger)
		return copy_string(strerror(errno));
	link = copy_shell_word(place->path);
	return format_string(
	    "%s is a link of the account with user ID %u, which root does not follow; "
	    "if you trust it, run \"chown -h root %s\"",
	    link, (unsigned)place->stranger, link);
}
