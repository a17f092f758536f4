/*
 * What `apply --cluster` and its agents say to each other: JSON objects, one on a line,
 * each after a mark by which it is told from whatever a login script prints. The caller
 * ignores SIGPIPE. Nothing here prints a message.
 */
#ifndef CMONHA_FLEET_CHANNEL_H
#define CMONHA_FLEET_CHANNEL_H

#include <jansson.h>

#include "base/clock.h"
#include "base/text.h"

/* Changes when an agent of one version cannot serve the command of another. */
#define CHANNEL_PROTOCOL 2
#define CHANNEL_MARK     "cmonha-ui:"
/* Bytes of a line. It has all files, each of up to FILE_LIMIT, in base64. */
#define CHANNEL_LIMIT (32 * 1024 * 1024)

/*
 * The command sends an empty line to every agent this often. An agent that has heard
 * nothing for CHANNEL_SILENCE_MS regards the connection as lost, which sshd may not
 * notice for hours.
 */
#define CHANNEL_PULSE_MS   2000
#define CHANNEL_SILENCE_MS 30000

struct channel {
	int in, out; /* not owned; they may be the same */
	struct text received;
	struct text other; /* the last lines that were no messages */
};

/* Makes both descriptors non-blocking. */
struct channel channel_open(int in, int out);
void channel_free(struct channel *channel);

/* 0, or -1 with errno. */
int channel_send(struct channel *channel, const json_t *message);
void channel_pulse(struct channel *channel);

/*
 * The next message, for json_decref(). NULL with errno ETIMEDOUT at the deadline, after
 * which the call may be repeated; EAGAIN after a line that is no message; EPIPE at the
 * end of the input; EMSGSIZE or EBADMSG if the other side is not to be understood.
 */
json_t *channel_receive(struct channel *channel, clock_ms_t deadline);

/* Any bytes as a JSON string, and back. Decoding appends; false if it is not such. */
json_t *channel_encode(const struct text *bytes);
bool channel_decode(const json_t *string, struct text *bytes);

#endif
