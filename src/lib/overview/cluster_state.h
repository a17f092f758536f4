/*
 * The one summary of what the nodes report: the mode, the leader, the holders of the
 * virtual IPs, whether users are served, and why not. Every command and page takes
 * these facts from here. This code is pure.
 */
#ifndef CMONHA_OVERVIEW_CLUSTER_STATE_H
#define CMONHA_OVERVIEW_CLUSTER_STATE_H

#include "clustercontrol/verdict.h"
#include "history/span.h"
#include "overview/cause.h"
#include "overview/query.h"

/* A mask has a bit for each node, by its place in the cluster file. */
typedef uint64_t node_mask;

struct cluster_state {
	const struct cluster *cluster;
	const struct answer *answers;

	enum mode mode;
	/* This is false in a pool, for a lone controller, and with show = any. */
	bool needs_leader;
	const struct node *leader; /* NULL: none is known */
	size_t leader_count;
	/* The first mask has the proxies that take users, also without a virtual IP. */
	node_mask holders[VIPS_MAX];

	/* A controller whose check is silent may run or not. */
	node_mask running, stopped, silent;
	/* The size of a majority; 0 where the controllers elect no leader. */
	size_t needed;
	bool all_follow;
	/* A controller has the cluster's data, and a web UI shows them. */
	bool has_data;

	enum service_level service;
	int64_t since; /* milliseconds since the Epoch; 0: not known */
	enum cause cause;
	bool is_disputed; /* `service` is unknown because of a contradiction */
	bool is_lagging;  /* the measurement may not have caught up with a recovery */
};

/* The result points to both arguments. */
struct cluster_state cluster_state_find(
    const struct cluster *cluster, const struct answer answers[static NODES_MAX]);

size_t node_mask_count(node_mask mask);
node_mask
cluster_state_mask(const struct cluster_state *state, const struct node *node);

/* Appends the names of these nodes as a list. */
void cluster_state_add_names(
    const struct cluster_state *state, node_mask mask, struct text *names);

/* Returns cluster_entrances() without the proxies that take no users. */
struct prefix_list cluster_state_entrances(const struct cluster_state *state);

/*
 * Returns {name, since, before} for json_decref(): who leads, since which second, and
 * who did before.
 */
json_t *cluster_state_leadership(const struct cluster_state *state);

/*
 * Returns {served, since_ms, cause, text, url} for json_decref(), as
 * status.schema.json documents it.
 */
json_t *cluster_state_service(const struct cluster_state *state);

#endif
