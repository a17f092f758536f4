#include "probes/syn_monitor.h"

#include <sys/param.h>

#include "base/log.h"
#include "plan/default_ports.h"

/* This many packets are read in a second. The kernel drops the rest of a flood. */
#define PACKETS_MAX 512

/*
 * Users fail once SYNs have gone unanswered in this many seconds. A single SYN may be a
 * stray, or its answer may not have been read yet.
 */
#define UNANSWERED_MIN 2
/* A failure is remembered for longer than the probes need to find a defect. */
#define FAILURE_SECONDS  30
#define ACCEPTED_SECONDS 15

/*
 * Each accepted connection makes a client busy for this much longer. A rate limit that
 * allows less than one connection in this time blocks the probes at all nodes alike,
 * and so causes no handover anyway.
 */
#define BUSY_SECONDS     8
#define BUSY_SECONDS_MAX 86400
/* The nodes connect at the same pace, so a rate limit blocks all within this time. */
#define NODES_SECONDS 60
/* A former holder may use an old entry of its neighbour cache for so long. */
#define CACHE_SECONDS 60

static bool
is_remote(const struct local_addresses *addresses, const struct cluster *cluster,
    const struct address *client)
{
	FOR_EACH_IN (vip, &cluster->vips)
		if (network_is_in_subnet(addresses, &vip->address, client))
			return false;
	return true;
}

static struct syn_client *
find(struct syn_monitor *self, const struct syn *syn)
{
	struct syn_client *place = self->at;

	FOR_EACH_IN (known, self) {
		if (known->port == syn->port &&
		    address_equal(&known->client, &syn->client))
			return known;
		if (known->last_seen < place->last_seen)
			place = known;
	}
	if (self->count < SYN_CLIENTS_MAX)
		place = &self->at[self->count++];
	*place = (struct syn_client){.client = syn->client, .port = syn->port};
	return place;
}

static void
note_attempt(struct syn_monitor *self, struct syn_client *source)
{
	source->has_unanswered_syn = true;
	if (source->blocked_sequence)
		return;
	source->blocked_sequence = ++self->sequence;
	source->was_busy = source->busy_until > self->second + BUSY_SECONDS;
	source->is_rate_limited = false;
}

static void
note_accept(struct syn_monitor *self, struct syn_client *source, bool blocks_peers)
{
	/* A bond or a VLAN shows each packet more than once. */
	if (source->blocked_sequence)
		source->busy_until = MIN(self->second + BUSY_SECONDS_MAX,
		    MAX(source->busy_until, self->second) + BUSY_SECONDS);
	source->accepted_sequence = ++self->sequence;
	source->blocked_sequence = 0;
	source->unanswered_seconds = 0;
	source->has_unanswered_syn = false;
	source->accepted_after_nodes = blocks_peers;
}

static void
note(struct syn_monitor *self, const struct cluster *cluster,
    const struct local_addresses *addresses, const struct syn *syn, bool blocks_peers)
{
	struct syn_client *source = find(self, syn);

	source->is_node = cluster_node_at(cluster, &syn->client) != NULL;
	source->last_seen = self->second;
	if (!syn->is_answer) {
		note_attempt(self, source);
		return;
	}
	note_accept(self, source, blocks_peers);
	/* A user who gets no further than the redirection to HTTPS is not served. */
	if (source->is_node || (syn->port == 80 && default_ports_first_web_ui(cluster)))
		return;
	self->last_accept = self->second;
	if (is_remote(addresses, cluster, &syn->client))
		self->last_remote_accept = self->second;
}

static void
count_failures(struct syn_client *source, const struct cluster *cluster, int second)
{
	if (second - source->last_seen >= FAILURE_SECONDS) {
		source->unanswered_seconds = 0;
		/* A rate limit may block a busy client for any length of time. */
		if (!source->was_busy)
			source->blocked_sequence = 0;
	}
	if (!source->has_unanswered_syn)
		return;
	source->has_unanswered_syn = false;
	if (!source->unanswered_seconds)
		source->failing_since = second;
	source->route = own_network_find_route(cluster, &source->client);
	source->unanswered_seconds++;
}

/*
 * Returns whether the source is a node that has been blocked at a known moment. That
 * moment is known only for the port to which the node connects often, for the
 * measurement of availability.
 */
static bool
is_blocked_node(const struct syn_client *source)
{
	return source->is_node && source->was_busy && source->unanswered_seconds;
}

static bool
was_blocked_before(const struct syn_client *first, const struct syn_client *second)
{
	return first->blocked_sequence < second->accepted_sequence;
}

/*
 * Returns whether one node still got in after another was blocked, which shows a rate
 * limit.
 */
static bool
were_nodes_blocked_in_turn(const struct syn_monitor *self)
{
	FOR_EACH_IN (first, self) {
		if (!is_blocked_node(first))
			continue;
		FOR_EACH_IN (second, self)
			if (is_blocked_node(second) && second->port == first->port &&
			    was_blocked_before(first, second) &&
			    second->failing_since - first->failing_since <
				NODES_SECONDS)
				return true;
	}
	return false;
}

