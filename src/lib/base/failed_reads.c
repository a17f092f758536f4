#include "base/failed_reads.h"

#include <errno.h>

static _Thread_local struct failed_reads *innermost;

struct failed_reads
failed_reads_begin(struct failed_reads *place)
{
	struct failed_reads empty = {.outer = innermost};

	innermost = place;
	return empty;
}

void
failed_reads_free(struct failed_reads *failed)
{
	innermost = failed->outer;
	text_free(&failed->paths);
}

void
failed_reads_note(const char *path)
{
	int error = errno;

	if (!innermost || error == ENOENT || error == ENOTDIR)
		return;
	if (!innermost->error)
		innermost->error = error;
	text_addf(&innermost->paths, "%s\n", path);
	errno = error;
}

bool
failed_reads_have(const struct failed_reads *failed, const char *path)
{
	FOR_EACH_LINE (line, text_string(&failed->paths))
		if (streq(line, path))
			return true;
	return false;
}

bool
failed_reads_report(const struct failed_reads *failed)
{
	AUTO_FREE char *path = NULL;

	if (!failed->error)
		return false;
	path = copy_first_line(text_string(&failed->paths));
	errno = failed->error;
	log_warn("%s: cannot read it, and will try again", path);
	return true;
}
