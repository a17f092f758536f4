/*
 * Parses ccmgr.yaml, the file of ClusterControl's web UI server (2.x), and changes the
 * URL of a controller without touching any other byte. This module depends on no
 * machine and no plan.
 */
#ifndef CMONHA_PROGRAMS_CCMGR_CONF_H
#define CMONHA_PROGRAMS_CCMGR_CONF_H

#include <stdbool.h>

#include "base/text.h"

#define CCMGR_URL_MAX       256
#define CCMGR_INSTANCES_MAX 256

/* A string in the file, and its position including the quotes. */
struct ccmgr_value {
	char text[CCMGR_URL_MAX];
	size_t start, end;
};

/* A controller of the list `instances`. */
struct ccmgr_instance {
	struct ccmgr_value xid, url;
	bool is_shown; /* users see its clusters */
};

/* This structure is too large for the stack of a thread. */
struct ccmgr_conf {
	const char *fault; /* why the text cannot be understood; static */
	struct ccmgr_instance instances[CCMGR_INSTANCES_MAX];
	size_t count;
	/* This is the ID, name or URL of the only instance that is shown. */
	struct ccmgr_value single;
	struct ccmgr_value certificate; /* the file that `tls_cert` names */
	int port, http_port;            /* 0: not given */
	/*
	 * With Let's Encrypt, ccmgr refuses a TLS client that does not ask for this
	 * name.
	 */
	char server_name[CCMGR_URL_MAX];
	/* Until ccmgr has users of its own, anybody may register as the first. */
	bool has_users;
	bool is_recent; /* written by ccmgr 2.4 or later */
};

/* Never returns NULL. The caller frees the result. */
struct ccmgr_conf *ccmgr_conf_parse(const struct text *content);

/*
 * Sets the URL of the instance with index `number`, and also `single_controller` if
 * that names the instance by its URL. Returns false, and leaves the text unchanged, if
 * that is not possible.
 */
bool ccmgr_conf_set_url(struct text *content, size_t number, const char *url);

#endif
