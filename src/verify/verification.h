/*
 * What "cmonha-ui verify" tries, a file for each part. Where status believes what the
 * nodes report, these make the connections that users and nodes depend on. They change
 * nothing.
 */
#ifndef CMONHA_VERIFY_VERIFICATION_H
#define CMONHA_VERIFY_VERIFICATION_H

#include "cluster/finding.h"
#include "overview/query.h"

#define VERIFY_MS 3000 /* for one answer; and for how long VRRP is listened to */

struct verification {
	const struct cluster *cluster;
	const struct node *self;
	const char *interface;            /* of the virtual IPs */
	bool has_default_ports;           /* they work without a port too */
	struct answer answers[NODES_MAX]; /* at /status */
	json_t *findings;
	json_t *seen; /* sentences: what was tried, and is as it should be */
};

/* http.c: each virtual IP, as a browser opens it; and the certificates behind it. */
void verify_http(struct verification *verification);
/* This opens only the pages of one virtual IP, and does not need `answers`. */
void verify_pages(struct verification *verification, const struct address *vip);

/* other_ports.c: rpc_address, the forwards that are not for browsers, the page. */
void verify_other_ports(struct verification *verification);

/* nodes.c: by `answers`, which came between these seconds of this host's clock. */
void verify_web_uis(struct verification *verification);
void verify_clocks(struct verification *verification, int64_t asked, int64_t answered);

/*
 * controllers.c: what each node has found out about its controller; and, as root,
 * whether s9s sees the same leader. The third judges what s9s has said.
 */
struct listing;
void verify_controllers(struct verification *verification);
void verify_s9s(struct verification *verification);
void verify_judge_s9s(struct verification *verification, const struct listing *listing);

/* tcp.c: from every node to every other. The second judges answers at /ports. */
void verify_tcp(struct verification *verification);
size_t verify_judge_tcp(
    const struct cluster *cluster, const struct answer *reports, json_t *findings);

/* vrrp.c: to the other proxies and back, and who else has the router ID. */
void verify_vrrp(struct verification *verification);

/* guards.c: SELinux and firewalld of the host below `root`; needs no network. */
void verify_host_security(struct verification *verification, const char *root);

#endif
