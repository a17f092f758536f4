/*
 * Ports that browsers do not open: the Fetch Standard, "port blocking".
 */
#ifndef CMONHA_CLUSTER_BROWSERS_H
#define CMONHA_CLUSTER_BROWSERS_H

#include "cluster/cluster.h"

#define BROWSERS_REFUSE "browsers refuse to open port %d"

bool browsers_refuse(int port);

/* A "/tcp" forward may carry any service, unless it leads to a web server's port. */
bool browsers_use_forward(const struct forward *forward);
bool browsers_refuse_forward(const struct forward *forward);

#endif
