/*
 * A fragment is a file of the administrator whose lines are inserted at a fixed place
 * of haproxy.cfg. Unlike a copy of a whole template, it needs no merge after an
 * upgrade. It is plain configuration, in which no tag is filled in.
 *
 * Fragments lie beside the copies in TEMPLATES_OWN, and a plan lists them among its
 * templates. So generations, rollbacks and "apply --cluster" carry them as they carry
 * the copies.
 *
 * In haproxy.cfg a fragment stands between two comments. They tell a reader where the
 * lines are from, and they let an error of HAProxy be traced to the fragment's own
 * line.
 */
#ifndef CMONHA_PLAN_FRAGMENTS_H
#define CMONHA_PLAN_FRAGMENTS_H

#include "cluster/problems.h"

struct fragment {
	const char *name;     /* of its file */
	const char *variable; /* the tag by which the template inserts it */
	bool is_in_frontend;  /* of each forward that has no /tcp */
};

/* The table is in files.c, with those of the other files. */
extern const struct fragment fragments[2];

/*
 * Appends the value of the fragment's variable to `value`. `lines` is the normalized
 * content of the file at `path`. Lines that would damage the frontend are errors.
 */
void fragment_enclose(const struct fragment *fragment, const char *path,
    const struct text *lines, struct text *value, struct problems *problems);

/* Returns whether the generated file has the fragment. */
bool fragment_is_in(const struct fragment *fragment, const struct text *haproxy_cfg);

/*
 * Returns the fragment from which line `*line` of the generated file has come, and
 * changes `*line` to the number in the fragment. Returns NULL for any other line.
 */
const struct fragment *fragment_at(const struct text *haproxy_cfg, int *line);

#endif
