#include "watch/arrivals.h"

#include <sys/param.h>

#include "base/log.h"
#include "watch/own_network.h"

/* This many packets are read in a second. The kernel drops the rest of a flood. */
#define PACKETS_MAX 512

/* One SYN may be a stray, or its answer may not have been read yet. */
#define FAILURES_MIN 2
/* A failure must outlast the time that the probes need to raise a suspicion. */
#define FAILURE_SECONDS  30
#define ADMITTED_SECONDS 15

/*
 * A per-source connection limit bars the peers first, and only at the holder, because
 * they measure the service there. A client that then makes many connections runs into
 * the same limit, as it would on any node. So each connection that it makes while the
 * peers are barred excuses its failures for some time.
 */
#define LIMIT_SECONDS     10
#define LIMIT_SECONDS_MAX 120

static bool
is_client(const struct cluster *cluster, const struct address *client)
{
	FOR_EACH_NODE (node, cluster)
		if (address_equal(client, &node->address))
			return false;
	return !address_unusable(client);
}

static bool
is_remote(const struct cluster *cluster, const struct address *client)
{
	FOR_EACH_IN (vip, &cluster->vips)
		if (prefix_contains(vip, client))
			return false;
	return true;
}

static struct arrival *
find(struct arrivals *self, const struct syn *syn)
{
	struct arrival *place = self->at;

	FOR_EACH_IN (known, self) {
		if (known->port == syn->port &&
		    address_equal(&known->client, &syn->client))
			return known;
		if (known->tried < place->tried)
			place = known;
	}
	if (self->count < ARRIVALS_MAX)
		place = &self->at[self->count++];
	*place = (struct arrival){.client = syn->client, .port = syn->port};
	return place;
}

static void
note(struct arrivals *self, const struct cluster *cluster, const struct syn *syn)
{
	struct arrival *arrival = find(self, syn);

	/* A bond or a VLAN shows each packet more than once. */
	if (syn->is_answer && arrival->is_waiting)
		arrival->limited_until = MIN(self->second + LIMIT_SECONDS_MAX,
		    MAX(arrival->limited_until, self->second) + LIMIT_SECONDS);
	arrival->tried = self->second;
	arrival->is_waiting = !syn->is_answer;
	if (!syn->is_answer)
		return;
	arrival->failures = 0;
	arrival->was_admitted = true;
	/* A user who gets no further than the redirection to HTTPS is not served. */
	if (syn->port == 80 && *cluster->certificate)
		return;
	self->admitted = self->second;
	if (is_remote(cluster, &syn->client))
		self->admitted_remote = self->second;
}

static void
count_failures(struct arrival *arrival, const struct cluster *cluster, int second)
{
	if (second - arrival->tried >= FAILURE_SECONDS)
		arrival->failures = 0;
	if (!arrival->is_waiting)
		return;
	arrival->is_waiting = false;
	if (!arrival->failures)
		arrival->failing_since = second;
	arrival->lacks_route = own_network_lacks_route(cluster, &arrival->client);
	arrival->failures += arrival->lacks_route || second >= arrival->limited_until;
}

static bool
is_recent(const struct arrivals *self, int admitted)
{
	return admitted && self->second - admitted < ADMITTED_SECONDS;
}

/* Clients on the link, such as a monitor, say nothing about the routes. */
static bool
may_be_user(const struct arrivals *self, const struct arrival *arrival)
{
	if (arrival->lacks_route)
		return self->admitted_remote <= arrival->failing_since ||
		       !is_recent(self, self->admitted_remote);
	return arrival->was_admitted || !is_recent(self, self->admitted);
}

static void
follow_settings(struct arrivals *self, const struct cluster *cluster)
{
	if (memcmp(self->settings, cluster->settings, sizeof(self->settings)) == 0)
		return;
	if (self->second)
		close_descriptor(&self->fd);
	memcpy(self->settings, cluster->settings, sizeof(self->settings));
	self->fd = syn_capture_open(cluster);
	if (self->fd < 0)
		log_warn(
		    "cannot see users' attempts to connect, so a closed port or a missing route will not move the virtual IP");
}

void
arrivals_tick(struct arrivals *arrivals, const struct cluster *cluster, bool bars_peers)
{
	struct syn syn;
	int failures = 0;

	follow_settings(arrivals, cluster);
	arrivals->second++;
	for (int i = 0; i < PACKETS_MAX && syn_capture_read(arrivals->fd, &syn); i++)
		if (is_client(cluster, &syn.client))
			note(arrivals, cluster, &syn);
	arrivals->unroutable = (struct address){0};
	FOR_EACH_IN (arrival, arrivals) {
		if (!bars_peers)
			arrival->limited_until = 0;
		count_failures(arrival, cluster, arrivals->second);
		if (!may_be_user(arrivals, arrival))
			continue;
		failures += arrival->failures;
		if (arrival->lacks_route && arrival->failures >= FAILURES_MIN)
			arrivals->unroutable = arrival->client;
	}
	arrivals->are_in_vain = failures >= FAILURES_MIN;
}

void
arrivals_reset(struct arrivals *arrivals)
{
	if (!arrivals->second)
		return;
	close_descriptor(&arrivals->fd);
	memset(arrivals, 0, sizeof(*arrivals));
}
