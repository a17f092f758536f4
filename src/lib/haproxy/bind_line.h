/* Reads a line "bind ADDRESS OPTION…" of a HAProxy configuration. */
#ifndef CMONHA_HAPROXY_BIND_LINE_H
#define CMONHA_HAPROXY_BIND_LINE_H

#include <stdbool.h>

struct bind_line {
	const char *address; /* NULL for a line of another kind */
	const char *options;
};

/* Cuts the line into the parts to which the result points. */
struct bind_line bind_line_parse(char *line);

bool bind_line_has_port(struct bind_line bind, int port);

/* `words` are those of one option, with single blanks between them. */
bool bind_line_has(struct bind_line bind, const char *words);

#endif
