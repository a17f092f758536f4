#include "apply/peers.h"

#include <poll.h>

#include "base/member.h"
#include "overview/query.h"
#include "plan/applied.h"
#include "system/service.h"

#define QUERY_MS 2000
#define PAUSE_MS 5000

static bool
runs(const struct answer *answer)
{
	return answer->status || answer->refused;
}

static void
add_candidate(
    struct cluster *asked, const struct cluster *cluster, const struct address *address)
{
	if (asked->node_count < NODES_MAX && !cluster_node_at(cluster, address) &&
	    !cluster_node_at(asked, address))
		asked->nodes[asked->node_count++].address = *address;
}

/* A node that has another address now answers at both, with the new file. */
static void
find_nodes(const struct cluster *cluster, const struct node *self,
    const struct cluster *applied, const struct rollout *kept, struct rollout *rollout)
{
	AUTO_FREE struct cluster *asked = allocate(sizeof(*asked));
	AUTO_ANSWERS(answers);

	/* By which query_nodes() knows from where to ask. */
	asked->nodes[asked->node_count++] = *self;
	asked->check_port = kept->port ? kept->port : applied->check_port;
	FOR_EACH_NODE (node, kept)
		add_candidate(asked, cluster, node);
	FOR_EACH_NODE (node, applied)
		add_candidate(asked, cluster, &node->address);
	if (asked->node_count > 1)
		query_nodes(asked, QUERY_MS, -1, answers);
	for (size_t i = 1; i < asked->node_count; i++)
		if (runs(&answers[i]) &&
		    !member_is(answers[i].status, "checksum", cluster->checksum))
			rollout->nodes[rollout->node_count++] = asked->nodes[i].address;
}

/* A node that is silent may come back as it was: for it, what is kept stays. */
static void
find_port(const struct cluster *cluster, const struct node *self, int port,
    const struct rollout *kept, struct rollout *rollout)
{
	AUTO_ANSWERS(at_new);
	AUTO_ANSWERS(at_old);
	AUTO_FREE struct cluster *before = allocate(sizeof(*before));
	bool is_needed = rollout->node_count > 0;

	*before = *cluster;
	before->check_port = port;
	query_nodes(before, QUERY_MS, -1, at_old);
	query_nodes(cluster, QUERY_MS, -1, at_new);
	for (size_t i = 0; i < cluster->node_count; i++) {
		if (&cluster->nodes[i] == self)
			continue;
		if (runs(&at_new[i])) {
			is_needed |=
			    member_integer(at_new[i].status, "asked_port") == port;
		} else if (runs(&at_old[i]) || kept->port == port) {
			is_needed = true;
			rollout->is_asked |= runs(&at_old[i]) || kept->is_asked;
		}
	}
	rollout->port = is_needed ? port : 0;
}

void
peers_find_rollout(const struct machine *machine, const struct cluster *cluster,
    const struct node *self, struct rollout *rollout)
{
	AUTO_FREE struct applied *applied = applied_read(machine->root);
	const struct rollout *kept = &applied->rollout;
	int port = rollout_asked_port(kept, &applied->cluster);

	*rollout = (struct rollout){.port = 0};
	if (!applied->cluster.node_count)
		return;
	find_nodes(cluster, self, &applied->cluster, kept, rollout);
	if (port == cluster->check_port)
		port = port == kept->port ? applied->cluster.check_port : kept->port;
	if (port && !cluster_uses_port(cluster, port))
		find_port(cluster, self, port, kept, rollout);
}

/*
 * Whether anything is kept. Not made by this process, which an upgrade may have
 * outdated.
 */
static bool
refresh_files(const struct machine *machine)
{
	AUTO_FREE struct applied *applied = applied_read(machine->root);
	const struct rollout *kept = &applied->rollout;
	struct rollout needed;

	if (!applied->self || (!kept->port && !kept->node_count))
		return false;
	peers_find_rollout(machine, &applied->cluster, applied->self, &needed);
	if (needed.node_count != kept->node_count || needed.port != kept->port ||
	    needed.is_asked != kept->is_asked)
		service_queue_unit("cmonha-ui-refresh.service");
	return true;
}

int
peers_await_rollout(const struct machine *machine)
{
	do
		poll(NULL, 0, PAUSE_MS);
	while (machine_is_locked(machine) || refresh_files(machine));
	return 0;
}
