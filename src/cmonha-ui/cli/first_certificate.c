#include "cli/first_certificate.h"

#include <libgen.h>
#include <openssl/x509v3.h>
#include <stdio.h>
#include <sysexits.h>

#include "base/clock.h"
#include "base/file.h"
#include "base/paths.h"
#include "certificate/certificate.h"
#include "cli/command.h"
#include "deploy/lineage.h"

#define AUTOMATIC   "auto"
#define SELF_SIGNED "self-signed"

void
first_certificate_free(struct first_certificate *first)
{
	free(first->path);
	text_free(&first->why);
	server_names_free(&first->names);
	certificate_source_free(&first->found);
}

/* The file itself is not resolved: certbot renews a certificate by moving that link. */
static char *
make_absolute(const char *path)
{
	AUTO_FREE char *copy = copy_string(path);
	AUTO_FREE char *directory = *path == '/' ? NULL : realpath(dirname(copy), NULL);
	const char *slash = strrchr(path, '/');

	if (!directory)
		return copy_string(path);
	return format_string(
	    "%s/%s", streq(directory, "/") ? "" : directory, slash ? slash + 1 : path);
}

static int
parse_own(struct first_certificate *first, const char *file)
{
	AUTO_FREE char *shown = text_make_printable(copy_string(file));

	if (!file_exists(file))
		return usage_error("init",
		    "--certificate: there is no file \"%s\"; to keep the web UIs' certificates or make one, write "
		    "--certificate " AUTOMATIC ", or " AUTOMATIC ":NAME,NAME",
		    shown);
	first->path = make_absolute(file);
	first->setting = first->path;
	return 0;
}

/* Returns whether the value is that word, with or without names after a colon. */
static bool
has_form(const char *value, const char *word)
{
	return streq(value, word) || starts_with(value, FORMAT("%s:", word));
}

int
first_certificate_parse(
    struct first_certificate *first, const char *value, const char *cluster_file)
{
	const char *slash = strrchr(cluster_file, '/'), *colon = strchr(value, ':');

	first->is_automatic = has_form(value, AUTOMATIC);
	if (!first->is_automatic && !has_form(value, SELF_SIGNED))
		return parse_own(first, value);
	FOR_EACH_WORD (name, colon ? colon + 1 : "", ", ") {
		if (!server_name_is_valid(name))
			return usage_error("init",
			    "--certificate: " SERVER_NAME_INVALID,
			    text_make_printable(name));
		server_names_add(&first->names, name);
	}
	first->is_self_signed = true;
	first->setting = CONFIG_DIRECTORY "/" SELF_SIGNED_NAME;
	first->path = format_string("%.*s" SELF_SIGNED_NAME,
	    slash ? (int)(slash + 1 - cluster_file) : 0, cluster_file);
	return 0;
}

int
first_certificate_choose(struct first_certificate *first, const struct cluster *cluster)
{
	first->choice = site_certificate_choose(
	    &(struct machine){.root = ""}, cluster, first->path, &first->why);
	if (first->choice == SITE_CHOICE_UNKNOWN) {
		log_warnx(
		    "init: %s. So that users keep the certificate that they trust, name its file with "
		    "--certificate FILE. For a self-signed one, which browsers may then "
		    "refuse, write --certificate " SELF_SIGNED,
		    first->why.data);
		return EX_CONFIG;
	}
	if (first->choice == SITE_CHOICE_OWN_FILE)
		return 0;
	free(first->path);
	first->path = first->choice == SITE_CHOICE_WEB_UI
			  ? copy_string(WEB_UI_CERTIFICATE)
			  : NULL;
	first->setting = first->path;
	first->is_self_signed = false;
	return 0;
}

static int
validate(struct first_certificate *first, const struct cluster *cluster)
{
	AUTO_FREE struct cluster *here = allocate(sizeof(*here));

	*here = *cluster;
	if (first->is_self_signed)
		snprintf(
		    here->certificate, sizeof(here->certificate), "%s", first->path);
	if (certificate_source_load("", here, &first->found) == 0)
		return 0;
	log_warnx("%s", text_string(&first->found.why));
	if (first->is_self_signed)
		log_warnx(
		    "init does not replace this file: to get a new certificate, move %s away",
		    first->path);
	else
		log_warnx(
		    "if the private key is in another file, use --set ui.key=FILE");
	return EX_CONFIG;
}

