#include "base/listener_program.h"

#include <stdio.h>
#include <string.h>

#include "base/listener.h"
#include "base/process.h"

#define SOCKETS_MS 5000

struct program_list {
	struct listener_program *at;
	size_t count, size;
};

/*
 * Workers inherit their sockets: of the processes with one name and user only the first
 * is kept.
 */
static void
add_program(struct program_list *list, const struct listener_program *program)
{
	for (size_t i = 0; i < list->count; i++)
		if (list->at[i].user == program->user &&
		    streq(list->at[i].name, program->name)) {
			if (program->pid < list->at[i].pid)
				list->at[i].pid = program->pid;
			if (!program->inherited)
				list->at[i].inherited = false;
			return;
		}
	if (list->count < list->size)
		list->at[list->count++] = *program;
}

/* As ss(8) prints them, with processes and inodes; the caller frees it. */
static char *
list_sockets(int port)
{
	return process_read(
	    ARGV("ss", "-Hltnpe", FORMAT("sport = :%d", port)), SOCKETS_MS);
}

/* `line` is that of the socket. A process that is gone holds nothing. */
static bool
has_inherited(int pid, const char *line)
{
	int parent = (int)process_read_field("", pid, PROCESS_PARENT);

	return parent < 0 || strstr(line, FORMAT("\",pid=%d,", parent));
}

/* Those in `users:(("NAME",pid=PID,fd=FD),…) … ino:INODE …`; without them the user. */
static void
add_programs(
    struct program_list *list, const struct listener *listener, const char *sockets)
{
	struct listener_program program = {.user = listener->user};
	const char *end = strstr(sockets, FORMAT(" ino:%u ", listener->inode));
	AUTO_FREE char *before =
	    format_string("\n%.*s", end ? (int)(end - sockets) : 0, sockets);
	const char *line = strrchr(before, '\n');
	bool found = false;

	for (const char *at = line; (at = strstr(at, "(\"")); at++)
		if (sscanf(at, "(\"%63[^\"]\",pid=%d", program.name, &program.pid) ==
		    2) {
			program.inherited = has_inherited(program.pid, line);
			add_program(list, &program);
			found = true;
		}
	if (!found)
		add_program(list, &(struct listener_program){.user = listener->user});
}

size_t
listener_programs(const struct address *address, int port,
    struct listener_program *programs, size_t size)
{
	struct program_list list = {.at = programs, .size = size};
	AUTO(listeners) listeners = {0};
	AUTO_FREE char *sockets = NULL;

	listeners_read(&listeners);
	FOR_EACH_IN (listener, &listeners) {
		if (!listener_accepts(listener, address, port))
			continue;
		if (!sockets)
			sockets = list_sockets(port);
		add_programs(&list, listener, sockets);
	}
	return list.count;
}
