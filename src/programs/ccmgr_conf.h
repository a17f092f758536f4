/*
 * The text of ccmgr.yaml, the file of ClusterControl's web UI server (2.x): what it
 * says, and how to change the URL of a controller and no other byte. Knows no machine
 * and no plan.
 */
#ifndef CMONHA_PROGRAMS_CCMGR_CONF_H
#define CMONHA_PROGRAMS_CCMGR_CONF_H

#include <stdbool.h>

#include "base/text.h"

#define CCMGR_URL_MAX       256
#define CCMGR_INSTANCES_MAX 256

/* A string of the file, and where it stands there, with its quotes. */
struct ccmgr_value {
	char text[CCMGR_URL_MAX];
	size_t start, end;
};

/* A controller of the list `instances`. */
struct ccmgr_instance {
	struct ccmgr_value xid, url;
	bool is_shown; /* users see its clusters */
};

/* Too large for the stack of a thread. */
struct ccmgr_conf {
	const char *fault; /* why the text cannot be understood; static */
	struct ccmgr_instance instances[CCMGR_INSTANCES_MAX];
	size_t count;
	struct ccmgr_value
	    single;          /* the ID, name or URL of the only one that is shown */
	int port, http_port; /* 0: not given */
	/*
	 * With Let's Encrypt it refuses a TLS client that does not ask for this name.
	 */
	char server_name[CCMGR_URL_MAX];
	bool has_users; /* of its own; until then anybody may register as the first */
	bool is_recent; /* written by ccmgr 2.4 or later */
};

/* Never NULL; the caller frees it. */
struct ccmgr_conf *ccmgr_conf_parse(const struct text *content);

/*
 * Gives the instance of that number another URL; `single_controller` follows if it
 * names the instance by its URL. False if that is not possible, and then the text is as
 * it was.
 */
bool ccmgr_conf_set_url(struct text *content, size_t number, const char *url);

#endif
