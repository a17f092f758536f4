/*
 * Detects administrators' templates that were copied from an earlier version: they
 * serve as they did, but lack what was added since. The package has the templates of
 * all versions, and a copy was made from the one that it resembles most, whatever was
 * edited in it.
 */
#ifndef CMONHA_PLAN_TEMPLATE_AGE_H
#define CMONHA_PLAN_TEMPLATE_AGE_H

#include "plan/plan.h"

/*
 * Returns the earlier version from whose template `name` the file `path` was copied, or
 * NULL if the file is a copy of the current template or of none. The caller frees the
 * result.
 */
char *template_age_release(
    const char *path, const char *name, const struct host_facts *facts);

/*
 * Adds a warning for each outdated template that the plan uses, saying what it lacks,
 * and what to do. A template that resembles no template of any version is the
 * administrator's own work.
 */
void template_age_check(
    const struct plan *plan, const struct host_facts *facts, struct problems *problems);

#endif
