#include "apply/peers.h"

#include <poll.h>

#include "base/member.h"
#include "deploy/systemd.h"
#include "overview/query.h"
#include "overview/view.h"
#include "plan/applied.h"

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

/* A node whose address has changed answers at both addresses, with the new file. */
static void
find_nodes(const struct cluster *cluster, const struct node *self,
    const struct cluster *applied, const struct rollout *kept, struct rollout *rollout)
{
	AUTO_FREE struct cluster *asked = allocate(sizeof(*asked));
	AUTO_ANSWERS(answers);

	/* query_nodes() needs this node's entry to choose the source address. */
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

/*
 * A node that is not responding may return with its old file, so whatever is kept for
 * it stays.
 */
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

static bool
keeps_anything(const struct applied *applied)
{
	return applied->self && (applied->rollout.port || applied->rollout.node_count);
}

bool
peers_have_caught_up(const struct machine *machine)
{
	AUTO_FREE struct applied *applied = applied_read(machine->root);
	const struct rollout *kept = &applied->rollout;
	struct rollout needed;

	if (!keeps_anything(applied))
		return false;
	peers_find_rollout(machine, &applied->cluster, applied->self, &needed);
	return needed.node_count != kept->node_count || needed.port != kept->port ||
	       needed.is_asked != kept->is_asked;
}

/* Another process makes the files, since an upgrade may have outdated this one. */
int
peers_await_rollout(const struct machine *machine)
{
	for (;;) {
		AUTO_FREE struct applied *applied = NULL;

		poll(NULL, 0, PAUSE_MS);
		if (applied_is_changing(machine->root))
			continue;
		applied = applied_read(machine->root);
		if (!keeps_anything(applied))
			return 0;
		if (peers_have_caught_up(machine))
			systemd_queue_unit(UNIT_REFRESH);
	}
}

static bool
is_active(const struct cluster *cluster, const json_t *status)
{
	FOR_EACH_IN (vip, &cluster->vips)
		if (view_has_vip(status, &vip->address))
			return true;
	return false;
}

void
peers_report_leaving(const struct machine *machine, const struct cluster *cluster,
    const struct node *self)
{
	AUTO_FREE struct applied *applied = applied_read(machine->root);
	const struct cluster *before = &applied->cluster;
	AUTO_ANSWERS(answers);
	bool asked = false;

	for (size_t i = 0; i < before->node_count; i++) {
		const struct node *node = &before->nodes[i];

		if (cluster_node_at(cluster, &node->address) ||
		    streq(node->name, self->name))
			continue;
		if (!asked)
			query_nodes(before, QUERY_MS, -1, answers);
		asked = true;
		if (answers[i].status)
			log_info("%s at %s is not in the new file, and still %s: %s",
			    node->name, ADDRESS_TEXT(&node->address),
			    is_active(before, answers[i].status) ? "has the virtual IP"
								 : "runs",
			    cluster_node(cluster, node->name)
				? "apply this file there, or if it is replaced run \"cmonha-ui remove\""
				: "run \"cmonha-ui remove\" there");
	}
}

bool
peers_report_behind(const struct cluster *cluster, const struct rollout *rollout)
{
	AUTO_ANSWERS(answers);
	bool is_any_behind = false;

	if (rollout->port)
		log_info(
		    "the check stays on port %d too, until all nodes have this file",
		    rollout->port);
	query_nodes(cluster, QUERY_MS, -1, answers);
	for (size_t i = 0; i < cluster->node_count; i++) {
		const json_t *status = answers[i].status;

		if (!runs(&answers[i]) ||
		    member_is(status, "checksum", cluster->checksum) ||
		    member_is(status, "settings", cluster->settings))
			continue;
		log_info("%s %s", cluster->nodes[i].name,
		    answers[i].refused ? "does not know this node yet"
				       : "has another cluster file");
		is_any_behind = true;
	}
	return is_any_behind;
}
