#include "base/loaded.h"

#include <stdio.h>
#include <string.h>

#include "base/clock.h"
#include "base/file.h"

#define DELETED " (deleted)"
/* For a library that is loaded later, and a change within one tick of a file's time. */
#define TRUST_MS 60000

static bool
is_installed_file(const char *path)
{
	return starts_with(path, "/usr/") || starts_with(path, "/lib") ||
	       starts_with(path, "/opt/");
}

/* "ADDRESS PERMISSIONS OFFSET DEVICE INODE PATH": only a path has slashes. */
char *
loaded_find_replaced(const struct text *maps)
{
	FOR_EACH_LINE (line, text_string(maps)) {
		const char *path = strchr(line, '/');
		char permissions[5] = "";

		if (path && ends_with(path, DELETED) && is_installed_file(path) &&
		    sscanf(line, "%*s %4s", permissions) == 1 && permissions[2] == 'x')
			return format_string(
			    "%.*s", (int)(strlen(path) - strlen(DELETED)), path);
	}
	return NULL;
}

/* Each once, between line feeds. */
static void
list_directories(const struct text *maps, struct text *directories)
{
	text_clear(directories);
	text_addf(directories, "\n");
	FOR_EACH_LINE (line, text_string(maps)) {
		const char *path = strchr(line, '/');
		AUTO_FREE char *entry =
		    path && is_installed_file(path)
			? format_string(
			      "\n%.*s\n", (int)(strrchr(path, '/') - path), path)
			: NULL;

		if (entry && !strstr(text_string(directories), entry))
			text_addf(directories, "%s", entry + 1);
	}
}

/*
 * The map of a process with libcurl takes longer to read than a request takes to
 * answer. A file is not replaced without a change of its directory, which is cheap to
 * see. The first call has no directories yet, so the second one reads the map again.
 */
bool
loaded_is_replaced(void)
{
	static struct text directories;
	static uint64_t known;
	static clock_ms_t trusted_until;
	AUTO(text) maps = {0};
	AUTO_FREE char *path = NULL;
	uint64_t stamp = 0;

	FOR_EACH_WORD (directory, text_string(&directories), "\n")
		stamp += file_stamp(directory);
	if (stamp == known && clock_left(trusted_until) > 0)
		return false;
	if (file_read("/proc/self/maps", FILE_LIMIT, &maps) < 0)
		return false;
	path = loaded_find_replaced(&maps);
	if (path)
		return true;
	list_directories(&maps, &directories);
	known = stamp;
	trusted_until = clock_now() + TRUST_MS;
	return false;
}
