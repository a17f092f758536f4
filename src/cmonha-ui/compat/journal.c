#include "compat/journal.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/file.h"
#include "programs/services_line.h"
#include "deploy/managed_file.h"

#define LINES_MAX 32

/* Version 0.1.0 wrote paths with the root of an image, and with links resolved. */
static bool
means(const struct machine *machine, const char *path, const char *target)
{
	AUTO_FREE char *real = realpath(BELOW(machine->root, target), NULL);

	return ends_with(path, target) || (real && streq(real, path));
}

/* An image's journal may come from anybody: only files of cmonha-ui are written. */
static int
restore(const struct machine *machine, const char *path, const struct plan_file *old)
{
	for (size_t i = 0; i <= plan_row_count; i++) {
		const char *target =
		    i < plan_row_count ? plan_rows[i].target : SERVICES_FILE;
		AUTO_FREE char *saved = managed_file_saved_path(target);

		if (means(machine, path, saved))
			return managed_file_write(machine, saved, old);
		if (means(machine, path, target))
			return managed_file_write(machine, target, old);
	}
	return log_warnx(JOURNAL_FILE ": %s is not a file of cmonha-ui", path);
}

/* Reads a regular file, and refuses a link, which may lead to a secret. */
static bool
read_plain(const char *path, struct text *content)
{
	struct stat status;

	return lstat(path, &status) == 0 && S_ISREG(status.st_mode) &&
	       file_read(path, FILE_LIMIT, content) == 0;
}

/*
 * A line is "new PATH", or "had MODE OWNER GROUP PATH" with the content in
 * JOURNAL.old.NUMBER.
 */
static int
undo_line(
    const struct machine *machine, const char *journal, int number, const char *line)
{
	const char *content = PATH("%s.old.%d", journal, number);
	AUTO(plan_file) old = {.wanted = !starts_with(line, "new ")};
	int at = old.wanted ? 0 : 4;

	sscanf(line, "had %o %u %u %n", &old.mode, &old.owner, &old.group, &at);
	if (!at || old.mode > (*machine->root ? 0777 : 07777))
		return log_warnx("%s: line %d is malformed", journal, number + 2);
	if (old.wanted && !read_plain(content, &old.content))
		return log_warnx(
		    "%s: cannot read, so %s is not restored", content, line + at);
	return restore(machine, line + at, &old);
}

int
journal_undo(const struct machine *machine)
{
	static const char heading[] = "cmonha-ui journal 1\n";
	const char *path = BELOW(machine->root, JOURNAL_FILE);
	AUTO(text) journal = {0};
	int result = 0, number = 0;

	if (machine_leads_out(machine, path))
		return -1;
	if (read_plain(path, &journal) && starts_with(text_string(&journal), heading)) {
		FOR_EACH_WORD (line, journal.data + strlen(heading), "\n")
			result |= undo_line(machine, path, number++, line);
		if (result < 0 || file_remove(path) < 0)
			return -1;
	} else if (file_exists(path)) {
		return log_warnx("%s: is not a journal of cmonha-ui", path);
	}
	for (int i = 0; i < LINES_MAX; i++)
		remove(PATH("%s.old.%d", path, i));
	return 0;
}
