/*
 * Implements what `init --certificate` does besides writing the cluster file: it
 * validates the administrator's certificate, or makes a self-signed one unless there is
 * one already. It replaces only a certificate of its own making that lacks a name and
 * was never applied. With "auto", programs/site_certificate.h chooses between the two.
 */
#ifndef CMONHA_CLI_FIRST_CERTIFICATE_H
#define CMONHA_CLI_FIRST_CERTIFICATE_H

#include "certificate/certificate_source.h"
#include "cli/server_names.h"
#include "programs/site_certificate.h"

/* The struct stays zeroed if init runs without --certificate. */
struct first_certificate {
	const char *setting; /* the value of "certificate", or NULL; not owned */
	char *path;          /* the file's path on this host */
	bool is_automatic;   /* first_certificate_choose() has to decide */
	bool is_self_signed;
	enum site_choice choice;         /* what that function has decided */
	struct text why;                 /* its reason; empty if it has not run */
	bool is_replaced;                /* the file that was found is overwritten */
	struct server_names names;       /* the names for a self-signed certificate */
	struct certificate_source found; /* has no leaf if the file is new */
};

void first_certificate_free(struct first_certificate *first);

/* The next three functions return 0, or an exit status after logging an error. */

/* Reads the option's value. A self-signed certificate lies beside the cluster file. */
int first_certificate_parse(
    struct first_certificate *first, const char *value, const char *cluster_file);

/* Decides what "auto" means for this cluster, whose key `certificate` is not set. */
int first_certificate_choose(
    struct first_certificate *first, const struct cluster *cluster);

/* Validates the file if it exists or is the administrator's, and else writes it. */
int first_certificate_provide(
    struct first_certificate *first, const struct cluster *cluster);

/* Undoes what first_certificate_provide() has written. */
void first_certificate_withdraw(const struct first_certificate *first);

/* Prints which certificate the cluster uses, and which names it does not cover. */
void first_certificate_print(const struct first_certificate *first);

/* Prints the files that the other nodes need, each on a line. */
void first_certificate_print_files(const struct first_certificate *first);

#endif
