/*
 * Finds the files that may hold the certificate of section [ui] and its key. This
 * module needs no TLS library.
 */
#ifndef CMONHA_CERTIFICATE_CERTIFICATE_PATHS_H
#define CMONHA_CERTIFICATE_CERTIFICATE_PATHS_H

#include "cluster/cluster.h"

/*
 * These are used if the cluster file names no certificate. The paths are fixed, because
 * ccmgr.yaml belongs to another account, which must not choose the key that root reads.
 */
#define WEB_UI_CERTIFICATE "/usr/share/ccmgr/server.crt"
#define WEB_UI_KEY         "/usr/share/ccmgr/server.key"

#define KEY_PATHS_MAX 3

struct key_paths {
	char at[KEY_PATHS_MAX][PATH_MAX + sizeof("privkey.pem")];
	size_t count;
};

/* Returns the file that `certificate` names, or else the web UI's. */
const char *certificate_path(const struct cluster *cluster);

/* Lists the files that may have the key, in the order in which they are tried. */
void certificate_key_paths(const struct cluster *cluster, struct key_paths *paths);

/*
 * Returns a stamp that changes when one of the files does, or 0 if the file that
 * `certificate` names is not accessible.
 */
uint64_t certificate_stamp(const char *root, const struct cluster *cluster);

#endif