/*
 * Attributes the client's failures to a rate limit if it was not blocked together with
 * the nodes.
 */
static void
compare_with_nodes(const struct syn_monitor *self, struct syn_client *client)
{
	FOR_EACH_IN (node, self)
		if (is_blocked_node(node)) {
			client->is_rate_limited |= was_blocked_before(client, node);
			client->accepted_after_nodes |=
			    was_blocked_before(node, client);
		}
	client->is_rate_limited |= client->was_busy && client->accepted_after_nodes;
}

static bool
is_recent(const struct syn_monitor *self, int last_accept)
{
	return last_accept && self->second - last_accept < ACCEPTED_SECONDS;
}

static bool
is_routed_elsewhere(const struct syn_monitor *self, const struct syn_client *source)
{
	return source->peer_had_route &&
	       self->second - source->peer_had_route < FAILURE_SECONDS;
}

/*
 * Returns whether a blocked client counts as a user. For a client without a route, only
 * accepted clients from other subnets speak against that. A client on the link, such as
 * a monitor, needs no route.
 */
static bool
may_be_user(const struct syn_monitor *self, const struct syn_client *source)
{
	if (source->route == ROUTE_MISSING)
		return is_routed_elsewhere(self, source) &&
		       (self->last_remote_accept <= source->failing_since ||
			   !is_recent(self, self->last_remote_accept));
	return source->route == ROUTE_EXISTS && !source->is_rate_limited &&
	       (source->accepted_sequence || !is_recent(self, self->last_accept));
}

/*
 * Chooses the client whose route the peers are asked about. A heartbeat has room for
 * one address, so the clients take turns, and an outsider cannot hide a user.
 */
static void
choose_route_query(struct syn_monitor *self)
{
	struct syn_client *chosen = NULL;

	FOR_EACH_IN (source, self)
		if (source->unanswered_seconds && source->route == ROUTE_MISSING &&
		    (!chosen || source->route_asked < chosen->route_asked))
			chosen = source;
	self->route_query = chosen ? chosen->client : (struct address){0};
	if (chosen)
		chosen->route_asked = self->second;
}

static void
follow_settings(struct syn_monitor *self, const struct cluster *cluster)
{
	if (memcmp(self->settings, cluster->settings, sizeof(self->settings)) == 0)
		return;
	if (*self->settings)
		close_descriptor(&self->fd);
	memcpy(self->settings, cluster->settings, sizeof(self->settings));
	self->fd = syn_capture_open(cluster);
	if (self->fd < 0)
		log_warn(
		    "cannot see users' attempts to connect, so a closed port or a missing route will not move the virtual IP");
}

void
syn_monitor_tick(struct syn_monitor *self, const struct cluster *cluster,
    const struct local_addresses *addresses, bool blocks_peers)
{
	struct syn syn;
	int failures = 0;
	bool has_limit;

	follow_settings(self, cluster);
	self->second++;
	self->has_seen_no_syn &= self->fd >= 0;
	for (int i = 0; i < PACKETS_MAX && syn_capture_read(self->fd, &syn); i++) {
		if (!cluster_node_at(cluster, &syn.client) ||
		    self->second > CACHE_SECONDS)
			self->has_seen_no_syn = false;
		if (!address_unusable(&syn.client))
			note(self, cluster, addresses, &syn, blocks_peers);
	}
	FOR_EACH_IN (source, self)
		count_failures(source, cluster, self->second);
	has_limit = were_nodes_blocked_in_turn(self);
	self->unroutable_user = (struct address){0};
	FOR_EACH_IN (source, self) {
		self->has_seen_no_syn &= !source->unanswered_seconds;
		if (source->is_node || !source->unanswered_seconds)
			continue;
		source->is_rate_limited |= has_limit;
		compare_with_nodes(self, source);
		if (!may_be_user(self, source))
			continue;
		failures += source->unanswered_seconds;
		if (source->route == ROUTE_MISSING &&
		    source->unanswered_seconds >= UNANSWERED_MIN)
			self->unroutable_user = source->client;
	}
	self->users_fail = failures >= UNANSWERED_MIN;
	choose_route_query(self);
}

void
syn_monitor_stand_by(struct syn_monitor *self, const struct cluster *cluster)
{
	struct syn syn;

	if (self->second)
		syn_monitor_reset(self);
	follow_settings(self, cluster);
	self->has_seen_no_syn = true;
	/* The takeover may have come just now, before the watcher knows of it. */
	for (int i = 0; i < PACKETS_MAX && syn_capture_read(self->fd, &syn); i++)
		self->has_seen_no_syn = false;
}

void
syn_monitor_note_route(struct syn_monitor *self, const struct address *client)
{
	FOR_EACH_IN (source, self)
		if (address_equal(&source->client, client))
			source->peer_had_route = self->second;
}

void
syn_monitor_reset(struct syn_monitor *self)
{
	if (*self->settings)
		close_descriptor(&self->fd);
	memset(self, 0, sizeof(*self));
}
