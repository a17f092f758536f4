/* The DNS names and IP addresses that a self-signed certificate is made for. */
#ifndef CMONHA_CLI_SERVER_NAMES_H
#define CMONHA_CLI_SERVER_NAMES_H

#include <openssl/types.h>

#include "cluster/cluster.h"

/* This is the default name of the file in CONFIG_DIRECTORY. */
#define SELF_SIGNED_NAME "certificate.pem"

/* Each once, in the order in which they were added. A zeroed one is empty. */
struct server_names {
	char **at;
	size_t count;
};

void server_names_free(struct server_names *names);

/* Whether it is an IP address, or a host name whose first label may be "*". */
bool server_name_is_valid(const char *name);
#define SERVER_NAME_INVALID                                                            \
	"\"%s\" is neither a DNS name, such as cc.example.com, nor an IP address"

void server_names_add(struct server_names *names, const char *name);
void server_names_add_vips(struct server_names *names, const struct cluster *cluster);

/*
 * Adds the alternative names of a certificate, or without any its common name. They are
 * printable, but need not be valid.
 */
void server_names_add_certified(struct server_names *names, const X509 *certificate);

/* Appends those of `names` that `others` lacks, as a list; NULL lacks all. */
void server_names_list(const struct server_names *names,
    const struct server_names *others, struct text *list);

/*
 * Writes a private key and a self-signed certificate for these valid names, of which
 * there is at least one. 0, or an exit status after a message.
 */
int server_names_certify(const struct server_names *names, const char *path);
/* Says that this was done. */
void server_names_print_certified(const struct server_names *names, const char *path);

/* Whether server_names_certify() has made it, on whichever host. */
bool server_names_have_certified(X509 *certificate);

#endif
