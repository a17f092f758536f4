/*
 * Reads firewalld's zones and its policies for outgoing traffic, and builds the
 * commands that add the missing rules. Direct rules are not read.
 */
#ifndef CMONHA_HOST_FIREWALLD_H
#define CMONHA_HOST_FIREWALLD_H

#include "host/flows.h"

/* The commands change the permanent configuration, which this command then loads. */
#define FIREWALLD_RELOAD "firewall-cmd --reload"

/* Finds no gap unless firewalld runs and answers the caller. */
void firewalld_find_gaps(const struct flows *flows, struct flow_gaps *gaps);

#endif
