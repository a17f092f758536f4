/*
 * Chooses the protocol and the path of the measuring request, and learns from each
 * response. conf/haproxy/witness.cfg sends that request to the users' web UI
 * without counting it as a user. A HAProxy with an earlier template passes it on like
 * any other. The functions are pure.
 */
#ifndef CMONHA_MEASUREMENT_REQUEST_FORM_H
#define CMONHA_MEASUREMENT_REQUEST_FORM_H

#include "measurement/samples.h"

/*
 * In a request this header names the web UI's protocol, and in a response the node that
 * has answered.
 */
#define MEASUREMENT_HEADER "X-Cmonha-Witness"

struct request_form {
	bool ends_tls;  /* HAProxy has a certificate */
	bool is_opaque; /* HAProxy does not read this forward */
	bool
	    is_padded; /* the forward does not lead to CMON, whose limits are unknown */
	/* The cluster file does not say whether the web UI speaks TLS. */
	bool may_be_either;
	/* The remaining members are learnt from the responses. */
	bool web_ui_tls;
	bool is_ordinary; /* the holder's HAProxy does not know the header */
	bool asks_page;   /* the web UI is not ccmgr */
	bool needs_tls13; /* a handshake with TLS 1.2 has failed lately */
	bool has_passed;
	int failures, passes;
};

struct request_form
request_form_make(const struct cluster *cluster, const struct forward *forward);

bool request_form_uses_tls(const struct request_form *form);
const char *request_form_path(const struct request_form *form);

/* Resuming a session of TLS 1.2 needs no key exchange, which halves HAProxy's work. */
bool request_form_prefers_tls12(const struct request_form *form);

/* Judges a request with the form `sent` whose TLS handshake has failed. */
enum outcome request_form_learn_from_handshake(
    struct request_form *form, const struct request_form *sent);

/*
 * Judges the response to a request that was connected, and had the form `sent`.
 * `status` is 0 if none has arrived.
 */
enum outcome request_form_learn(struct request_form *form,
    const struct request_form *sent, long status, const char *response);

#endif
