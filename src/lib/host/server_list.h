/* The servers in HAProxy's output of "show stat", and the forwards that they serve. */
#ifndef CMONHA_HOST_SERVER_LIST_H
#define CMONHA_HOST_SERVER_LIST_H

#include "cluster/cluster.h"
#include "haproxy/haproxy_stat.h"

struct server_list {
	char *copy; /* holds the servers' strings */
	struct haproxy_server *at;
	size_t count;
};

struct server_list server_list_parse(const struct text *report);
void server_list_free(struct server_list *list);

/* Returns the name of the forward's backend, or NULL. */
const char *
server_list_backend(const struct server_list *servers, const struct forward *forward);

/* Returns NULL for a server of a backend that an administrator has added. */
const struct forward *server_list_forward(const struct cluster *cluster,
    const struct server_list *servers, const struct haproxy_server *server);

#endif
