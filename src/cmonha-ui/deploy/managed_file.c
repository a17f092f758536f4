#include "deploy/managed_file.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/file.h"
#include "base/file_place.h"

/* The path is relative, so that it is valid in an image too. */
#define IN_FORCE "generations/current/"

enum link { NO_LINK, OWN_LINK, FOREIGN_LINK, UNKNOWN_LINK };

static enum link
find_link(const char *path)
{
	char to[sizeof(IN_FORCE)] = "";

	if (readlink(path, to, sizeof(to) - 1) >= 0)
		return streq(to, IN_FORCE) ? OWN_LINK : FOREIGN_LINK;
	if (errno == EINVAL || errno == ENOENT || errno == ENOTDIR)
		return NO_LINK;
	log_warn("%s: cannot read", path);
	return UNKNOWN_LINK;
}

int
managed_file_read(
    const struct machine *machine, const char *path, struct plan_file *file)
{
	const char *place = BELOW(machine->root, path);
	struct stat status = {0};
	int result = machine_leads_out(machine, place) ? -1 : 0;

	file->wanted = result == 0 && stat(place, &status) == 0 &&
		       file_read(place, FILE_LIMIT, &file->content) == 0;
	if (result == 0 && !file->wanted && errno != ENOENT && errno != ENOTDIR) {
		log_warnx("%s: cannot read: %s", place, FILE_ERROR(place));
		result = -1;
	}
	file->mode = status.st_mode & 07777;
	file->owner = status.st_uid;
	file->group = status.st_gid;
	return result;
}

static bool
is_same(const struct plan_file *a, const struct plan_file *b)
{
	return a->wanted == b->wanted &&
	       (!a->wanted ||
		   (a->mode == b->mode && text_equal(&a->content, &b->content)));
}

static int
replace(const char *path, const struct plan_file *file)
{
	if (!file->wanted)
		return file_remove(path);
	if (file_make_parents(path) < 0)
		return -1;
	return file_replace_as(
	    path, &file->content, file->mode, file->owner, file->group);
}

/*
 * Returns the allocated path of the file behind an administrator's link, or NULL after
 * logging an error.
 */
static char *
resolve(const char *link)
{
	AUTO(file_place) place = FILE_PLACE_NONE;
	AUTO_FREE char *why = NULL;

	if (file_place_find(&place, link, FILE_TARGET) == 0 &&
	    file_has_entry(place.path))
		return copy_string(place.path);
	why = errno == ENOENT ? copy_string("is a link to a file that does not exist; "
					    "create that file, or remove the link")
			      : file_place_explain(&place);
	log_warnx("%s: %s", link, why);
	return NULL;
}

int
managed_file_write(
    const struct machine *machine, const char *path, const struct plan_file *file)
{
	const char *place = BELOW(machine->root, path);
	enum link link = find_link(place);
	AUTO_FREE char *real = NULL;
	AUTO(plan_file) present = {0};

	if (link == UNKNOWN_LINK || managed_file_read(machine, path, &present) < 0)
		return -1;
	if (link == FOREIGN_LINK && is_same(&present, file))
		return 0;
	/* What an administrator's link leads to is not ours to delete. */
	real =
	    link == FOREIGN_LINK && file->wanted ? resolve(place) : copy_string(place);
	if (!real)
		return -1;
	file_discard_staged(real);
	return link == NO_LINK && is_same(&present, file) ? 0 : replace(real, file);
}

int
managed_file_store(const struct machine *machine, const char *path,
    const struct text *content, mode_t mode)
{
	return managed_file_write(machine, path,
	    &(struct plan_file){.wanted = true, .mode = mode, .content = *content});
}

int
managed_file_close_directory(const struct machine *machine, const char *directory)
{
	const char *path = BELOW(machine->root, directory);
	AUTO_CLOSE int fd = -1;
	struct stat status;

	if (stat(path, &status) == 0 && !(status.st_mode & (S_IRWXG | S_IRWXO)))
		return 0;
	if (machine_leads_out(machine, path) || file_make_directories(path) < 0)
		return -1;
	fd = file_open(path, O_DIRECTORY);
	return fd < 0 || fchmod(fd, S_IRWXU) < 0
		   ? log_warn("%s: cannot close to other accounts", path)
		   : 0;
}

char *
managed_file_saved_path(const char *target)
{
	char *path = format_string(SAVED_DIRECTORY "/%s", target + 1);

	for (char *at = path + strlen(SAVED_DIRECTORY "/"); (at = strchr(at, '/'));)
		*at = '%';
	return path;
}

bool
managed_file_differs(const struct plan_file *present, const struct plan_file *file)
{
	return !is_same(present, file) &&
	       (file->wanted || !(file->kept || plan_is_foreign(present)));
}

/*
 * A foreign file is saved before it is replaced. The copy is deleted when the file is
 * restored.
 */
static int
install_copy(const struct machine *machine, const struct plan_file *file)
{
	AUTO(plan_file) present = {.target = file->target}, saved = {0}, none = {0};
	AUTO_FREE char *path = managed_file_saved_path(file->target);
	int result = managed_file_read(machine, file->target, &present);
	bool differs = managed_file_differs(&present, file);

	if (result == 0 && differs && plan_is_foreign(&present))
		result = managed_file_close_directory(machine, SAVED_DIRECTORY) < 0
			     ? -1
			     : managed_file_write(machine, path, &present);
	if (result == 0)
		result = managed_file_write(
		    machine, file->target, differs ? file : &present);
	if (result == 0 && plan_is_foreign(file) &&
	    managed_file_read(machine, path, &saved) == 0 &&
	    (!saved.wanted || is_same(&saved, file)))
		result = managed_file_write(machine, path, &none);
	return result;
}

int
managed_file_install(
    const struct machine *machine, const struct plan_file *file, bool link)
{
	const char *path = BELOW(machine->root, file->target);
	enum link found = find_link(path);

	if (!link || !file->wanted || file->kept || found == FOREIGN_LINK ||
	    !plan_is_in(file, CONFIG_DIRECTORY))
		return install_copy(machine, file);
	if (found == NO_LINK)
		return file_replace_link(
		    path, BELOW(IN_FORCE, strrchr(file->target, '/') + 1));
	return found == OWN_LINK ? 0 : -1;
}

int
managed_file_restore(const struct machine *machine, const char *target)
{
	AUTO(plan_file) present = {.target = target}, saved = {.target = target};
	AUTO_FREE char *path = managed_file_saved_path(target);

	if (managed_file_read(machine, path, &saved) < 0 ||
	    managed_file_read(machine, target, &present) < 0)
		return -1;
	/* A foreign file that has replaced our file is newer than the saved one. */
	return install_copy(machine, plan_is_foreign(&present) ? &present : &saved);
}
