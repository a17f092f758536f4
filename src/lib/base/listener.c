#include "base/listener.h"

#include <errno.h>
#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <linux/sock_diag.h>
#include <netinet/tcp.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

#include "base/macros.h"
#include "base/text.h"

/* The kernel replies during send(2); this limits a wait that should not happen. */
#define REPLY_MS 100
/* What is beyond is not seen: with one address there are no more ports. */
#define LISTENERS_MAX 65536
/* INET_DIAG_CGROUP_ID of Linux 5.9, which older headers do not have. */
#define CONTROL_GROUP 21

/* Requests all listening TCP sockets of the family, see sock_diag(7). */
static int
send_request(int fd, sa_family_t family)
{
	struct {
		struct nlmsghdr header;
		struct inet_diag_req_v2 request;
	} message = {
	    .header.nlmsg_len = sizeof(message),
	    .header.nlmsg_type = SOCK_DIAG_BY_FAMILY,
	    .header.nlmsg_flags = NLM_F_REQUEST | NLM_F_DUMP,
	    .request.sdiag_family = (__u8)family,
	    .request.sdiag_protocol = IPPROTO_TCP,
	    .request.idiag_states = 1u << TCP_LISTEN,
	};

	return send(fd, &message, sizeof(message), 0) < 0 ? -1 : 0;
}

/* Copies the attribute's content; `value` stays as it is if there is none. */
static void
read_attribute(const struct nlmsghdr *header, int type, void *value, size_t size)
{
	const struct inet_diag_msg *socket = NLMSG_DATA(header);
	const struct rtattr *attribute = (const struct rtattr *)(socket + 1);
	int left = (int)(header->nlmsg_len - NLMSG_LENGTH(sizeof(*socket)));

	for (; RTA_OK(attribute, left); attribute = RTA_NEXT(attribute, left))
		if (attribute->rta_type == type && RTA_PAYLOAD(attribute) >= size) {
			memcpy(value, RTA_DATA(attribute), size);
			return;
		}
}

static void
add_listener(struct listeners *listeners, const struct nlmsghdr *header)
{
	const struct inet_diag_msg *found = NLMSG_DATA(header);
	struct prefix bound = {.address.family = found->idiag_family, .length = -1};
	struct listener *listener;
	__u8 v6_only = 0;

	listeners->at = grow_array(listeners->at, listeners->count, sizeof(*listener));
	listener = &listeners->at[listeners->count++];
	memcpy(&bound.address.v6, found->id.idiag_src, sizeof(bound.address.v6));
	prefix_unmap(&bound);
	*listener = (struct listener){
	    .address = bound.address,
	    .port = ntohs(found->id.idiag_sport),
	    .user = found->idiag_uid,
	    .inode = found->idiag_inode,
	};
	read_attribute(
	    header, CONTROL_GROUP, &listener->group, sizeof(listener->group));
	read_attribute(header, INET_DIAG_SKV6ONLY, &v6_only, sizeof(v6_only));
	if (listener->address.family == AF_INET) {
		listener->is_any = listener->address.v4.s_addr == INADDR_ANY;
	} else {
		listener->is_any = IN6_IS_ADDR_UNSPECIFIED(&listener->address.v6);
		listener->is_dual = listener->is_any && !v6_only;
	}
}

/* The whole dump is read, or its rest would be read as the next reply. */
static int
read_reply(int fd, struct listeners *listeners)
{
	union {
		struct nlmsghdr header;
		char bytes[16384];
	} buffer;

	for (;;) {
		int left =
		    (int)TEMP_FAILURE_RETRY(recv(fd, &buffer, sizeof(buffer), 0));

		if (left <= 0)
			return -1;
		for (struct nlmsghdr *header = &buffer.header;
		     left > 0 && NLMSG_OK(header, (unsigned)left);
		     header = NLMSG_NEXT(header, left)) {
			if (header->nlmsg_type == NLMSG_DONE)
				return 0;
			if (header->nlmsg_type == NLMSG_ERROR)
				return -1;
			if (header->nlmsg_len >=
				NLMSG_LENGTH(sizeof(struct inet_diag_msg)) &&
			    listeners->count < LISTENERS_MAX)
				add_listener(listeners, header);
		}
	}
}

static int
open_socket(void)
{
	const struct timeval limit = {.tv_usec = REPLY_MS * 1000};
	int fd = socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG);

	if (fd < 0)
		return 0;
	if (setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof(limit)) == 0)
		return fd;
	close(fd);
	return 0;
}

static void
close_socket(struct listeners *listeners)
{
	if (listeners->fd)
		close(listeners->fd);
	listeners->fd = 0;
}

/* A host without IPv6 may refuse the second request. */
void
listeners_read(struct listeners *listeners)
{
	listeners->count = 0;
	if (!listeners->fd)
		listeners->fd = open_socket();
	if (!listeners->fd)
		return;
	if (send_request(listeners->fd, AF_INET) < 0 ||
	    read_reply(listeners->fd, listeners) < 0 ||
	    send_request(listeners->fd, AF_INET6) < 0 ||
	    read_reply(listeners->fd, listeners) < 0)
		close_socket(listeners); /* what is still to come is no next reply */
}

void
listeners_free(struct listeners *listeners)
{
	close_socket(listeners);
	free(listeners->at);
	*listeners = (struct listeners){0};
}

bool
listener_accepts(
    const struct listener *listener, const struct address *address, int port)
{
	if (listener->port != port)
		return false;
	if (address->family == AF_UNSPEC)
		return true;
	if (listener->is_any)
		return address->family == listener->address.family || listener->is_dual;
	return address_equal(&listener->address, address);
}

bool
listeners_accept(
    const struct listeners *listeners, const struct address *address, int port)
{
	FOR_EACH_IN (listener, listeners)
		if (listener_accepts(listener, address, port))
			return true;
	return false;
}

bool
listener_is_there(const struct address *address, int port)
{
	AUTO(listeners) listeners = {0};

	listeners_read(&listeners);
	return listeners_accept(&listeners, address, port);
}

size_t
listeners_count_services(const struct listeners *listeners, int port)
{
	size_t count = 0;

	FOR_EACH_IN (listener, listeners) {
		const struct listener *first = listeners->at;

		if (listener->port != port)
			continue;
		while (first->port != port || first->group != listener->group)
			first++;
		count += first == listener;
	}
	return count;
}

bool
listener_is_of_user(const struct address *address, int port, uid_t user)
{
	AUTO(listeners) now = {0};

	listeners_read(&now);
	FOR_EACH_IN (listener, &now)
		if (listener_accepts(listener, address, port) && listener->user != user)
			return false;
	return listeners_accept(&now, address, port);
}
