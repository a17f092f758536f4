#include "haproxy/haproxy_socket.h"

#include "base/file.h"
#include "base/network.h"
#include "base/stream.h"

int
haproxy_query(const char *root, const char *socket, const char *command,
    clock_ms_t deadline, struct text *output)
{
	AUTO_CLOSE int fd = network_connect_path(BELOW(root, socket), deadline);
	AUTO(text) request = {0};

	if (fd < 0)
		return -1;
	text_addf(&request, "%s\n", command);
	if (stream_write(fd, &request, deadline) < 0)
		return -1;
	return stream_read(fd, FILE_LIMIT, deadline, output);
}
