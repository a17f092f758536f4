/*
 * What `init --certificate` does besides writing the cluster file: it validates the
 * administrator's certificate, or makes a self-signed one unless there is one already.
 * It replaces only its own, if that lacks a name and was never applied.
 */
#ifndef CMONHA_CLI_FIRST_CERTIFICATE_H
#define CMONHA_CLI_FIRST_CERTIFICATE_H

#include "cli/server_names.h"
#include "host/certificate_source.h"

/* A zeroed one is that of an init without the option. */
struct first_certificate {
	char *setting; /* the value of the key "certificate" */
	char *path;    /* of the file on this host */
	bool is_self_signed;
	bool is_replaced;                /* the file no longer has what was found */
	struct server_names names;       /* that a self-signed one is to have */
	struct certificate_source found; /* without a leaf if the file is a new one */
};

void first_certificate_free(struct first_certificate *first);

/* Each returns 0, or an exit status after a message. */

/* Reads the option's value. A self-signed certificate lies beside the cluster file. */
int first_certificate_parse(
    struct first_certificate *first, const char *value, const char *cluster_file);

/* Validates the file if it exists or is the administrator's, and else writes it. */
int first_certificate_provide(
    struct first_certificate *first, const struct cluster *cluster);

/* Undoes what that has written. */
void first_certificate_withdraw(const struct first_certificate *first);

/* Says which certificate the cluster has got, and which names that lacks. */
void first_certificate_print(const struct first_certificate *first);

/* Prints the files that the other nodes need, each on a line. */
void first_certificate_print_files(const struct first_certificate *first);

#endif
