/*
 * The keys that keep users logged in: follow, certificate and shared_login. A node that
 * is installed by itself cannot set the second, because the nodes must share one
 * private key. This module says what a cluster lacks, and which step finishes it.
 *
 * A key that the file sets to "no" is the administrator's choice, and is not missing.
 */
#ifndef CMONHA_CLUSTER_LOGIN_KEYS_H
#define CMONHA_CLUSTER_LOGIN_KEYS_H

#include "cluster/cluster.h"

/* Returns whether shared_login is not set, and would have an effect. */
bool login_keys_lack_sharing(const struct cluster *cluster);

/*
 * Returns what users lose by the missing keys, or NULL if they lose nothing. A cluster
 * needs no `certificate` if users trust that of each web UI.
 */
const char *
login_keys_describe_lack(const struct cluster *cluster, bool needs_certificate);

/* Returns the command line that finishes the cluster, for the calling user. */
const char *login_keys_command(void);

/*
 * Adds the missing keys to `file`, the text from which `cluster` was parsed. `added`
 * gets an indented line for each. `certificate` is NULL if that key is to stay unset.
 */
void login_keys_add(const struct cluster *cluster, const char *certificate,
    struct text *file, struct text *added);

#endif
