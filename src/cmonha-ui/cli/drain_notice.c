#include "cli/drain_notice.h"

#include "host/drain.h"
#include "overview/cluster_state.h"
#include "overview/view.h"

/* Returns whether the HAProxy of any node would send users to the web UI of `node`. */
static bool
is_offered(const struct cluster *cluster, const struct answer *answers,
    const struct node *node)
{
	for (size_t i = 0; i < cluster->node_count; i++)
		if (view_has_server(answers[i].status, node->name))
			return true;
	return false;
}

/*
 * Returns whether the users of this node's web UI have sessions elsewhere. The setting
 * shared_login is not enough, because a login is made only at the web UIs that serve.
 */
static bool
shares_logins(const struct cluster *cluster, const struct node *self,
    const struct answer *answers)
{
	FOR_EACH_NODE (node, cluster)
		if (cluster->shared_login && cluster_shows_followers(cluster) &&
		    node != self && is_offered(cluster, answers, node))
			return true;
	return false;
}

/* Says what happens to the users of this node's web UI when the node stops. */
static void
add_own_users(const struct cluster *cluster, const struct node *self,
    const struct answer *answers, struct text *lines)
{
	/* Neither counter is a number of people, and neither shows an idle user. */
	long long requests = 0, connections = 0;

	FOR_EACH (answer, answers, cluster->node_count) {
		requests += view_count_recent(answer->status, self->name);
		connections += view_count_sessions(answer->status, self->name);
	}
	if (!requests && !connections && !is_offered(cluster, answers, self))
		return;
	if (requests)
		text_addf(lines,
		    "the web UI of %s has had %lld request%s in the last minute: ",
		    self->name, requests, requests == 1 ? "" : "s");
	else if (connections)
		text_addf(lines, "the web UI of %s has %lld connection%s: ", self->name,
		    connections, connections == 1 ? "" : "s");
	if (shares_logins(cluster, self, answers))
		text_addf(lines,
		    "with shared_login, users stay logged in when %s stops, unless "
		    "every other web UI has been down or restarted since their login\n",
		    self->name);
	else if (requests || connections)
		text_addf(
		    lines, "these users will have to log in again when it stops\n");
	else
		text_addf(lines,
		    "the web UI of %s seems idle, but anyone who is logged in there "
		    "must log in again when it stops\n",
		    self->name);
}

/*
 * Warns of users whom the move of the virtual IP sends to another web UI, although
 * theirs keeps running. Only the active HAProxy knows who uses which web UI. Its
 * successor begins with the first web UI that serves. The users are there already,
 * unless that web UI was down when they arrived. Behind a load balancer, neither the
 * successor nor the time of the move is known.
 */
static void
add_displaced(const struct cluster *cluster, const struct node *self,
    const json_t *status, struct text *lines)
{
	const char *first = NULL;

	FOR_EACH_NODE (node, cluster) {
		bool is_displaced = first && node != self &&
				    (view_count_recent(status, node->name) ||
					view_count_sessions(status, node->name));

		if (is_displaced && cluster_is_balanced(cluster))
			text_addf(lines,
			    "users of the web UI of %s may have to log in again at another proxy\n",
			    node->name);
		else if (is_displaced)
			text_addf(lines,
			    "users of the web UI of %s are now sent to %s, and may have to log in again\n",
			    node->name, first);
		if (!first && view_has_server(status, node->name))
			first = node->name;
	}
}

void
drain_notice_users(const struct cluster *cluster, const struct node *self,
    const struct answer answers[static NODES_MAX], struct text *lines)
{
	const json_t *own = answers[self - cluster->nodes].status;

	add_own_users(cluster, self, answers, lines);
	if (self->roles & NODE_CONTROLLER &&
	    cluster_count(cluster, NODE_CONTROLLER) == 1)
		text_addf(lines,
		    "%s has the only controller, so nobody is served while it is stopped\n",
		    self->name);
	/* A shared login leads each user to a node that has the session. */
	if (cluster_keeps_users(cluster) && !cluster->shared_login &&
	    view_takes_users(own, cluster))
		add_displaced(cluster, self, own, lines);
}

/*
 * Returns whether a node is drained. A node that is rebooting cannot report its drain,
 * but its peers remember it.
 */
static bool
is_drained(const struct cluster *cluster, const struct answer *answers,
    const struct node *node)
{
	const json_t *status = answers[node - cluster->nodes].status;

	for (size_t i = 0; !status && i < cluster->node_count; i++)
		if (view_knows_drain(answers[i].status, node->name))
			return true;
	return json_is_object(member(status, "drain"));
}

static void
add_other(const struct node *node, const json_t *status, struct text *lines)
{
	AUTO_FREE char *words = drain_describe(member(status, "drain"));

	if (words)
		text_addf(lines, "%s is also drained, %s\n", node->name,
		    text_make_printable(words));
	else
		text_addf(
		    lines, "%s is also drained, and does not answer\n", node->name);
}

void
drain_notice_others(const struct cluster *cluster, const struct node *self,
    const struct answer answers[static NODES_MAX], struct text *lines)
{
	const struct cluster_state state = cluster_state_find(cluster, answers);
	const size_t running = node_mask_count(state.running);
	/* This lists the running controllers that are drained. */
	AUTO(text) drained = {0};
	size_t undrained = running;

	FOR_EACH_NODE (node, cluster) {
		const struct answer *answer = &answers[node - cluster->nodes];

		if (node != self && !is_drained(cluster, answers, node))
			continue;
		if (node != self)
			add_other(node, answer->status, lines);
		if (state.running & cluster_state_mask(&state, node)) {
			text_add_item(&drained, node->name);
			undrained--;
		}
	}
	if (undrained >= state.needed || !drained.length)
		return;
	text_addf(lines, "warning: no majority of the controllers is left undrained: ");
	if (running > state.needed)
		text_addf(lines,
		    "only one of %s may be stopped at a time, and the next only when that "
		    "one is back\n",
		    drained.data);
	else
		text_addf(lines,
		    "only %zu run and a leader needs %zu, so none of them can be spared\n",
		    running, state.needed);
}
