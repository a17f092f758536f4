/*
 * Finds the files that may hold the certificate of section [ui] and its key. This
 * module needs no TLS library.
 */
#ifndef CMONHA_CERTIFICATE_CERTIFICATE_PATHS_H
#define CMONHA_CERTIFICATE_CERTIFICATE_PATHS_H

#include "cluster/cluster.h"

#define KEY_PATHS_MAX 3

struct key_paths {
	char at[KEY_PATHS_MAX][PATH_MAX + sizeof("privkey.pem")];
	size_t count;
};

/* Lists the files that may have the key, in the order in which they are tried. */
void certificate_key_paths(const struct cluster *cluster, struct key_paths *paths);

/*
 * Returns a stamp that changes when one of the files does, or 0 if the certificate's
 * file is not accessible.
 */
uint64_t certificate_stamp(const char *root, const struct cluster *cluster);

#endif
