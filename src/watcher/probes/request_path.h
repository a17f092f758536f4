/*
 * Lists the request paths by which users and programs pass through this node, as data:
 * where a probe begins, and what to report if it fails. The templates recognize a probe
 * by an address or its URL path, and answer it where a user would go on to a web UI or
 * a controller. An administrator's template that does not know probes gets none.
 *
 * The paths are the forwards with their connections to the other nodes, ports 80 and
 * 443 of the virtual IP, the login service, the leader port, the cluster page, and on
 * the active node rpc_address. Each proxy also sends a request that exceeds the MTU to
 * the users' ports of the other proxies, which tests their firewalls and links. The
 * active node is probed at the virtual IP.
 */
#ifndef CMONHA_PROBES_REQUEST_PATH_H
#define CMONHA_PROBES_REQUEST_PATH_H

#include <stdint.h>

#include "cluster/services.h"

/*
 * The templates have these values too. No packet from the network can have this source.
 */
#define PROBE_SOURCE   "127.92.1.1"
#define PROBE_URL_PATH "/cmonha-ui/probe"
/* A probe of another proxy carries this header, and gets its value back. */
#define PROBE_PADDING   "X-Cmonha-Padding"
#define EXCLUSION_TABLE "cmonha_ui_excluded" /* the table of exclusion.h */
/* These are the endings of two kinds of its keys. */
#define EXCLUSION_AVOIDED_KEY    ":avoided"
#define EXCLUSION_SUBSTITUTE_KEY ":substitute"

#define PROBE_STATUS_PASSED   204
#define PROBE_STATUS_BYPASSED 424 /* the helper service did not take the probe */

/* Further request paths are not probed, since each takes descriptors of the watcher. */
#define REQUEST_PATHS_MAX 160
#define PATH_NAME_MAX     128

enum path_kind {
	PATH_HTTP,
	PATH_HTTPS,
	PATH_BYTES, /* HAProxy reads no request there, and closes the connection */
	/* This covers the rest of a forward. The probe only begins a connection. */
	PATH_TO_NODE,
	/* The probe queries another proxy as users would, in full-size frames. */
	PATH_TO_PROXY,
};

struct request_path {
	char name[PATH_NAME_MAX];
	enum path_kind kind;
	struct address source; /* AF_UNSPEC: any */
	struct address address;
	int port;
	int other_port; /* an alternative port; 0: none */

	bool passes_proxy, passes_leader; /* the HAProxys that the path needs */
	enum service owner;  /* the service to restart as a repair; SERVICES: none */
	enum service helper; /* another service on the path; SERVICES: none */
	/*
	 * These are the numbers, from 1, of paths that are part of this one; 0 means
	 * none.
	 */
	size_t parts[2];
	bool is_only_part;    /* it is probed only to locate another path's failure */
	bool is_holders_part; /* the same, but only on the holder */
	bool is_holder_only;

	bool is_for_browsers;
	/*
	 * These name the node and the forward's port, if only that node's users take
	 * the path.
	 */
	char node[NAME_LENGTH + 1];
	int forward;

	/*
	 * A path to another proxy has that proxy's number, and the port as a bit of
	 * heartbeat.h.
	 */
	size_t peer;
	uint8_t entry;
	/* This is where users connect while that proxy is active; port 0: unknown. */
	struct address vip;
	int vip_port;
};

struct request_path_list {
	struct request_path at[REQUEST_PATHS_MAX];
	size_t count;
	uint8_t offered;  /* the ports at which haproxy.cfg answers other proxies */
	bool can_exclude; /* haproxy.cfg has the table EXCLUSION_TABLE */
	bool can_avoid;   /* it also has the rules for EXCLUSION_SUBSTITUTE_KEY */
	/*
	 * This is the description in haproxy.cfg, or "" if the file has no plain one.
	 */
	char description[PATH_NAME_MAX];
};

/*
 * Builds the list from the applied files below the directory `root`. `self` may be
 * NULL.
 */
void request_path_list_make(struct request_path_list *list, const char *root,
    const struct cluster *cluster, const struct node *self);

/* Returns a stamp that changes whenever the list may have changed. */
uint64_t request_path_list_stamp(const char *root, const struct cluster *cluster);

#endif
