#include "apply/generation.h"

#include <dirent.h>
#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "apply/target.h"
#include "base/file.h"
#include "base/value.h"

char *
generation_path(int number, const char *name)
{
	return format_string(GENERATIONS "/%d/%s", number, name);
}

static int
parse_number(const char *name)
{
	int64_t number = -1;

	value_number(name, 0, INT_MAX - 1, &number);
	return (int)number;
}

/* EINVAL: a copy of the directory that followed the links, and so has plain files. */
int
generation_number(const struct machine *machine, const char *link, int otherwise)
{
	char *path = machine_path(machine, link);
	char to[16] = "";
	ssize_t length = readlink(path, to, sizeof(to) - 1);
	int number = -1;

	if (length < 0 && (errno == ENOENT || errno == EINVAL))
		number = otherwise;
	else if (length < 0)
		log_warn("%s: cannot read", path);
	else if ((number = parse_number(to)) < 0)
		log_warnx(
		    "%s: must be a link to the bare number of a generation", path);
	free(path);
	return number;
}

static int
set_link(const struct machine *machine, const char *link, int number)
{
	char *path = machine_path(machine, link), *to = format_string("%d", number);
	int result = file_replace_link(path, to);

	free(to);
	free(path);
	return result;
}

int
generation_read(const struct machine *machine, int number, struct plan *plan)
{
	int result = 0;

	plan_begin(plan);
	for (size_t i = 0; i < plan->file_count && result == 0; i++) {
		struct plan_file *file = &plan->files[i];
		char *path = generation_path(number, file->name);

		result = target_read(machine,
		    number == GENERATION_INSTALLED ? file->target : path, file);
		if (file->wanted && file->service != SERVICES && !plan_is_foreign(file))
			plan->services[file->service] = true;
		free(path);
	}
	return result;
}

int
generation_write(const struct machine *machine, int number, const struct plan *plan)
{
	char *directory = format_string("%s" GENERATIONS "/%d", machine->root, number);
	int result = machine_leads_out(machine, directory)
			 ? -1
			 : file_make_directories(directory);

	for (size_t i = 0; i < plan->file_count && result == 0; i++) {
		char *path = generation_path(number, plan->files[i].name);

		result = target_write(machine, path, &plan->files[i]);
		free(path);
	}
	free(directory);
	return result;
}

int
generation_begin(
    const struct machine *machine, int number, const struct plan *installed)
{
	if (generation_write(machine, number, installed) < 0)
		return -1;
	return set_link(machine, PREVIOUS_LINK, number);
}

int
generation_use(const struct machine *machine, int number, const struct plan *plan)
{
	int result = 0;

	/* Before the switch, after which their links would lead nowhere. */
	for (size_t i = 0; i < plan->file_count; i++)
		if (!plan->files[i].wanted)
			result |= target_install(machine, &plan->files[i], false);
	if (generation_number(machine, CURRENT_LINK, 0) != number &&
	    set_link(machine, CURRENT_LINK, number) < 0)
		return -1;
	for (size_t i = 0; i < plan->file_count; i++)
		if (plan->files[i].wanted)
			result |= target_install(machine, &plan->files[i], number > 0);
	return result;
}

/* What cannot be deleted does no harm, and the next run tries again. */
static void
prune(const char *directory, int current)
{
	DIR *stream = opendir(directory);
	const struct dirent *entry;

	while (stream && (entry = readdir(stream))) {
		char *path = format_string("%s/%s", directory, entry->d_name);
		int number = parse_number(entry->d_name);

		if (number < 0
			? strstr(entry->d_name, FILE_STAGED_SUFFIX) != NULL
			: number > current || number <= current - GENERATIONS_KEPT)
			file_remove_tree(path);
		free(path);
	}
	if (stream)
		closedir(stream);
}

/* Also if only the flush has failed. A read-only /etc without the link is no error. */
static bool
remove_link(const struct machine *machine, const char *link)
{
	char *path = machine_path(machine, link);

	if (generation_number(machine, link, INT_MAX) != INT_MAX)
		file_remove(path);
	free(path);
	return generation_number(machine, link, INT_MAX) == INT_MAX ||
	       !machine_has(machine, link);
}

int
generation_finish(const struct machine *machine, int number)
{
	char *directory = machine_path(machine, GENERATIONS);
	bool final = !machine_leads_out(machine, directory) &&
		     (number > 0 || remove_link(machine, CURRENT_LINK)) &&
		     remove_link(machine, PREVIOUS_LINK);

	if (final && number == 0)
		file_remove_tree(directory);
	else if (final)
		prune(directory, number);
	free(directory);
	return final ? 0 : -1;
}
