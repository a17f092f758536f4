/*
 * The heartbeats that the watcher reads as root from any host on the link. The input is
 * a series of packets, each after a byte with its length. An empty packet lets a second
 * pass.
 */
#include <stdio.h>
#include <sys/param.h>

#include "three_nodes.h"
#include "failover/heartbeat.h"
#include "failover/impairment.h"

static struct cluster cluster;

/* A packet can change only the entry of the peer that it names. */
static void
receive(struct heartbeats *heard, const uint8_t *data, size_t size)
{
	AUTO_FREE uint8_t *packet = memcpy(allocate(size), data, size);
	const struct heartbeats before = *heard;
	size_t sender = NODES_MAX;

	if (heartbeats_note(heard, packet, size, HEARTBEAT_BY_IP)) {
		sender = packet[offsetof(struct heartbeat, sender)];
		assert(sender > 0 && sender < cluster.node_count);
		assert(
		    memmem(packet, size, cluster.settings, strlen(cluster.settings)));
	}
	for (size_t i = 0; i < NODES_MAX; i++)
		assert(i == sender || (heard->life[i] == before.life[i] &&
					  memcmp(&heard->at[i], &before.at[i],
					      sizeof(before.at[i])) == 0));
}

/* Whatever the peers say of themselves, a holder without a defect keeps the address. */
static void
pass_second(struct heartbeats *heard, struct impairment *impairment)
{
	uint8_t peers[NODES_MAX];
	const struct impairment_facts facts = {.may_yield = true,
	    .is_active = true,
	    .peers = peers,
	    .peer_count = cluster.node_count};

	heartbeats_tick(heard, &cluster, &cluster.nodes[0]);
	for (size_t i = 0; i < cluster.node_count; i++)
		peers[i] = heard->at[i].flags;
	impairment_tick(impairment, &facts, &impairment_default_times);
	assert(!impairment->withdraws);
	assert(heartbeats_make_own(heard).sender == 0);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct heartbeats heard = {0};
	struct impairment impairment = {0};

	if (!cluster.node_count)
		cluster = *three_nodes();
	/* The seeds have this digest. */
	snprintf(cluster.settings, sizeof(cluster.settings), "0123456789abcdef");
	pass_second(&heard, &impairment);
	for (size_t at = 0, length; at < size; at += 1 + length) {
		length = MIN(data[at], size - at - 1);
		if (length)
			receive(&heard, data + at + 1, length);
		else
			pass_second(&heard, &impairment);
	}
	/* No accusation outlives its heartbeat. */
	for (int i = 0; i < HEARTBEAT_LIFE; i++)
		pass_second(&heard, &impairment);
	assert(!heartbeats_find_closed(&heard));
	return 0;
}
