#include "vrrp/vrrp_advert.h"

#include <string.h>

/* The offsets of the header's fields (RFC 3768 and RFC 5798, 5.1). */
enum {
	VERSION_AND_TYPE = 0,
	ROUTER_ID = 1,
	PRIORITY = 2,
	ADDRESS_COUNT = 3,
	INTERVAL = 4, /* two bytes; in version 2 the first is the authentication type */
	CHECKSUM = 6,
	HEADER_LENGTH = 8
};

#define TYPE_ADVERTISEMENT 1
/* Version 2 has this many bytes of authentication data after the addresses. */
#define AUTHENTICATION_LENGTH 8

static int
version_and_type(const struct vrrp_instance *instance)
{
	return instance->version << 4 | TYPE_ADVERTISEMENT;
}

static size_t
address_size(const struct vrrp_instance *instance)
{
	return (size_t)address_bits(&instance->advertised.at[0]) / 8;
}

static size_t
advert_length(const struct vrrp_instance *instance)
{
	return HEADER_LENGTH + instance->advertised.count * address_size(instance) +
	       (instance->version == 2 ? AUTHENTICATION_LENGTH : 0);
}

/* Adds up 16-bit words in network byte order. The length must be even. */
static size_t
sum_words(const unsigned char *bytes, size_t length)
{
	size_t sum = 0;

	for (size_t i = 0; i < length; i += 2)
		sum += (size_t)bytes[i] << 8 | bytes[i + 1];
	return sum;
}

/*
 * Returns the checksum of RFC 1071, which is 0 for a packet that contains the right
 * one. Version 3 includes a pseudo-header (RFC 5798, 5.2.8), in keepalived also over
 * IPv4. It is left out if `to` is NULL.
 */
static unsigned
checksum(const unsigned char *bytes, size_t length, const struct address *from,
    const struct address *to)
{
	size_t sum = sum_words(bytes, length), size = (size_t)address_bits(from) / 8;

	if (to)
		sum += sum_words(address_bytes(from), size) +
		       sum_words(address_bytes(to), size) + VRRP_PROTOCOL + length;
	while (sum >> 16)
		sum = (sum & 0xffff) + (sum >> 16);
	return ~sum & 0xffff;
}

/*
 * In version 3, keepalived's v3_checksum_as_v2 leaves out the pseudo-header, and
 * old_unicast_checksum puts the multicast group into it. Over IPv6 keepalived leaves
 * the checksum to the kernel.
 */
static bool
has_right_checksum(
    const struct vrrp_instance *instance, const struct vrrp_packet *packet)
{
	const struct address *from = &packet->sender;
	size_t length = advert_length(instance);
	struct address group;

	address_parse(VRRP_IPV4_GROUP, &group);
	return from->family != AF_INET ||
	       !checksum(packet->bytes, length, from, NULL) ||
	       (instance->version == 3 &&
		   (!checksum(packet->bytes, length, from, &packet->destination) ||
		       !checksum(packet->bytes, length, from, &group)));
}

static bool
is_for_instance(const struct vrrp_instance *instance, const struct vrrp_packet *packet)
{
	const unsigned char *bytes = packet->bytes;
	size_t size = address_size(instance);

	if (packet->length < advert_length(instance) ||
	    bytes[VERSION_AND_TYPE] != version_and_type(instance) ||
	    bytes[ROUTER_ID] != instance->router_id ||
	    bytes[ADDRESS_COUNT] != instance->advertised.count ||
	    (instance->peers.count &&
		vrrp_addresses_find(&instance->peers, &packet->sender) < 0))
		return false;
	for (size_t i = 0; i < instance->advertised.count; i++) {
		struct address address = {.family = packet->sender.family};

		memcpy(&address.v6, bytes + HEADER_LENGTH + i * size, size);
		if (vrrp_addresses_find(&instance->advertised, &address) < 0)
			return false;
	}
	return true;
}

enum vrrp_reception
vrrp_advert_read(const struct vrrp_instance *instance, const struct vrrp_packet *packet,
    struct vrrp_advert *advert)
{
	const unsigned char *interval = packet->bytes + INTERVAL;

	if (!is_for_instance(instance, packet))
		return VRRP_DROPPED;
	advert->priority = packet->bytes[PRIORITY];
	/* In version 2 all nodes must have the same interval (RFC 3768, 7.1). */
	if (instance->version == 2) {
		advert->interval = interval[1] * 1000;
		return advert->interval == instance->interval &&
			       has_right_checksum(instance, packet)
			   ? VRRP_ACCEPTED
			   : VRRP_DROPPED;
	}
	advert->interval = ((interval[0] & 0xf) << 8 | interval[1]) * 10;
	if (!advert->interval)
		return VRRP_DROPPED;
	return has_right_checksum(instance, packet) ? VRRP_ACCEPTED
						    : VRRP_WRONG_CHECKSUM;
}

static void
put_word(unsigned char *bytes, unsigned word)
{
	bytes[0] = (unsigned char)(word >> 8);
	bytes[1] = (unsigned char)word;
}

size_t
vrrp_advert_write_resignation(const struct vrrp_instance *instance,
    const struct address *peer, unsigned char bytes[static VRRP_ADVERT_MAX])
{
	size_t length = advert_length(instance), size = address_size(instance);
	bool is_version_2 = instance->version == 2;

	memset(bytes, 0, length);
	bytes[VERSION_AND_TYPE] = (unsigned char)version_and_type(instance);
	bytes[ROUTER_ID] = (unsigned char)instance->router_id;
	bytes[ADDRESS_COUNT] = (unsigned char)instance->advertised.count;
	put_word(bytes + INTERVAL,
	    is_version_2 ? instance->interval / 1000 : instance->interval / 10 & 0xfff);
	for (size_t i = 0; i < instance->advertised.count; i++)
		memcpy(bytes + HEADER_LENGTH + i * size,
		    address_bytes(&instance->advertised.at[i]), size);
	put_word(bytes + CHECKSUM,
	    checksum(bytes, length, &instance->own, is_version_2 ? NULL : peer));
	return length;
}
