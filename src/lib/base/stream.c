#include "base/stream.h"

#include <errno.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

int
stream_wait(int fd, short events, clock_ms_t deadline)
{
	struct pollfd wait = {.fd = fd, .events = events};
	long ready = TEMP_FAILURE_RETRY(poll(&wait, 1, clock_left(deadline)));

	if (ready == 0)
		errno = ETIMEDOUT;
	return ready > 0 ? 0 : -1;
}

/* Only a socket can be told not to raise SIGPIPE and not to block. */
static ssize_t
write_some(int fd, const char *bytes, size_t length)
{
	ssize_t sent = send(fd, bytes, length, MSG_NOSIGNAL | MSG_DONTWAIT);

	if (sent < 0 && errno == ENOTSOCK)
		return TEMP_FAILURE_RETRY(write(fd, bytes, length));
	return sent;
}

int
stream_write(int fd, const struct text *message, clock_ms_t deadline)
{
	for (size_t done = 0; done < message->length;) {
		ssize_t sent =
		    write_some(fd, message->data + done, message->length - done);

		if (sent >= 0)
			done += (size_t)sent;
		else if (errno != EAGAIN || stream_wait(fd, POLLOUT, deadline) < 0)
			return -1;
	}
	return 0;
}

int
stream_read(int fd, size_t limit, clock_ms_t deadline, struct text *message)
{
	for (size_t start = message->length; message->length - start <= limit;) {
		ssize_t got =
		    stream_wait(fd, POLLIN, deadline) < 0 ? -1 : text_read(message, fd);

		if (got == 0 || (got < 0 && errno != EAGAIN))
			return (int)got;
	}
	errno = EMSGSIZE;
	return -1;
}
