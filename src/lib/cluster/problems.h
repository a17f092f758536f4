/*
 * Every error and warning about a file, not only the first. Each is one line
 * "file:line: [section] key: reason", the form that editors can follow. The record of a
 * warning also has `place` and `reason` apart, for those who label it in another way.
 */
#ifndef CMONHA_CLUSTER_PROBLEMS_H
#define CMONHA_CLUSTER_PROBLEMS_H

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>

#include "base/text.h"
#include "cluster/finding.h"

struct problems {
	const char *file;  /* as the operator named it; not owned, not switched */
	json_t *findings;  /* a record of finding.h for each problem; NULL: none */
	struct text lines; /* their sentences, as they are printed */
	size_t errors;
	size_t warnings;
	/*
	 * The file is in force, so what this version finds wrong only warns: see
	 * cluster_parse().
	 */
	bool in_force;
};

#define PROBLEM_WARNING "warning: "
#define PROBLEM_REFUSED "a new apply refuses this: "
/* What then is before the reason. */
#define PROBLEM_IN_FORCE PROBLEM_WARNING PROBLEM_REFUSED

/* Where a problem is. Line 0: no particular one; section and key may be NULL. */
struct place {
	int line;
	const char *section;
	const char *key;
	const char *file; /* NULL: that of the problems */
};

#define WHOLE_FILE    ((struct place){0})
#define IN_FILE(path) ((struct place){.file = (path)})

/* Returns -1. Here `problems` may be NULL, of a caller that ignores them. */
int problem_error(struct problems *problems, struct place place, const char *format,
    ...) PRINTF_LIKE(3, 4);
/*
 * The file is usable, but the operator should know: "warning: " comes first. Returns
 * 0.
 */
int problem_warning(struct problems *problems, struct place place, const char *format,
    ...) PRINTF_LIKE(3, 4);

/* A warning that monitoring hears of too, as a finding of that kind. */
void problem_alert(struct problems *problems, struct place place, const char *kind,
    const char *format, ...) PRINTF_LIKE(4, 5);

/*
 * Gives the problem that was just added a remedy, to which a report on the cluster can
 * add the node and a condition.
 */
void
problem_advise(struct problems *problems, enum applies applies, const char *remedy);

/* Moves all problems of `from`, about another file, to the end; frees `from`. */
void problems_append(struct problems *problems, struct problems *from);

/* Prints all lines to standard error, and removes them; the counts stay. */
void problems_print(struct problems *problems);
void problems_free(struct problems *problems);

#endif
