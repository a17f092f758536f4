/*
 * What every node of the cluster reports at /status, asked at once. Owns the
 * connections and their limits; judges nothing (see judgement.h).
 */
#ifndef CMONHA_OVERVIEW_QUERY_H
#define CMONHA_OVERVIEW_QUERY_H

#include <jansson.h>

#include "cluster/cluster.h"

#define QUERY_LIMIT     (1024 * 1024) /* bytes of an answer */
#define QUERY_FAULT_MAX 128

/* Of the node of the same index. */
struct answer {
	json_t *status;              /* an object; NULL: no usable answer */
	char fault[QUERY_FAULT_MAX]; /* why there is none; printable */
	bool is_closed;    /* the host is there, and nothing listens on the port */
	bool refused;      /* because this machine may not ask */
	bool is_forbidden; /* this process may not connect, as under SELinux */
	bool lacks_socket; /* it cannot even try */
	bool is_new;       /* the caller runs on that node, which has applied no file */
};

/* How long to wait for a check's response: its deadline, and time for the network. */
int query_time_limit(const struct cluster *cluster);

/*
 * Queries all nodes, and waits at most `milliseconds` for all together, or until the
 * descriptor `stop` can be read (-1: none). The caller frees the answers with
 * query_free(). Before libcurl 7.84 no two threads may be in it at the same time,
 * unless transfer_init() was called before.
 */
void query_nodes(const struct cluster *cluster, int milliseconds, int stop,
    struct answer answers[static NODES_MAX]);
/* The same of another path that answers with a JSON object. */
void query_path(const struct cluster *cluster, const char *path, int milliseconds,
    int stop, struct answer answers[static NODES_MAX]);
/* The same with a path for each node. One whose path is NULL is not asked. */
void
query_paths(const struct cluster *cluster, const char *const paths[static NODES_MAX],
    int milliseconds, int stop, struct answer answers[static NODES_MAX]);
void query_free(struct answer answers[static NODES_MAX]);

/* Returns the port at which that node's controller has last replied, or rpc_port.
 */
int query_rpc_port(const struct cluster *cluster, const struct answer *answer);

/* Declares answers that are freed with their block. */
#define AUTO_ANSWERS(name)                                                             \
	__attribute__((cleanup(query_release))) struct answer name[NODES_MAX] = {{0}}

void query_release(struct answer (*answers)[NODES_MAX]);

#endif
