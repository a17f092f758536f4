/*
 * Whether the local HAProxy answers, and whether its process still exists.
 */
#ifndef CMONHA_FAILOVER_LIVENESS_H
#define CMONHA_FAILOVER_LIVENESS_H

#include "base/clock.h"
#include "base/text.h"

/* A longer silence is a hang. */
#define LIVENESS_SILENT_MS 2000

enum liveness { LIVENESS_UNKNOWN, LIVENESS_ANSWERS, LIVENESS_SILENT };

/*
 * Asks the HAProxy below the directory `root` and waits for the answer: `report`, of
 * the process and its servers, which stays as it is if there is none. Time in which
 * this process itself was stopped is no silence of HAProxy's: then it is unknown.
 */
enum liveness liveness_ask(const char *root, struct text *report);

/*
 * Whether its master process is known to have ended. A socket that refuses connections
 * does not prove that, since an administrator's haproxy.cfg may name another one.
 */
bool liveness_has_exited(const char *root);

/* By such a report: one is up; or none, and perhaps a check refuses this node (403). */
enum servers { SERVERS_DOWN, SERVERS_REFUSE, SERVERS_UP };
enum servers liveness_of_servers(const struct text *report);

/* By such a report: it refuses users, because its nodes have long known no leader. */
bool liveness_is_leaderless(const struct text *report);

#endif
