#include "remote/channel.h"

#include <fcntl.h>
#include <openssl/evp.h>
#include <poll.h>

#include "base/member.h"
#include "base/stream.h"

#define SEND_MS     20000
#define OTHER_LIMIT 4096

struct channel
channel_open(int in, int out)
{
	fcntl(in, F_SETFL, fcntl(in, F_GETFL) | O_NONBLOCK);
	fcntl(out, F_SETFL, fcntl(out, F_GETFL) | O_NONBLOCK);
	return (struct channel){.in = in, .out = out};
}

void
channel_free(struct channel *channel)
{
	text_free(&channel->received);
	text_free(&channel->other);
}

int
channel_send(struct channel *channel, const json_t *message)
{
	AUTO(text) line = {0};

	text_addf(&line, CHANNEL_MARK);
	members_print(&line, message, JSON_COMPACT);
	return stream_write(channel->out, &line, clock_now() + SEND_MS);
}

void
channel_pulse(struct channel *channel)
{
	char newline[] = "\n";

	stream_write(channel->out, &(struct text){.data = newline, .length = 1}, 0);
}

/*
 * Removes a line from the input, and returns its message, or NULL with errno set. The
 * mark may be anywhere in the line, since a login script may have left its own line
 * unfinished.
 */
static json_t *
remove_line(struct channel *channel, size_t length)
{
	struct text *received = &channel->received;
	const char *mark =
	    memmem(received->data, length, CHANNEL_MARK "{", sizeof(CHANNEL_MARK));
	const char *start = mark ? mark + strlen(CHANNEL_MARK) : NULL;
	json_t *message =
	    start
		? json_loadb(start, length - (size_t)(start - received->data), 0, NULL)
		: NULL;

	if (!mark && length > 1 && length <= OTHER_LIMIT) {
		if (channel->other.length > OTHER_LIMIT)
			text_keep_end(&channel->other, OTHER_LIMIT / 2);
		text_add_bytes(&channel->other, received->data, length);
	}
	received->length -= length;
	memmove(received->data, received->data + length, received->length + 1);
	errno = mark ? EBADMSG : EAGAIN;
	return message;
}

json_t *
channel_receive(struct channel *channel, clock_ms_t deadline)
{
	struct text *received = &channel->received;

	for (size_t searched = 0;;) {
		const char *all = text_string(received);
		const char *end =
		    memchr(all + searched, '\n', received->length - searched);
		ssize_t got;

		if (end)
			return remove_line(channel, (size_t)(end - all) + 1);
		searched = received->length;
		if (searched > CHANNEL_LIMIT) {
			errno = EMSGSIZE;
			return NULL;
		}
		if (stream_wait(channel->in, POLLIN, deadline) < 0)
			return NULL;
		got = text_read(received, channel->in);
		if (got == 0 || (got < 0 && errno != EAGAIN)) {
			errno = EPIPE;
			return NULL;
		}
	}
}

json_t *
channel_encode(const struct text *bytes)
{
	AUTO_FREE char *letters = allocate((bytes->length + 2) / 3 * 4 + 1);

	EVP_EncodeBlock((unsigned char *)letters,
	    (const unsigned char *)text_string(bytes), (int)bytes->length);
	return json_string(letters);
}

bool
channel_decode(const json_t *string, struct text *bytes)
{
	const char *letters = json_string_value(string);
	size_t count = json_string_length(string);
	AUTO_FREE unsigned char *decoded = allocate(count + 1);
	int length = letters ? EVP_DecodeBlock(
				   decoded, (const unsigned char *)letters, (int)count)
			     : -1;

	if (length < 0)
		return false;
	/* OpenSSL counts the padding as bytes. */
	if (length > 0)
		length -= ends_with(letters, "=") + ends_with(letters, "==");
	text_add_bytes(bytes, decoded, (size_t)length);
	return true;
}
