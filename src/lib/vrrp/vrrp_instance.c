#include "vrrp/vrrp_instance.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/text.h"

#define WORD_MAX 64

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
	else if (streq(key, "version"))
		instance->version = streq(value, "2") ? 2 : 3;
	else if (streq(key, "interface"))
		sscanf(value, "%15s", instance->interface);
	else if (streq(key, "unicast_src_ip"))
		address_parse(value, &instance->own);
	else if (streq(key, "advert_int"))
		instance->interval = thousandths;
	else if (streq(key, "down_timer_adverts"))
		instance->missed_adverts = thousandths / 1000;
}

void
vrrp_instance_parse(const char *configuration, struct vrrp_instance *instance)
{
	char block[WORD_MAX] = "";
	int depth = 0;

	/* These are the defaults of keepalived.conf(5). */
	*instance =
	    (struct vrrp_instance){.version = 2, .interval = 1000, .missed_adverts = 3};
	FOR_EACH_LINE (line, configuration) {
		char key[WORD_MAX] = "", value[WORD_MAX] = "";

		line[strcspn(line, "#!")] = '\0';
		sscanf(line, "%63s %63s", key, value);
		if (depth == 0 && streq(key, "vrrp_version")) /* in global_defs */
			set(instance, "version", value);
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
	if (instance->advertised.at[0].family == AF_INET6)
		instance->version = 3;
	if (!instance->router_id || !instance->interval || !instance->missed_adverts ||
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
