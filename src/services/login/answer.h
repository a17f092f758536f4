/*
 * The response of the login service to its client.
 */
#ifndef CMONHA_LOGIN_ANSWER_H
#define CMONHA_LOGIN_ANSWER_H

#include "login/calls.h"

struct answer {
	long status;
	struct text headers; /* the header lines, each with its CRLF */
	struct text body;
};

/*
 * Makes a response of the service itself, in the format of ccmgr's errors. Such a
 * response never reports success.
 */
void answer_make(struct answer *answer, long status, const char *error);

/*
 * Relays a node's response. Unless `sessions` is NULL, it becomes the value of the
 * cookie "sid"; "" deletes the cookie.
 */
void answer_relay(struct answer *answer, const struct call *call, const char *sessions);

/* Deletes the cookie "sid" where no node has shown its attributes. */
void answer_drop_sessions(struct answer *answer);

/* Returns false if the client has disconnected. */
bool answer_send(const struct answer *answer, int fd);
void answer_free(struct answer *answer);

#endif
