/*
 * The virtual IP as people type it, without a port: the web servers of the nodes have
 * the ports 443 and 80 of all addresses, so that HAProxy cannot listen there. nftables
 * brings these connections to other ports of HAProxy (conf/templates/address.nft).
 */
#ifndef CMONHA_PLAN_DEFAULT_PORTS_H
#define CMONHA_PLAN_DEFAULT_PORTS_H

#include "cluster/cluster.h"

#define NFT_PROGRAM "/usr/sbin/nft"

/* SELinux lets HAProxy have these (http_cache_port_t). */
#define REDIRECT_TLS_PORT  10002
#define REDIRECT_HTTP_PORT 10003

/* The forwards that get them; NULL: nobody may, and the port stays the web server's. */
struct default_ports {
	const struct forward *tls;  /* what comes to port 443 */
	const struct forward *http; /* what comes to port 80 */
	int rpc; /* the port that leads to the leader's controller; 0: none */
};

struct default_ports default_ports_find(const struct cluster *cluster);

/* The first forward that browsers use; NULL if all have /tcp. */
const struct forward *default_ports_first_web_ui(const struct cluster *cluster);

#endif
