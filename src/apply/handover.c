#include "apply/handover.h"

#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/neighbour.h"
#include "base/process.h"

#define IP_MS   2000
#define POLL_MS 20
/* Of a wait for an address that somebody else has put on lo, for good. */
#define WAIT_MS 10000
/* For packets that clients sent before they heard of the next node. */
#define IN_FLIGHT_MS 30

/* "ip address VERB ADDRESS dev NAME". 0, or -1 after a message unless `quiet`. */
static int
run_ip(const char *const argv[], bool quiet)
{
	struct process_options how = {.milliseconds = IP_MS, .capture_stderr = true};
	struct process_result result;

	process_run(argv, &how, &result);
	if (!process_succeeded(&result) && !quiet)
		log_warnx("cannot %s the virtual IP %s on %s: %s", argv[2], argv[3],
		    argv[5], text_string(&result.output));
	text_free(&result.output);
	return process_succeeded(&result) ? 0 : -1;
}

/* Where this host has them on lo, or elsewhere. The caller frees the list. */
static struct local_addresses *
list_vips(const struct vrrp_instance *instance, bool lingering)
{
	struct local_addresses *list = allocate(sizeof(*list));
	size_t kept = 0;

	network_local_addresses(list);
	for (size_t i = 0; i < list->count; i++) {
		const struct address *address = &list->at[i].prefix.address;

		if (vrrp_addresses_find(&instance->vips, address) >= 0 &&
		    network_lingers(list->at[i].interface, address) == lingering)
			list->at[kept++] = list->at[i];
	}
	list->count = kept;
	return list;
}

static bool
has_vips(const struct vrrp_instance *instance, bool lingering)
{
	struct local_addresses *list = list_vips(instance, lingering);
	bool has = list->count > 0;

	free(list);
	return has;
}

bool
handover_is_holder(const struct vrrp_instance *instance)
{
	return has_vips(instance, false);
}

/* preferred_lft 0: it is not to be the source of this host's own connections. */
void
handover_begin(const struct vrrp_instance *instance, int seconds)
{
	struct local_addresses *held = list_vips(instance, false);
	char vip[ADDRESS_TEXT_MAX], lifetime[16];
	const char *argv[] = {"ip", "address", "replace", vip, "dev", "lo", "valid_lft",
	    lifetime, "preferred_lft", "0", NULL};

	snprintf(lifetime, sizeof(lifetime), "%d", seconds);
	for (size_t i = 0; i < held->count; i++) {
		address_format(&held->at[i].prefix.address, vip);
		run_ip(argv, false);
	}
	free(held);
}

static bool
hears_announcement(
    const struct neighbour_link *link, const struct vrrp_instance *instance)
{
	struct pollfd wait[] = {{.fd = link->fds[0], .events = POLLIN},
	    {.fd = link->fds[1], .events = POLLIN}};
	struct neighbour_message said;

	return poll(wait, 2, POLL_MS) > 0 && neighbour_receive(link, &said) &&
	       said.kind == NEIGHBOUR_ANNOUNCES &&
	       vrrp_addresses_find(&instance->vips, &said.address) >= 0;
}

/* If the first announcement is missed, keepalived repeats it within a second. */
static bool
wait_until_taken(const struct vrrp_instance *instance)
{
	clock_ms_t deadline = clock_now() + WAIT_MS;
	bool has_resigned = false, is_taken = false;
	struct neighbour_link link;

	neighbour_open(&link, instance->interface);
	while (!is_taken && has_vips(instance, true) && clock_left(deadline) > 0) {
		bool holds = handover_is_holder(instance);

		is_taken =
		    (holds && has_resigned) || hears_announcement(&link, instance);
		has_resigned |= !holds;
	}
	neighbour_close(&link);
	return is_taken;
}

/* Sets the interface's promote_secondaries. What it was; 0 if it is unchanged. */
static char
set_promotion(const char *root, const char *interface, char value)
{
	char *path = format_string(
	    "%s/proc/sys/net/ipv4/conf/%s/promote_secondaries", root, interface);
	int fd = open(path, O_RDWR | O_CLOEXEC);
	char before;
	bool changed = fd >= 0 && pread(fd, &before, 1, 0) == 1 && before != value &&
		       pwrite(fd, &value, 1, 0) == 1;

	if (fd >= 0)
		close(fd);
	free(path);
	if (!changed)
		before = 0;
	return before;
}

/*
 * If the virtual IP is the first address of its subnet, Linux would remove the others,
 * the node's own among them, together with it (ip-sysctl, promote_secondaries). One
 * that lingers may just have expired.
 */
static int
delete_address(const char *root, const struct local_address *local)
{
	char prefix[ADDRESS_TEXT_MAX];
	const char *argv[] = {"ip", "address", "delete",
	    prefix_format(&local->prefix, prefix), "dev", local->interface, NULL};
	bool lingers = network_lingers(local->interface, &local->prefix.address);
	char before = set_promotion(root, local->interface, '1');
	int result = run_ip(argv, lingers);

	if (before)
		set_promotion(root, local->interface, before);
	return lingers ? 0 : result;
}

void
handover_finish(const struct vrrp_instance *instance)
{
	struct local_addresses *lingering = list_vips(instance, true);

	if (lingering->count && wait_until_taken(instance)) {
		poll(NULL, 0, IN_FLIGHT_MS);
		for (size_t i = 0; i < lingering->count; i++)
			delete_address("", &lingering->at[i]);
	}
	free(lingering);
}

int
handover_drop(const char *root, const struct address *vip)
{
	struct local_addresses *list = allocate(sizeof(*list));
	int result = network_local_addresses(list);

	for (size_t i = 0; i < list->count; i++)
		if (address_equal(&list->at[i].prefix.address, vip))
			result |= delete_address(root, &list->at[i]);
	free(list);
	return result;
}
