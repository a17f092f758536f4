/*
 * The administrator's files that `certificate` and `key` of section [ui] name: found,
 * read and validated. HAProxy never reads them; see programs/served_certificate.h.
 */
#ifndef CMONHA_HOST_CERTIFICATE_SOURCE_H
#define CMONHA_HOST_CERTIFICATE_SOURCE_H

#include "base/pem_bundle.h"
#include "cluster/cluster.h"

struct certificate_source {
	/* The certificate's file, and the key's if that is another; without the root.
	 */
	char *files[2];
	size_t file_count;
	X509 *leaf;       /* the server's certificate; it may have expired */
	struct text pem;  /* that, its chain and its key, as HAProxy reads them */
	bool is_received; /* from another node: see certificate_received.h */
	/* After a failure, only these two are set. */
	struct text why; /* a sentence that names the file and the remedy */
	bool is_denied; /* this user may not read a file, which says nothing about it */
};

/*
 * Loads them from below the directory `root` ("": this machine) into a zeroed `source`.
 * 0, or -1 without a message.
 */
int certificate_source_load(
    const char *root, const struct cluster *cluster, struct certificate_source *source);
/* Does the same with one file that has both the chain and the key. */
int certificate_source_load_file(
    const char *root, const char *file, struct certificate_source *source);
void certificate_source_free(struct certificate_source *source);

#endif
