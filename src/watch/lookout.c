#include "watch/lookout.h"

#include <string.h>

#include "base/vrrp_socket.h"

/* In one turn, so that a flood cannot keep the watcher from its other work. */
#define PACKETS_MAX 256
#define NAMES_MS    5000
/* An answer is remembered for two seconds. */
#define HANDOVER_MS ((VRRP_LINGER_SECONDS + 2) * INT64_C(1000))

/*
 * It gets what keepalived's own socket gets: what the firewall lets in, and nothing
 * that is sent to a former address of this node.
 */
static int
open_adverts(const struct vrrp_instance *instance)
{
	bool is_unicast = instance->peers.count && instance->own.family != AF_UNSPEC;

	return vrrp_socket_open(
	    instance->advertised.at[0].family, is_unicast ? &instance->own : NULL);
}

int
lookout_open(struct lookout *lookout, const struct settings *settings)
{
	neighbour_close(&lookout->link);
	close_descriptor(&lookout->adverts);
	lookout->interface = if_nametoindex(settings->interface);
	if (!lookout->instance.vips.count)
		return 0;
	holders_begin(&lookout->holders, lookout->instance.interval);
	lookout->adverts = open_adverts(&lookout->instance);
	if (lookout->adverts < 0 ||
	    neighbour_open(&lookout->link, settings->interface) < 0)
		return -1;
	memcpy(lookout->holders.own_mac, lookout->link.mac, MAC_LENGTH);
	return 0;
}

/* False if there is no packet. */
static bool
read_advert(struct lookout *lookout)
{
	const struct vrrp_instance *instance = &lookout->instance;
	struct vrrp_packet packet;
	struct vrrp_advert advert;

	if (!vrrp_socket_receive(lookout->adverts, &packet))
		return false;
	if (vrrp_packet_is_echo(&packet, VRRP_ECHO_REQUEST) &&
	    (!instance->peers.count ||
		vrrp_addresses_find(&instance->peers, &packet.sender) >= 0))
		vrrp_socket_send_echo(
		    lookout->adverts, &packet.sender, VRRP_ECHO_REPLY);
	if (!vrrp_instance_accepts(
		instance, &packet.sender, packet.bytes, packet.length, &advert))
		return true;
	holders_note_advert(
	    &lookout->holders, advert.priority, advert.interval, instance->patience);
	if (advert.priority == 0)
		lookout->handover = clock_now() + HANDOVER_MS;
	return true;
}

static bool
read_neighbour(struct lookout *lookout, const struct settings *settings)
{
	struct neighbour_message said;
	int vip;

	if (!neighbour_receive(&lookout->link, &said))
		return false;
	vip = vrrp_addresses_find(&lookout->instance.vips, &said.address);
	if (vip >= 0 && vip < VIPS_MAX)
		holders_note(&lookout->holders, said.kind, said.mac, (size_t)vip);
	if (said.kind != NEIGHBOUR_ANSWERS)
		return true;
	if (address_equal(&said.address, &settings->address))
		holders_identify(&lookout->holders, said.mac, NULL);
	if (vrrp_addresses_find(&settings->peers, &said.address) >= 0)
		holders_identify(&lookout->holders, said.mac, &said.address);
	return true;
}

/* Who a holder is shows in the other addresses that it answers for. */
static void
ask_for_names(struct lookout *lookout, const struct settings *settings)
{
	const struct holders *holders = &lookout->holders;
	size_t before = lookout->nameless;

	lookout->nameless = 0;
	FOR_EACH_IN (holder, holders)
		lookout->nameless +=
		    holder->address.family == AF_UNSPEC && !holder->is_echo;
	if (!lookout->nameless ||
	    (lookout->nameless <= before && clock_left(lookout->next_names) > 0))
		return;
	lookout->next_names = clock_now() + NAMES_MS;
	neighbour_ask(&lookout->link, &settings->address, NULL);
	FOR_EACH_IN (peer, &settings->peers)
		neighbour_ask(&lookout->link, peer, &settings->address);
}

/* Advertisements come last: a resignation outdates that node's announcements. */
void
lookout_run(struct lookout *lookout, const struct settings *settings, bool is_active)
{
	const struct vrrp_addresses *vips = &lookout->instance.vips;

	for (int i = 0; i < PACKETS_MAX && read_neighbour(lookout, settings); i++)
		;
	for (int i = 0; i < PACKETS_MAX && read_advert(lookout); i++)
		;
	ask_for_names(lookout, settings);
	if (holders_question_is_due(&lookout->holders, is_active))
		FOR_EACH_IN (vip, vips)
			neighbour_ask(&lookout->link, vip, NULL);
}
