/*
 * What "cmonha-ui verify" tries, a file for each part. Where status believes what the
 * nodes report, these make the connections that users and nodes depend on. They change
 * nothing.
 */
#ifndef CMONHA_TRIAL_TRIAL_H
#define CMONHA_TRIAL_TRIAL_H

#include "cluster/finding.h"
#include "overview/query.h"

#define TRIAL_MS 3000 /* for one answer; and for how long VRRP is listened to */

struct trial {
	const struct cluster *cluster;
	const struct node *self;
	const char *interface;            /* of the virtual IPs */
	bool has_natural_address;         /* they work without a port too */
	struct answer answers[NODES_MAX]; /* at /status */
	json_t *findings;
	json_t *seen; /* sentences: what was tried, and is as it should be */
};

/* visit.c: each virtual IP, as a browser opens it; and the certificates behind it. */
void trial_visit(struct trial *trial);

/* nodes.c: by `answers`, which came between these seconds of this host's clock. */
void trial_web_uis(struct trial *trial);
void trial_clocks(struct trial *trial, int64_t asked, int64_t answered);

/* tcp.c: from every node to every other. The second judges answers at /ports. */
void trial_tcp(struct trial *trial);
size_t trial_judge_tcp(
    const struct cluster *cluster, const struct answer *reports, json_t *findings);

/* vrrp.c: to the other proxies and back, and who else has the router ID. */
void trial_vrrp(struct trial *trial);

/* guards.c: SELinux and firewalld of the host below `root`; needs no network. */
void trial_guards(struct trial *trial, const char *root);

#endif