static bool
covers(X509 *certificate, const char *name)
{
	return X509_check_ip_asc(certificate, name, 0) == 1 ||
	       X509_check_host(certificate, name, 0, 0, NULL) == 1;
}

/*
 * Browsers may trust a certificate that this host has served, or has sent to the nodes.
 */
static bool
may_have_been_applied(const struct text *pem)
{
	const struct machine machine = {.root = ""};
	json_auto_t *past = NULL, *present = NULL;

	/* Only root can read the records. */
	if (geteuid() != 0)
		return file_exists(LINEAGE_FILE) || file_exists(CLUSTER_FILE_APPLIED);
	past = lineage_read(&machine);
	present = lineage_observe(&machine);
	return lineage_has(past, LINEAGE_CERTIFICATE, pem) ||
	       lineage_has(present, LINEAGE_CERTIFICATE, pem);
}

/* Returns whether the file is left over from an init with other addresses or names. */
static bool
is_leftover(const struct first_certificate *first)
{
	bool fits = true;
	struct stat status;

	for (size_t i = 0; i < first->names.count; i++)
		fits &= covers(first->found.leaf, first->names.at[i]);
	return !fits && first->found.file_count == 1 &&
	       lstat(first->path, &status) == 0 && S_ISREG(status.st_mode) &&
	       server_names_have_certified(first->found.leaf) &&
	       !may_have_been_applied(&first->found.pem);
}

int
first_certificate_provide(
    struct first_certificate *first, const struct cluster *cluster)
{
	if (!first->path)
		return 0;
	server_names_add_vips(&first->names, cluster);
	if (!first->is_self_signed || file_has_entry(first->path)) {
		int status = validate(first, cluster);

		if (status || !first->is_self_signed || !is_leftover(first))
			return status;
		first->is_replaced = true;
	}
	return server_names_certify(&first->names, first->path);
}

void
first_certificate_withdraw(const struct first_certificate *first)
{
	if (first->is_replaced)
		file_replace(first->path, &first->found.pem, 0600);
	else if (first->is_self_signed && !first->found.leaf)
		file_remove(first->path);
}

void
first_certificate_print(const struct first_certificate *first)
{
	X509 *leaf = first->found.leaf;
	AUTO(server_names) certified = {0};
	AUTO(text) list = {0}, lacking = {0};
	char end[CLOCK_STAMP_MAX];

	if (first->is_automatic)
		site_certificate_print_choice(first->choice, &first->why);
	if (!first->path)
		return;
	if (first->is_replaced)
		puts(
		    "The previous certificate was made for other addresses or names, and was never\napplied on this host, so it is replaced.");
	if (!leaf || first->is_replaced) {
		server_names_print_certified(&first->names, first->path);
		return;
	}
	server_names_add_certified(&certified, leaf);
	server_names_list(&certified, NULL, &list);
	printf("%s %s: a certificate\nfor %s, valid until %s.\n",
	    first->is_self_signed ? "Kept the existing" : "Using", first->path,
	    list.length ? list.data : "no name",
	    clock_format(certificate_seconds(X509_get0_notAfter(leaf)), end));
	for (size_t i = 0; i < first->names.count; i++)
		if (!covers(leaf, first->names.at[i]))
			text_add_item(&lacking, first->names.at[i]);
	if (lacking.length)
		printf("It does not cover %s%s.\n", lacking.data,
		    first->is_self_signed
			? "; \"cmonha-ui certificate --force [NAME]...\" replaces it"
			: ", so users must open the UI by one of its names");
}

void
first_certificate_print_files(const struct first_certificate *first)
{
	if (first->path)
		printf("    %s\n", first->path);
	for (size_t i = 1; i < first->found.file_count; i++)
		printf("    %s\n", first->found.files[i]);
}
