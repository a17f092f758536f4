/* Where the certificate of section [ui] and its key may be. It needs no TLS library. */
#ifndef CMONHA_HOST_CERTIFICATE_PATHS_H
#define CMONHA_HOST_CERTIFICATE_PATHS_H

#include "cluster/cluster.h"

#define KEY_PATHS_MAX 3

struct key_paths {
	char at[KEY_PATHS_MAX][PATH_MAX + sizeof("privkey.pem")];
	size_t count;
};

/* The files that may have the key, in the order in which they are tried. */
void certificate_key_paths(const struct cluster *cluster, struct key_paths *paths);

/* Changes when one of the files does; 0 if the certificate's own cannot be seen. */
uint64_t certificate_stamp(const char *root, const struct cluster *cluster);

#endif
