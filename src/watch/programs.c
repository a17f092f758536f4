#include "watch/programs.h"

#include <stdio.h>
#include <sys/stat.h>

#include "base/process.h"

/*
 * In the first line: "HAProxy version 2.6.12-1+deb12u4 2026/10/17 - …", "Keepalived
 * v2.2.7 (01/16,2022)", which keepalived prints to standard error.
 */
void
program_look(struct program *program, const char *path)
{
	const char *argv[] = {path, "-v", NULL};
	const struct process_options how = {
	    .milliseconds = PROGRAM_QUERY_MS, .capture_stderr = true};
	struct process_result result;
	struct stat status = {.st_size = 0};

	if (stat(path, &status) == 0 && status.st_ino == program->number &&
	    status.st_ctim.tv_sec == program->changed.tv_sec &&
	    status.st_ctim.tv_nsec == program->changed.tv_nsec)
		return;
	*program = (struct program){.changed = status.st_ctim, .number = status.st_ino};
	if (!status.st_size)
		return;
	process_run(argv, &how, &result);
	if (process_succeeded(&result))
		sscanf(text_string(&result.output), "%*[^0-9\n]%63[-+.:~_0-9A-Za-z]",
		    program->version);
	else if (result.end == PROCESS_TIMED_OUT)
		program->changed.tv_sec = 0; /* a busy host: again */
	text_free(&result.output);
}
