#include "apply/journal.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "apply/services_line.h"
#include "apply/target.h"
#include "base/file.h"

#define LINES_MAX 32

/* Version 0.1.0 wrote paths with the root of an image, and with links resolved. */
static bool
means(const struct machine *machine, const char *path, const char *target)
{
	char *place = machine_path(machine, target), *real = realpath(place, NULL);
	const char *end = strstr(path, target);
	bool same = (end && !end[strlen(target)]) || (real && strcmp(real, path) == 0);

	free(real);
	free(place);
	return same;
}

/* An image's journal may come from anybody: only files of cmonha-ui are written. */
static int
restore(const struct machine *machine, const char *path, const struct plan_file *old)
{
	int result = 1;

	for (size_t i = 0; i <= plan_target_count() && result > 0; i++) {
		const char *target =
		    i < plan_target_count() ? plan_target(i) : SERVICES_FILE;
		char *saved = target_saved_path(target);

		if (means(machine, path, saved))
			result = target_write(machine, saved, old);
		else if (means(machine, path, target))
			result = target_write(machine, target, old);
		free(saved);
	}
	if (result > 0)
		log_warnx(JOURNAL_FILE ": %s is not a file of cmonha-ui", path);
	return result ? -1 : 0;
}

/* Never through a link, which may lead to a secret. */
static bool
read_plain(const char *path, struct text *content)
{
	struct stat status;

	return lstat(path, &status) == 0 && S_ISREG(status.st_mode) &&
	       file_read(path, FILE_LIMIT, content) == 0;
}

/* "new PATH", or "had MODE OWNER GROUP PATH" with the content in JOURNAL.old.NUMBER. */
static int
undo_line(
    const struct machine *machine, const char *journal, int number, const char *line)
{
	char *content = format_string("%s.old.%d", journal, number);
	struct plan_file old = {.wanted = strncmp(line, "new ", 4) != 0};
	int at = old.wanted ? 0 : 4, result = -1;

	sscanf(line, "had %o %u %u %n", &old.mode, &old.owner, &old.group, &at);
	if (!at || old.mode > (*machine->root ? 0777 : 07777))
		log_warnx("%s: line %d is malformed", journal, number + 2);
	else if (old.wanted && !read_plain(content, &old.content))
		log_warnx("%s: cannot read, so %s is not restored", content, line + at);
	else
		result = restore(machine, line + at, &old);
	text_free(&old.content);
	free(content);
	return result;
}

int
journal_undo(const struct machine *machine)
{
	char *path = machine_path(machine, JOURNAL_FILE), *line = NULL, *rest;
	struct text journal = {0};
	int result = machine_leads_out(machine, path) ? -1 : 0;

	if (result == 0 && read_plain(path, &journal) && journal.length)
		line = strtok_r(journal.data, "\n", &rest);
	if (line && strcmp(line, "cmonha-ui journal 1") == 0) {
		for (int i = 0; (line = strtok_r(NULL, "\n", &rest)); i++)
			result |= undo_line(machine, path, i, line);
		result = result < 0 ? -1 : file_remove(path);
	} else if (result == 0 && file_exists(path)) {
		log_warnx("%s: is not a journal of cmonha-ui", path);
		result = -1;
	}
	for (int i = 0; i < LINES_MAX && result == 0; i++) {
		char *old = format_string("%s.old.%d", path, i);

		remove(old);
		free(old);
	}
	text_free(&journal);
	free(path);
	return result;
}
