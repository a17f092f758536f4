#include "base/padding.h"

#include <netinet/in.h>
#include <sys/param.h>

#include "base/macros.h"

int
padding_find(const struct address *address)
{
	struct sockaddr_storage to;
	socklen_t length = address_to_socket(address, IPPORT_DISCARD, &to);
	bool is_ipv6 = address->family == AF_INET6;
	int fd = socket(address->family, SOCK_DGRAM | SOCK_CLOEXEC, 0), mtu = 0;

	if (fd >= 0 && connect(fd, (struct sockaddr *)&to, length) == 0)
		getsockopt(fd, is_ipv6 ? IPPROTO_IPV6 : IPPROTO_IP,
		    is_ipv6 ? IPV6_MTU : IP_MTU, &mtu, &(socklen_t){sizeof(mtu)});
	close_descriptor(&fd);
	return MIN(MAX(mtu, PADDING_MIN), PADDING_MAX);
}
