/*
 * Whether the ports of this node are free, or used by the programs that should have
 * them. Makes no connection. Only root sees which programs listen; others see the user.
 */
#ifndef CMONHA_HOST_PORTS_H
#define CMONHA_HOST_PORTS_H

#include <jansson.h>
#include <stdbool.h>

#include "cluster/problems.h"
#include "cluster/trusted_users.h"

/*
 * A port of one of the services, at `address`. A listener on any address, of either
 * family, conflicts with one on all addresses. `own`: the applied configuration has the
 * port already, so that only a program or a user that is known not to be ours is an
 * error. `report` is problem_error, or problem_warning if the node serves without the
 * port.
 */
typedef int
port_report(struct problems *problems, struct place place, const char *format, ...);
void ports_check(const struct address *address, int port, bool own, struct place place,
    const struct trusted_users *users, port_report *report, struct problems *problems);

/*
 * A finding for each port of this node where a program listens whose user is not
 * believed, and for each of HAProxy's that it shares with another service.
 */
void ports_find_foreign(const struct cluster *cluster, const struct node *self,
    const struct trusted_users *users, json_t *findings);

/* Appends ",USER" for each such user, as listener_users has them. */
void ports_add_foreign_users(
    const struct cluster *cluster, const struct node *self, struct text *list);

/* Whether nobody but HAProxy listens there. */
bool ports_is_free(int port);

#endif
