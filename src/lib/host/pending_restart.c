#include "host/pending_restart.h"

#include "base/file.h"
#include "base/process.h"

int
pending_restart_write(const char *root, pid_t pid)
{
	const char *path = BELOW(root, PENDING_RESTART_FILE);
	AUTO(text) line = {0};

	text_addf(&line, "%d\n", (int)pid);
	return file_make_parents(path) < 0 ? -1 : file_replace(path, &line, 0644);
}

pid_t
pending_restart_read(const char *root)
{
	return process_read_pid(root, PENDING_RESTART_FILE);
}
