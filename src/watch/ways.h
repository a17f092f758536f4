/*
 * Whether the ways of way_list.h work. Each is probed at the start of a round, and
 * again while no probe has passed. A way is broken if none has after some seconds,
 * so an answer may be slow, and a reload or a restart raises no alarm. Time is counted
 * in the watcher's seconds: none passes while its machine is frozen. Never waits.
 */
#ifndef CMONHA_WATCH_WAYS_H
#define CMONHA_WATCH_WAYS_H

#include <jansson.h>
#include <time.h>

#include "base/clock.h"
#include "plan/applied.h"
#include "watch/heartbeat.h"
#include "watch/way_fault.h"

#define WAY_TRIES           3
#define WAY_VERDICT_SECONDS 4 /* after the first; the others begin after 1 and 3 */
/* Nearly all the cost at rest is in the first probes, so rounds are rare. */
#define WAY_ROUND_SECONDS 9
_Static_assert(WAY_ROUND_SECONDS + WAY_VERDICT_SECONDS <= 13,
    "the manual promises that a status names a broken way within 15 s");

/* Between two restarts of the login service, which may not help. */
#define WAY_RESTART_SECONDS 60
#define WAY_NOTE_SECONDS    3600

struct way_state {
	struct way_probe probes[WAY_TRIES];
	SSL_SESSION *session;
	bool is_settled;    /* in this round: it has passed, or cannot be judged */
	bool has_passed;    /* when it was last judged */
	bool is_port_known; /* it has passed at `port`, and not only at `other_port` */
	bool is_excluded;   /* see exclusion.h */
	int failed_rounds;  /* in a row */
	struct way_fault fault;
};

struct ways {
	const char *root; /* before all paths; "" for this machine */
	int events;       /* epoll(7): ways_read() is due */
	uint64_t stamp;
	struct way_list list;
	struct way_state states[WAYS_MAX];
	int second;                /* of the round */
	clock_ms_t proxy_answered; /* when HAProxy last answered any probe */
	time_t restarted;          /* the login service */
	int restart_age;           /* seconds since then, from 1; 0: it is forgotten */
};

struct way_facts {
	bool is_holder;
	bool is_proxy_silent;
	/* A proxy has a defect, so all must find out soon whether they share it. */
	bool is_urgent;
	const struct heartbeats *peers; /* NULL: none is heard */
	const struct text *report;      /* HAProxy's "show info" and "show stat" */
};

/* `ways` is zeroed before. */
void ways_open(struct ways *ways, const char *root);
void ways_close(struct ways *ways);

/*
 * Call this once a second. It returns whether the login service is to be restarted now.
 */
bool ways_tick(
    struct ways *ways, const struct applied *applied, const struct way_facts *facts);

/* Lets the probes go on. */
void ways_read(struct ways *ways);

/* Whether a way that every proxy probes alike would keep this one's users from working.
 */
bool ways_impair_proxy(const struct ways *ways, const struct way_facts *facts);

/* Whether the leader port accepts connections, and answers none. */
bool ways_is_leader_port_stalled(const struct ways *ways);

/* Sets `offered`, `passed` and `failed`. */
void ways_fill_heartbeat(const struct ways *ways, const struct way_facts *facts,
    struct heartbeat *heartbeat);

/* One of the kind "way" for each cause, with `way_of_users` and `of_all_proxies`. */
void ways_add_findings(
    const struct ways *ways, const struct way_facts *facts, json_t *findings);

/* A restart of the login service, which ends its finding before anybody has seen it. */
void ways_add_notes(const struct ways *ways, json_t *notes);

#endif
