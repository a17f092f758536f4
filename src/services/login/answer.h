/*
 * Builds and sends the HTTP response of the login service, which HAProxy passes on to
 * the client. It is either a web UI's response with another session cookie, or an error
 * of the service itself.
 */
#ifndef CMONHA_LOGIN_ANSWER_H
#define CMONHA_LOGIN_ANSWER_H

#include "login/calls.h"

struct answer {
	long status;
	struct text headers; /* Each of these header lines ends in CRLF. */
	struct text body;
};

/*
 * Makes a response of the service itself, in the format of ccmgr's errors. Such a
 * response never reports success.
 */
void answer_make(struct answer *answer, long status, const char *error);

/*
 * Makes the answer a copy of a node's response. Unless `sessions` is NULL, it replaces
 * the value of the cookie "sid". An empty `sessions` deletes that cookie.
 */
void answer_relay(struct answer *answer, const struct call *call, const char *sessions);

/*
 * Adds a header that deletes the cookie "sid". It is for answers without a node's
 * response, from which the cookie's attributes could be copied.
 */
void answer_drop_sessions(struct answer *answer);

/* Sends the answer and ends the output. Returns false if the client is gone. */
bool answer_send(const struct answer *answer, int fd);
void answer_free(struct answer *answer);

#endif
