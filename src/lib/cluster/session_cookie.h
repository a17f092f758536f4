/*
 * The value of the cookie "sid" with shared_login: "~NODE:SESSION" for each node that
 * has a session, where SESSION is what that node's web UI gave its own "sid". The node
 * that was in use when the cookie was set comes first. haproxy.cfg reads it too.
 */
#ifndef CMONHA_CLUSTER_SESSION_COOKIE_H
#define CMONHA_CLUSTER_SESSION_COOKIE_H

#include "base/text.h"
#include "cluster/cluster.h"

/* Returns the number of bytes that a node's field takes. */
size_t session_cookie_field(const char *node, size_t session_length);

/* Returns whether a value of `length` bytes is short enough for every browser. */
bool session_cookie_fits(size_t length);

/*
 * Appends a field. Returns false if the field does not fit, or if the session is empty
 * or has a character that a field cannot hold.
 */
bool session_cookie_add(struct text *cookie, const char *node, const char *session);

/* Returns an allocated copy of the node's session, or NULL if it has none. */
char *session_cookie_find(const char *cookie, const char *node);

/*
 * Returns how many controllers, in the order of the file, fit in the cookie with
 * sessions of ccmgr 2.4.
 */
size_t session_cookie_capacity(const struct cluster *cluster);

#endif
