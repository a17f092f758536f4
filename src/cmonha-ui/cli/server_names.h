/* The DNS names and IP addresses that a self-signed certificate is made for. */
#ifndef CMONHA_CLI_SERVER_NAMES_H
#define CMONHA_CLI_SERVER_NAMES_H

#include <openssl/types.h>

#include "cluster/cluster.h"

/* This is the default name of the file in CONFIG_DIRECTORY. */
#define SELF_SIGNED_NAME "certificate.pem"

/* Holds each name once, in the order of insertion. A zeroed list is empty. */
struct server_names {
	char **at;
	size_t count;
};

void server_names_free(struct server_names *names);

/*
 * Returns whether `name` is an IP address, or a host name whose first label may be "*".
 */
bool server_name_is_valid(const char *name);
#define SERVER_NAME_INVALID                                                            \
	"\"%s\" is neither a DNS name, such as cc.example.com, nor an IP address"

void server_names_add(struct server_names *names, const char *name);
void server_names_add_vips(struct server_names *names, const struct cluster *cluster);

/*
 * Adds the alternative names of a certificate, or its common name if it has none. The
 * names are printable, but need not be valid.
 */
void server_names_add_certified(struct server_names *names, const X509 *certificate);

/*
 * Appends a list of the names that are not in `others`, or of all names if `others` is
 * NULL.
 */
void server_names_list(const struct server_names *names,
    const struct server_names *others, struct text *list);

/*
 * Writes a private key and a self-signed certificate for these valid names, of which
 * there is at least one. Returns 0, or an exit status after logging an error.
 */
int server_names_certify(const struct server_names *names, const char *path);
/* Prints what server_names_certify() has written. */
void server_names_print_certified(const struct server_names *names, const char *path);

/* Returns whether server_names_certify() has made the certificate, on any host. */
bool server_names_have_certified(X509 *certificate);

#endif
