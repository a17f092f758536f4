#include <poll.h>

#include "base/clock.h"
#include "base/member.h"
#include "base/network.h"
#include "plan/vip.h"
#include "verify/verification.h"
#include "vrrp/vrrp_directory.h"
#include "vrrp/vrrp_socket.h"

#define REPEAT_MS 500

struct hearing {
	bool awaited[NODES_MAX], replied[NODES_MAX];
	struct vrrp_addresses strangers;
	bool has_two_cards; /* VRRP leaves by another interface than that of its source
			     */
};

static void
note(const struct cluster *cluster, const struct vrrp_packet *packet,
    struct hearing *hearing)
{
	const struct node *node = cluster_node_at(cluster, &packet->sender);
	struct vrrp_addresses *strangers = &hearing->strangers;

	if (node && vrrp_packet_is_echo(packet, VRRP_ECHO_REPLY))
		hearing->replied[node - cluster->nodes] = true;
	if (!node && packet->length > 1 &&
	    packet->bytes[1] == cluster->virtual_router_id &&
	    strangers->count < VRRP_ADDRESSES_MAX &&
	    vrrp_addresses_find(strangers, &packet->sender) < 0)
		strangers->at[strangers->count++] = packet->sender;
}

static void
ask_and_listen(
    const struct cluster *cluster, int sender, int listener, struct hearing *hearing)
{
	struct pollfd wait = {.fd = listener, .events = POLLIN};
	clock_ms_t deadline = clock_now() + REPEAT_MS;
	struct vrrp_packet packet;

	for (size_t i = 0; i < cluster->node_count; i++)
		if (hearing->awaited[i] && !hearing->replied[i])
			vrrp_socket_send_echo(
			    sender, &cluster->nodes[i].address, VRRP_ECHO_REQUEST);
	while (clock_left(deadline) > 0)
		if (poll(&wait, 1, clock_left(deadline)) > 0 &&
		    vrrp_socket_receive(listener, &packet))
			note(cluster, &packet, hearing);
}

/* A watcher that reports who leads is new enough to reply. */
static void
choose_peers(struct verification *verification, struct hearing *hearing)
{
	for (size_t i = 0; i < verification->cluster->node_count; i++) {
		const struct node *node = &verification->cluster->nodes[i];
		const json_t *status = verification->answers[i].status;

		if (node == verification->self || !(node->roles & NODE_PROXY))
			continue;
		hearing->awaited[i] = member(status, "leader") &&
				      !member_is(status, "vrrp.state", "stopped");
		if (status && !hearing->awaited[i])
			finding_add(verification->findings, "untried",
			    "start or upgrade it", "VRRP to %s was not tried",
			    node->name);
	}
}

/* An echo does not prove that keepalived accepts the advertisements. */
static bool
misses_adverts(const struct verification *verification, const struct node *node)
{
	const json_t *status =
	    verification->answers[node - verification->cluster->nodes].status;

	return findings_count(member(status, "problems"), "unheard-holder");
}

static void
judge(struct verification *verification, const struct hearing *hearing)
{
	const struct cluster *cluster = verification->cluster;

	for (size_t i = 0; i < cluster->node_count; i++)
		if (hearing->replied[i] &&
		    !misses_adverts(verification, verification->self) &&
		    !misses_adverts(verification, &cluster->nodes[i]))
			json_array_append_new(
			    verification->seen, json_sprintf("VRRP to %s and back",
						    cluster->nodes[i].name));
		else if (hearing->awaited[i] && !hearing->replied[i])
			finding_add(verification->findings, "blocked",
			    hearing->has_two_cards
				? VIP_NETWORK_REMEDY
				: "allow it between these two in their firewalls, and in the network; no router or proxy ARP may lie between them",
			    "IP protocol 112 (VRRP) does not pass from %s to %s and back",
			    verification->self->name, cluster->nodes[i].name);
	for (size_t i = 0; i < hearing->strangers.count; i++)
		finding_add(verification->findings, "router-id", NULL,
		    "%s also advertises router ID %d, but is not a node of this cluster",
		    ADDRESS_TEXT(&hearing->strangers.at[i]),
		    cluster->virtual_router_id);
	if (!hearing->strangers.count)
		json_array_append_new(verification->seen,
		    json_sprintf("no other host advertised router ID %d in %d s",
			cluster->virtual_router_id, VERIFY_MS / 1000));
}

/* The routing table may choose another interface than keepalived does. */
static void
send_like_keepalived(int sender, const struct address *own, struct hearing *hearing)
{
	struct vrrp_instance instance;

	vrrp_read_instance("", &instance);
	hearing->has_two_cards =
	    *instance.interface && network_is_elsewhere(own, instance.interface);
	setsockopt(sender, SOL_SOCKET, SO_BINDTODEVICE, instance.interface,
	    (socklen_t)strlen(instance.interface));
}

/*
 * Two sockets are needed, because one that is bound to this node's address gets no
 * multicast.
 */
void
verify_vrrp(struct verification *verification)
{
	const struct address *own = &verification->self->address;
	struct hearing hearing = {.strangers.count = 0};
	AUTO_CLOSE int listener = verification->self->roles & NODE_PROXY
				      ? vrrp_socket_open(own->family, NULL)
				      : -1;
	AUTO_CLOSE int sender = listener < 0 ? -1 : vrrp_socket_open(own->family, own);

	if (sender < 0) {
		finding_add(verification->findings, "untried",
		    "run this as root on a proxy", "VRRP was not tried");
	} else {
		vrrp_socket_join(listener, own->family, verification->facts->interface);
		send_like_keepalived(sender, own, &hearing);
		choose_peers(verification, &hearing);
		for (int i = 0; i < VERIFY_MS / REPEAT_MS; i++)
			ask_and_listen(
			    verification->cluster, sender, listener, &hearing);
		judge(verification, &hearing);
	}
}
