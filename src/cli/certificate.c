#include <stdio.h>
#include <sysexits.h>

#include "apply/context.h"
#include "base/pem_bundle.h"
#include "cli/command.h"
#include "cli/server_names.h"
#include "host/certificate_received.h"

#define DEFAULT_FILE CONFIG_DIRECTORY "/" SELF_SIGNED_NAME

/* Also of a file whose key is elsewhere, or lost. False if it has no certificate. */
static bool
read_names(const char *path, struct server_names *names)
{
	AUTO(pem_bundle) bundle = {0};
	AUTO_SECRET content = {0};
	AUTO(text) why = {0};
	const X509 *leaf;

	if (file_read_trusted(path, &content, &why) == 0)
		pem_bundle_add(&bundle, path, &content, &why);
	leaf = pem_bundle_leaf(&bundle);
	if (!leaf && bundle.certificate_count)
		leaf = bundle.certificates[0];
	if (leaf)
		server_names_add_certified(names, leaf);
	return leaf != NULL;
}

/* Of the cluster's certificate: as an apply would take it, or else as it is served. */
static bool
read_names_in_use(const struct context *context, struct server_names *names)
{
	const struct cluster *cluster = &context->cluster;
	const char *root = context->machine.root;
	AUTO(certificate_source) source = {0};

	if (!*cluster->certificate)
		return false;
	if (certificate_received_choose(root, cluster, &source) < 0)
		return read_names(BELOW(root, cluster->certificate), names) ||
		       read_names(BELOW(root, SERVED_CERTIFICATE), names);
	server_names_add_certified(names, source.leaf);
	return true;
}

static int
write_certificate(
    const struct context *context, const struct arguments *arguments, const char *path)
{
	const struct values *words = &arguments->words;
	AUTO(server_names) before = {0}, names = {0};
	AUTO(text) dropped = {0};
	int status;

	/* The file of --output may be for another purpose than the cluster's. */
	if (!(arguments->output && read_names(path, &before)) &&
	    !read_names_in_use(context, &before))
		read_names(path, &before);
	for (size_t i = 0; i < words->count; i++)
		server_names_add(&names, words->at[i]);
	for (size_t i = 0; !words->count && i < before.count; i++)
		if (server_name_is_valid(before.at[i]))
			server_names_add(&names, before.at[i]);
	server_names_add_vips(&names, &context->cluster);
	status = server_names_certify(&names, path);
	if (status)
		return status;
	server_names_print_certified(&names, path);
	server_names_list(&before, &names, &dropped);
	if (dropped.length)
		printf("It lacks these names of the previous certificate: %s.\n",
		    dropped.data);
	return 0;
}

/* `target` is the file's path as the cluster file would name it. */
static void
print_next_steps(const struct context *context, const char *target)
{
	const struct cluster *cluster = &context->cluster;

	if (!streq(cluster->certificate, target) || *cluster->key) {
		printf("\nTo use it, set these keys in section [ui] of %s%s:\n\n"
		       "    certificate = %s\n%s",
		    context->file, *cluster->key ? ", and delete \"key\"" : "", target,
		    cluster->shared_login ? "" : "    shared_login = yes\n");
		printf("\nThen copy");
	} else {
		printf("\nThe cluster file names it already. Copy");
	}
	printf(" it to all nodes and apply it with this command:\n\n"
	       "    cmonha-ui apply --cluster\n");
}

/* One file of this user's alone, with a key and a certificate that signs itself. */
static bool
is_of_this_command(const char *path)
{
	AUTO_SECRET content = {0};
	AUTO_X509 *leaf =
	    file_read(path, FILE_LIMIT, &content) < 0 ? NULL : pem_read_leaf(&content);
	struct stat status;

	return leaf && X509_self_signed(leaf, 1) == 1 && lstat(path, &status) == 0 &&
	       status.st_mode == (S_IFREG | 0600) && status.st_uid == geteuid();
}

/* Of the file that the cluster file names, which may be that of ccmgr or certbot. */
static bool
may_write(const struct context *context)
{
	const char *named = context->cluster.certificate;
	const char *path = BELOW(context->machine.root, named);

	return *named && (machine_owns(&context->machine, named) ||
			     !file_has_entry(path) || is_of_this_command(path));
}

int
command_certificate(const struct arguments *arguments)
{
	AUTO_CONTEXT *context = context_create(&arguments->inputs);
	const struct cluster *cluster = &context->cluster;
	const char *output = arguments->output, *target, *path;
	AUTO_FREE char *absolute = NULL;
	int status;

	for (size_t i = 0; i < arguments->words.count; i++) {
		char *name = arguments->words.at[i];

		if (!server_name_is_valid(name))
			return usage_error("certificate", SERVER_NAME_INVALID,
			    text_make_printable(name));
	}
	if (output && !*output)
		return usage_error("certificate", "--output must name a file");
	status = context_read(context);
	if (status)
		return status;
	target = may_write(context) ? cluster->certificate : DEFAULT_FILE;
	path = output ? output : BELOW(context->machine.root, target);
	if (!output && machine_leads_out(&context->machine, path))
		return EX_CANTCREAT;
	if (file_has_entry(path) && !arguments->force) {
		log_warnx(
		    "%s exists; --force replaces it, and --output names another file",
		    path);
		return EX_CANTCREAT;
	}
	status = write_certificate(context, arguments, path);
	if (status)
		return status;
	absolute = output ? realpath(output, NULL) : NULL;
	print_next_steps(context, absolute ? absolute : target);
	return 0;
}
