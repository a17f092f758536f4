/* Reads the rules of ufw, and writes the commands that add others. */
#ifndef CMONHA_FIREWALL_UFW_H
#define CMONHA_FIREWALL_UFW_H

#include "firewall/rule_advice.h"

/* The texts are the output of "ufw status verbose", before.rules and before6.rules. */
void ufw_parse(const char *status, const char *before, const char *before6,
    struct ruleset *ruleset);

/* Adds nothing unless ufw is active and the caller is root. */
void ufw_read(struct ruleset *ruleset);

/* Appends one command on each line. */
void ufw_format(const struct ruleset *ruleset, const struct advised_rule *rule,
    struct text *commands);

#endif
