#include "vrrp/vrrp_instance.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/text.h"

#define WORD_MAX      64
#define HEADER_LENGTH 8 /* RFC 5798, 5.1 */

static void
add_address(struct vrrp_addresses *list, const char *word)
{
	struct prefix prefix;

	if (list->count == VRRP_ADDRESSES_MAX || prefix_parse(word, &prefix))
		return;
	list->at[list->count] = prefix.address;
	list->lengths[list->count++] = prefix.length;
}

/* Adds `word`, the first word of a line in one of the instance's blocks. */
static void
add_item(struct vrrp_instance *instance, const char *block, const char *word)
{
	bool is_advertised = streq(block, "virtual_ipaddress");

	if (is_advertised)
		add_address(&instance->advertised, word);
	if (is_advertised || streq(block, "virtual_ipaddress_excluded"))
		add_address(&instance->vips, word);
	if (streq(block, "unicast_peer"))
		add_address(&instance->peers, word);
}

static void
set(struct vrrp_instance *instance, const char *key, const char *value)
{
	double number = strtod(value, NULL);
	int thousandths = number > 0 && number < 256 ? (int)(number * 1000.0001) : 0;

	if (streq(key, "virtual_router_id"))
		instance->router_id = thousandths / 1000;
	else if (streq(key, "interface"))
		sscanf(value, "%15s", instance->interface);
	else if (streq(key, "unicast_src_ip"))
		address_parse(value, &instance->own);
	else if (streq(key, "advert_int"))
		instance->interval = thousandths;
	else if (streq(key, "down_timer_adverts"))
		instance->patience = thousandths / 1000;
}

void
vrrp_instance_parse(const char *configuration, struct vrrp_instance *instance)
{
	char block[WORD_MAX] = "";
	int depth = 0;

	/* These are the defaults of keepalived.conf(5). */
	*instance = (struct vrrp_instance){.interval = 1000, .patience = 3};
	FOR_EACH_LINE (line, configuration) {
		char key[WORD_MAX] = "", value[WORD_MAX] = "";

		line[strcspn(line, "#!")] = '\0';
		sscanf(line, "%63s %63s", key, value);
		if (depth == 0 &&
		    (!streq(key, "vrrp_instance") || !starts_with(value, "CMONHA_UI_")))
			continue;
		if (depth == 1) {
			set(instance, key, value);
			strcpy(block, key);
		} else if (depth == 2) {
			add_item(instance, block, key);
		}
		depth += (strchr(line, '{') != NULL) - (strchr(line, '}') != NULL);
		if (depth <= 0)
			break;
	}
	if (!instance->router_id || !instance->interval || !instance->patience ||
	    !instance->advertised.count)
		instance->vips.count = 0;
}

int
vrrp_addresses_find(const struct vrrp_addresses *list, const struct address *address)
{
	for (size_t i = 0; i < list->count; i++)
		if (address_equal(&list->at[i], address))
			return (int)i;
	return -1;
}

bool
vrrp_instance_moves(const struct vrrp_instance *from, const struct vrrp_instance *to)
{
	FOR_EACH_IN (vip, &to->vips)
		if (vrrp_addresses_find(&from->vips, vip) >= 0)
			return false;
	return from->vips.count && to->vips.count;
}

bool
vrrp_instance_accepts(const struct vrrp_instance *instance,
    const struct address *sender, const unsigned char *packet, size_t length,
    struct vrrp_advert *advert)
{
	size_t size = (size_t)address_bits(sender) / 8;
	size_t count = instance->advertised.count;

	if (length < HEADER_LENGTH + count * size || packet[1] != instance->router_id ||
	    packet[3] != count ||
	    (instance->peers.count &&
		vrrp_addresses_find(&instance->peers, sender) < 0))
		return false;
	for (size_t i = 0; i < count; i++) {
		struct address address = {.family = sender->family};

		memcpy(&address.v6, packet + HEADER_LENGTH + i * size, size);
		if (vrrp_addresses_find(&instance->advertised, &address) < 0)
			return false;
	}
	advert->priority = packet[2];
	/* Version 2 has seconds (RFC 3768, 5.3.7), version 3 hundredths. */
	advert->interval = packet[0] >> 4 == 2
			       ? packet[5] * 1000
			       : ((packet[4] & 0xf) << 8 | packet[5]) * 10;
	return advert->interval > 0;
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
 * The checksum (RFC 5798, 5.2.8) includes a pseudo-header, which keepalived expects for
 * IPv4 too. In both families its words add up to the addresses, the protocol and the
 * length.
 */
size_t
vrrp_instance_resignation(const struct vrrp_instance *instance,
    const struct address *peer, unsigned char packet[static VRRP_ADVERT_MAX])
{
	size_t size = (size_t)address_bits(peer) / 8, length = HEADER_LENGTH, sum;
	int hundredths = instance->interval / 10;

	memset(packet, 0, HEADER_LENGTH);
	packet[0] = 0x31; /* version 3, advertisement */
	packet[1] = (unsigned char)instance->router_id;
	packet[3] = (unsigned char)instance->advertised.count;
	packet[4] = (unsigned char)(hundredths >> 8 & 0xf);
	packet[5] = (unsigned char)hundredths;
	FOR_EACH_IN (vip, &instance->advertised) {
		memcpy(packet + length, address_bytes(vip), size);
		length += size;
	}
	sum = sum_words(address_bytes(&instance->own), size) +
	      sum_words(address_bytes(peer), size) + VRRP_PROTOCOL + length +
	      sum_words(packet, length);
	while (sum >> 16)
		sum = (sum & 0xffff) + (sum >> 16);
	packet[6] = (unsigned char)~(sum >> 8);
	packet[7] = (unsigned char)~sum;
	return length;
}
