#include "daemon/programs.h"

#include <stdio.h>

#include "base/file.h"
#include "base/process.h"

/*
 * In the first line: "HAProxy version 2.6.12-1+deb12u4 2026/10/17 - …", "Keepalived
 * v2.2.7 (01/16,2022)", which keepalived prints to standard error.
 */
void
program_look(struct program *program, const char *path)
{
	uint64_t stamp = file_stamp(path);
	AUTO(process_result) result = {0};

	if (stamp == program->stamp)
		return;
	*program = (struct program){.stamp = stamp};
	result = process_capture(ARGV(path, "-v"), PROGRAM_QUERY_MS);
	if (process_succeeded(&result))
		sscanf(text_string(&result.output), "%*[^0-9\n]%63[-+.:~_0-9A-Za-z]",
		    program->version);
	else if (result.end == PROCESS_TIMED_OUT || result.end == PROCESS_NOT_STARTED)
		program->stamp = 0; /* a busy host: again */
}
