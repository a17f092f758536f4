/*
 * Captures the TCP handshakes at those ports of the virtual IPs at which HAProxy takes
 * users, such as 443. From these syn_monitor.h concludes whether users can connect.
 *
 * A connection that the host's firewall drops never reaches HAProxy, and appears in
 * none of its counters. A packet socket, however, sees a SYN before the firewall does.
 * It sees the SYN-ACK only if the firewall and the routes have let that out. So a SYN
 * from 192.0.2.7 to port 443 that is not followed by a SYN-ACK shows a blocked client.
 *
 * A BPF filter in the kernel passes the headers of those two kinds of packet and
 * nothing else, so no user's data is read. No function waits for the network.
 */
#ifndef CMONHA_PROBES_SYN_CAPTURE_H
#define CMONHA_PROBES_SYN_CAPTURE_H

#include "cluster/cluster.h"

struct syn {
	struct address client; /* without its port: clients are tracked by address */
	int port;              /* the port of the virtual IP */
	bool is_answer;        /* it is this node's SYN-ACK */
};

/*
 * Returns a socket for all interfaces but loopback, or -1 with errno set. Its filter
 * has the cluster's addresses and ports, so a new cluster file needs a new socket.
 */
int syn_capture_open(const struct cluster *cluster);

/* Reads the next packet. Returns false if none is waiting, or after an error. */
bool syn_capture_read(int fd, struct syn *syn);

#endif
