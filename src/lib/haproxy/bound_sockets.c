#include "haproxy/bound_sockets.h"

#include <stdio.h>

#include "base/failed_reads.h"
#include "base/file.h"
#include "base/paths.h"
#include "haproxy/bind_line.h"

#define LISTENS " 00010000 " /* the flags of a listening socket in /proc/net/unix */

/*
 * A socket elsewhere is the administrator's, and may only seem to be gone: each unit
 * has its own /tmp, for example.
 */
static bool
is_ours(const char *path)
{
	return starts_with(path, RUNTIME_DIRECTORY "/") && !strstr(path, "/../");
}

/* Returns false, and leaves `paths` alone, if the file cannot be read. */
static bool
list_paths(const char *file, struct text *paths)
{
	AUTO(text) content = {0};
	COLLECT_FAILED_READS(failed);

	file_read(file, FILE_LIMIT, &content);
	if (failed_reads_report(&failed))
		return false;
	text_clear(paths);
	FOR_EACH_LINE (line, text_string(&content)) {
		char stats[108];
		const char *path = sscanf(line, " stats socket %107s", stats) == 1
				       ? stats
				       : bind_line_parse(line).address;

		if (path && is_ours(path))
			text_addf(paths, "%s\n", path);
	}
	return true;
}

/*
 * The configuration file may be newer than the process, so the kernel is asked. It
 * knows a socket by the name PATH.PID.tmp, under which HAProxy has bound it.
 */
static bool
has_listener(const char *root, const char *path)
{
	const char *name = FORMAT(" %s.", path);
	AUTO(text) table = {0};

	file_read(BELOW(root, "/proc/net/unix"), (size_t)4 * FILE_LIMIT, &table);
	FOR_EACH_LINE (row, text_string(&table))
		if (strstr(row, LISTENS) && strstr(row, name))
			return true;
	return false;
}

/* A directory that cannot be searched proves nothing. */
static bool
is_gone(const char *path)
{
	struct stat status;

	if (stat(path, &status) < 0)
		return errno == ENOENT || errno == ENOTDIR;
	return !S_ISSOCK(status.st_mode);
}

char *
bound_sockets_find_lost(
    struct bound_sockets *sockets, const char *root, const char *file)
{
	uint64_t stamp = file_stamp(BELOW(root, file));

	if (stamp != sockets->stamp && list_paths(BELOW(root, file), &sockets->paths))
		sockets->stamp = stamp;
	FOR_EACH_WORD (path, text_string(&sockets->paths), "\n")
		if (is_gone(BELOW(root, path)) && has_listener(root, path))
			return copy_string(path);
	return NULL;
}
