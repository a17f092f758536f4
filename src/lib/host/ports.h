/*
 * Checks whether the ports of this node are free, or used by the programs that should
 * have them. It makes no connection. Only root sees which programs listen; others see
 * the user.
 */
#ifndef CMONHA_HOST_PORTS_H
#define CMONHA_HOST_PORTS_H

#include <jansson.h>
#include <stdbool.h>

#include "cluster/problems.h"
#include "cluster/trusted_users.h"

/*
 * Checks a port of one of the services, at `address`. A listener on any address, of
 * either family, conflicts with one on all addresses. `own` means that the applied
 * configuration has the port already, so that only a program or a user that is known
 * not to be ours is an error. `report` is problem_error, or problem_warning if the node
 * serves without the port.
 */
typedef int
port_report(struct problems *problems, struct place place, const char *format, ...);
void ports_check(const struct address *address, int port, bool own, struct place place,
    const struct trusted_users *users, port_report *report, struct problems *problems);

/*
 * Adds a finding for each port of this node where a program listens whose user is not
 * trusted, and for each of HAProxy's ports that it shares with another service.
 */
void ports_find_foreign(const struct cluster *cluster, const struct node *self,
    const struct trusted_users *users, json_t *findings);

/* Appends ",USER" for each untrusted listener, in the syntax of listener_users. */
void ports_add_foreign_users(
    const struct cluster *cluster, const struct node *self, struct text *list);

/* Returns whether no program other than HAProxy listens on the port. */
bool ports_is_free(int port);

#endif
