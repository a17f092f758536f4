/*
 * Captures the TCP handshakes at the users' ports of the virtual IPs. A packet socket
 * sees a SYN before this node's firewall does, and the SYN-ACK only if the firewall and
 * the routes have let it out. A filter in the kernel passes the headers of those two
 * packets and nothing else. No function waits for the network.
 */
#ifndef CMONHA_PROBES_SYN_CAPTURE_H
#define CMONHA_PROBES_SYN_CAPTURE_H

#include "cluster/cluster.h"

struct syn {
	struct address client;
	int port;       /* the port of the virtual IP */
	bool is_answer; /* it is this node's SYN-ACK */
};

/* Returns a socket for all interfaces but loopback, or -1 with errno set. */
int syn_capture_open(const struct cluster *cluster);

/* Returns false if there is no packet. */
bool syn_capture_read(int fd, struct syn *syn);

#endif
