/* Reads the rules of ufw, and builds the commands that add the missing ones. */
#ifndef CMONHA_HOST_UFW_H
#define CMONHA_HOST_UFW_H

#include "host/flows.h"

/* Finds no gap unless ufw is active and the caller is root. */
void ufw_find_gaps(const struct flows *flows, struct flow_gaps *gaps);

#endif
