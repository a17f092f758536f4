/*
 * watch.json: what the watcher knows, in the form that /status has it; see
 * host/watch_report.h. Its readers need no privileges.
 */
#ifndef CMONHA_WATCH_REPORT_H
#define CMONHA_WATCH_REPORT_H

#include "watch/arrivals.h"
#include "watch/fitness.h"
#include "watch/haproxy_care.h"
#include "watch/impairment.h"
#include "watch/leadership.h"
#include "watch/own_network.h"
#include "watch/programs.h"
#include "watch/recent_use.h"
#include "watch/transitions.h"
#include "watch/vip_monitor.h"
#include "watch/ways.h"

/* What the watcher knows of this node now. */
struct watched {
	struct settings settings;
	bool is_node;            /* applied_has_address(), as of this second */
	bool is_controller_only; /* then only `leadership` and `ways` are watched */
	enum liveness liveness;  /* of HAProxy */
	struct text report;      /* its last one */
	enum servers servers;    /* by that */
	struct recent_use use;
	struct arrivals arrivals;
	/* This node has had no route to that user since the user tried in vain here. */
	struct address unroutable;
	struct ways ways;
	struct fitness fitness;
	struct impairment impairment;
	struct haproxy_care proxy_care, leader_care;
	struct vip_monitor monitor;
	int conflict; /* seconds in a row with a holder that is out of place */
	clock_ms_t drained_until; /* keepalived's FAULT is no problem before */
	struct leadership leadership;
	struct own_network network;
	struct transitions transitions;
	unsigned
	    started; /* the interface that keepalived was started with; 0: unknown */
	struct program haproxy, keepalived;
};

/* Whether keepalived neither hears nor sends: its interface was made again. */
bool watched_is_deaf(const struct watched *now);

/* Whether it has the virtual IP. */
bool watched_is_active(const struct watched *now);

struct way_facts watched_way_facts(const struct watched *now);

/* Once a second. Only a conflict that lasts is reported: a handover is none. */
void watched_count_conflict(struct watched *now);

/* Writes the file below the directory `root`. 0, or -1 after a message. */
int report_write(const struct watched *now, const char *root);

/*
 * The VRRP state of the file that an earlier watcher has written: keepalived reports
 * changes alone. Leaves `transitions` as it is if there is none.
 */
void report_restore(const char *root, struct transitions *transitions);

#endif
