/*
 * The ways by which users and programs pass this node, as data: where a probe begins,
 * and what is to be said if it fails. The templates recognize a probe by its source or
 * its path, and answer it where a user would go on to a web UI or a controller. An
 * administrator's template that does not know probes gets none.
 */
#ifndef CMONHA_WATCH_WAY_LIST_H
#define CMONHA_WATCH_WAY_LIST_H

#include <stdint.h>

#include "cluster/services.h"

/*
 * The templates have these values too. No packet from the network can have this source.
 */
#define WAY_SOURCE "127.92.1.1"
#define WAY_PATH   "/cmonha-ui/probe"
/* A probe of another proxy carries this header, and gets its value back. */
#define WAY_PADDING    "X-Cmonha-Padding"
#define WAY_EXCLUSIONS "cmonha_ui_excluded" /* the table of exclusion.h */

#define WAY_STATUS_PASSED   204
#define WAY_STATUS_BYPASSED 424 /* the helper service has not taken it */

/* Further ways are not probed, since each takes descriptors of the watcher. */
#define WAYS_MAX     160
#define WAY_NAME_MAX 128

enum way_kind {
	WAY_HTTP,
	WAY_HTTPS,
	WAY_BYTES,    /* HAProxy reads no request there, and closes the connection */
	WAY_TO_NODE,  /* the rest of a forward: a connection is begun, and no more */
	WAY_TO_PROXY, /* another proxy is asked as users would, in frames of full size
		       */
};

struct way {
	char name[WAY_NAME_MAX];
	enum way_kind kind;
	struct address source; /* AF_UNSPEC: any */
	struct address address;
	int port;
	int other_port; /* that would do as well; 0: none */

	bool passes_proxy, passes_leader; /* the HAProxys that must run for it */
	enum service owner;               /* whose restart repairs it; SERVICES: none */
	enum service helper;              /* that it passes too; SERVICES: none */
	/* The numbers, from 1, of ways that are a part of this one; 0: none. */
	size_t parts[2];
	bool is_only_part; /* it is probed only to tell where another one has failed */
	bool is_holder_only;

	bool is_for_browsers;
	/* The node, and the forward's port, if only that node's users take the way. */
	char node[NAME_LENGTH + 1];
	int forward;

	/* Of a way to another proxy: its number, and the port as a bit of heartbeat.h.
	 */
	size_t peer;
	uint8_t entry;
};

struct way_list {
	struct way at[WAYS_MAX];
	size_t count;
	uint8_t offered;  /* the ports at which haproxy.cfg answers other proxies */
	bool can_exclude; /* it has the table WAY_EXCLUSIONS */
	char description[WAY_NAME_MAX]; /* of haproxy.cfg; "": it has none that is plain
					 */
};

/* By the files in force below the directory `root`. `self` may be NULL. */
void way_list_make(struct way_list *list, const char *root,
    const struct cluster *cluster, const struct node *self);

/* It changes when the list may have. */
uint64_t way_list_stamp(const char *root, const struct cluster *cluster);

#endif
