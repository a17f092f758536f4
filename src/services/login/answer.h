/*
 * Builds and sends the HTTP response of the login service, which HAProxy passes on to
 * the client. That service logs a user in at ClusterControl's web server (ccmgr, the
 * "web UI") on every node, so that the login survives the failure of one node
 * (shared_login.h).
 *
 * The client gets only one response. It is either an error of the service itself, or a
 * copy of one web UI's response. In that copy, the session cookie "sid" is replaced by
 * one that combines the sessions of all nodes.
 */
#ifndef CMONHA_LOGIN_ANSWER_H
#define CMONHA_LOGIN_ANSWER_H

#include "login/calls.h"

/* The response for the client. It starts zeroed. */
struct answer {
	/* This is the HTTP status. */
	long status;
	/*
	 * Each of these header lines ends in CRLF. answer_send() adds Content-Length.
	 */
	struct text headers;
	struct text body;
};

/*
 * Makes a response of the service itself, with that HTTP status and the sentence
 * `error`. Its JSON body has the format of ccmgr's own errors, so that clients
 * understand it, and never reports success.
 */
void answer_make(struct answer *answer, long status, const char *error);

/*
 * Makes the answer a copy of the response that `call`, a request to one web UI, has got
 * (calls.h). `sessions` is the new value of the cookie "sid". With "", that cookie is
 * deleted, and with NULL it stays as the web UI has sent it.
 */
void answer_relay(struct answer *answer, const struct call *call, const char *sessions);

/*
 * Adds a header that deletes the cookie "sid". Use this after answer_make(). With no
 * web UI's response to copy the cookie's attributes from, it uses fixed ones.
 */
void answer_drop_sessions(struct answer *answer);

/*
 * Sends the answer on the socket `fd`, and shuts that down for writing. Returns false
 * if the client is gone.
 */
bool answer_send(const struct answer *answer, int fd);
/* Frees the headers and the body. */
void answer_free(struct answer *answer);

#endif
