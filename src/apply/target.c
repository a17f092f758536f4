#include "apply/target.h"

#include <errno.h>
#include <libgen.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/file.h"

#define SAVED_DIRECTORY STATE_DIRECTORY "/before/"
/* Relative, so that it holds in an image too. */
#define IN_FORCE "generations/current/"

enum link { NO_LINK, OWN_LINK, FOREIGN_LINK, UNKNOWN_LINK };

static enum link
find_link(const char *path)
{
	char to[sizeof(IN_FORCE)] = "";

	if (readlink(path, to, sizeof(to) - 1) >= 0)
		return strcmp(to, IN_FORCE) == 0 ? OWN_LINK : FOREIGN_LINK;
	if (errno == EINVAL || errno == ENOENT || errno == ENOTDIR)
		return NO_LINK;
	log_warn("%s: cannot read", path);
	return UNKNOWN_LINK;
}

int
target_read(const struct machine *machine, const char *path, struct plan_file *file)
{
	char *place = machine_path(machine, path);
	struct stat status = {0};
	int result = machine_leads_out(machine, place) ? -1 : 0;

	file->wanted = result == 0 && stat(place, &status) == 0 &&
		       file_read(place, FILE_LIMIT, &file->content) == 0;
	if (result == 0 && !file->wanted && errno != ENOENT && errno != ENOTDIR) {
		log_warn("%s: cannot read", place);
		result = -1;
	}
	file->mode = status.st_mode & 07777;
	file->owner = status.st_uid;
	file->group = status.st_gid;
	free(place);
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
	char *directory = copy_string(path);
	int result = file->wanted ? file_make_directories(dirname(directory))
				  : file_remove(path);

	if (result == 0 && file->wanted)
		result = file_replace_as(
		    path, &file->content, file->mode, file->owner, file->group);
	free(directory);
	return result;
}

int
target_write(
    const struct machine *machine, const char *path, const struct plan_file *file)
{
	char *place = machine_path(machine, path);
	enum link link = find_link(place);
	char *real = link == FOREIGN_LINK ? realpath(place, NULL) : copy_string(place);
	struct plan_file present = {0};
	int result = link == UNKNOWN_LINK ? -1 : target_read(machine, path, &present);

	if (result == 0 && real) {
		char *staged = file_staged_name(real);

		unlink(staged); /* of a run that was killed */
		free(staged);
		if (link == OWN_LINK || !is_same(&present, file))
			result = replace(real, file);
	} else if (result == 0 && !is_same(&present, file)) {
		log_warnx("%s: is a link to a file that does not exist; create that "
			  "file, or remove the link",
		    place);
		result = -1;
	}
	text_free(&present.content);
	free(real);
	free(place);
	return result;
}

char *
target_saved_path(const char *target)
{
	char *path = format_string(SAVED_DIRECTORY "%s", target + 1);

	for (char *at = path + strlen(SAVED_DIRECTORY); (at = strchr(at, '/'));)
		*at = '%';
	return path;
}

bool
target_differs(const struct plan_file *present, const struct plan_file *file)
{
	return !is_same(present, file) &&
	       (file->wanted || !(file->kept || plan_is_foreign(present)));
}

/* A foreign file is saved before it is replaced; the copy goes when it is back. */
static int
install_copy(const struct machine *machine, const struct plan_file *file)
{
	struct plan_file present = {.target = file->target}, saved = {0}, none = {0};
	char *path = target_saved_path(file->target);
	int result = target_read(machine, file->target, &present);
	bool differs = target_differs(&present, file);

	if (result == 0 && differs && plan_is_foreign(&present))
		result = target_write(machine, path, &present);
	if (result == 0)
		result = target_write(machine, file->target, differs ? file : &present);
	if (result == 0 && plan_is_foreign(file) &&
	    target_read(machine, path, &saved) == 0 &&
	    (!saved.wanted || is_same(&saved, file)))
		result = target_write(machine, path, &none);
	text_free(&present.content);
	text_free(&saved.content);
	free(path);
	return result;
}

int
target_install(const struct machine *machine, const struct plan_file *file, bool link)
{
	char *path = machine_path(machine, file->target);
	char *to = format_string(IN_FORCE "%s", strrchr(file->target, '/') + 1);
	enum link found = find_link(path);
	int result = found == UNKNOWN_LINK ? -1 : 0;

	if (!link || !file->wanted || file->kept || found == FOREIGN_LINK ||
	    !plan_is_in(file, CONFIG_DIRECTORY))
		result = install_copy(machine, file);
	else if (found == NO_LINK)
		result = file_replace_link(path, to);
	free(to);
	free(path);
	return result;
}

int
target_restore(const struct machine *machine, const char *target)
{
	struct plan_file present = {.target = target}, saved = {.target = target};
	char *path = target_saved_path(target);
	int result = -1;

	/* What somebody has put in the place of our file since is newer. */
	if (target_read(machine, path, &saved) == 0 &&
	    target_read(machine, target, &present) == 0)
		result = install_copy(
		    machine, plan_is_foreign(&present) ? &present : &saved);
	text_free(&present.content);
	text_free(&saved.content);
	free(path);
	return result;
}
