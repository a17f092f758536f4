#include "base/loaded.h"

#include <stdio.h>
#include <string.h>

#include "base/file.h"

#define DELETED " (deleted)"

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

bool
loaded_is_replaced(void)
{
	AUTO(text) maps = {0};
	AUTO_FREE char *path = NULL;

	if (file_read("/proc/self/maps", FILE_LIMIT, &maps) == 0)
		path = loaded_find_replaced(&maps);
	return path != NULL;
}
