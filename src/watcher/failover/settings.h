/*
 * What the watcher must know of this node: the file watch.conf, which `apply` renders.
 */
#ifndef CMONHA_FAILOVER_SETTINGS_H
#define CMONHA_FAILOVER_SETTINGS_H

#include <net/if.h>
#include <stdbool.h>

#include "cluster/cluster.h"
#include "vrrp/vrrp_instance.h"

#define SETTINGS_FILE "/etc/cmonha-ui/watch.conf"

struct settings {
	struct address address;      /* the node's own */
	struct vrrp_addresses peers; /* the other nodes with HAProxy and keepalived */
	int check_port;              /* of each node's cmonhachk */
	char interface[IF_NAMESIZE]; /* of the virtual IP */
};

/* Reads and parses the file. 0, or -1 after messages; `settings` is then unchanged. */
int settings_read(const char *path, struct settings *settings);

#endif
