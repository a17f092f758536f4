/*
 * Reads firewalld's zones and its policies for outgoing traffic, and writes the
 * commands that add rules. Of other policies and of direct rules, only the ports are
 * noted.
 */
#ifndef CMONHA_FIREWALL_FIREWALLD_H
#define CMONHA_FIREWALL_FIREWALLD_H

#include "firewall/rule_advice.h"

/* Runs a command as ruleset_list() does. */
typedef bool firewalld_runner(
    const char *const argv[], int milliseconds, struct text *output, bool *is_cut);

/* Reads the run-time rules, or the permanent ones of the zones that are in `running`.
 */
void firewalld_parse(
    firewalld_runner *run, const struct ruleset *running, struct ruleset *ruleset);

/* Both add nothing unless firewalld runs and answers the caller. */
void firewalld_read(struct ruleset *ruleset);
void firewalld_read_saved(const struct ruleset *running, struct ruleset *saved);

/*
 * Appends one command for the run-time configuration and one for the permanent one,
 * because a reload would drop the site's run-time rules.
 */
void firewalld_format(const struct ruleset *ruleset, const struct advised_rule *rule,
    struct text *commands);

#endif
