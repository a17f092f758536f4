/*
 * The value of the cookie "sid" with shared_login: "~NODE:SESSION" for each node that
 * has a session, where SESSION is what that node's web UI gave its own "sid". The node
 * that was in use when the cookie was set comes first. haproxy.cfg reads it too.
 */
#ifndef CMONHA_CLUSTER_SESSION_COOKIE_H
#define CMONHA_CLUSTER_SESSION_COOKIE_H

#include "base/text.h"
#include "cluster/cluster.h"

/* The bytes that a node's field takes. */
size_t session_cookie_field(const char *node, size_t session_length);

/* Whether a value of so many bytes is short enough for every browser. */
bool session_cookie_fits(size_t length);

/* Appends a field. False if it does not fit, or the session cannot stand in one. */
bool session_cookie_add(struct text *cookie, const char *node, const char *session);

/* The node's session, allocated; NULL if it has none. */
char *session_cookie_find(const char *cookie, const char *node);

/*
 * How many controllers, in the order of the file, fit with the sessions of ccmgr 2.4.
 */
size_t session_cookie_capacity(const struct cluster *cluster);

#endif
