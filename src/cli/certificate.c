#include <ctype.h>
#include <stdio.h>
#include <sysexits.h>

#include "apply/context.h"
#include "base/pem_bundle.h"
#include "base/self_signed.h"
#include "cli/command.h"

#define DEFAULT_FILE CONFIG_DIRECTORY "/certificate.pem"
/* Apple's systems refuse a server's certificate that lasts longer, even a trusted one.
 */
#define VALID_DAYS 825
/* RFC 1035, 2.3.4. */
#define DNS_NAME_MAX  253
#define DNS_LABEL_MAX 63

/* A host name, whose first label may be "*". */
static bool
is_dns_name(const char *name)
{
	const char *label = starts_with(name, "*.") ? name + 2 : name;

	for (;;) {
		size_t length = 0;

		while (isalnum((unsigned char)label[length]) || label[length] == '-')
			length++;
		if (length == 0 || length > DNS_LABEL_MAX || label[0] == '-' ||
		    label[length - 1] == '-')
			return false;
		/* A last label of digits is a mistyped address. */
		if (label[length] != '.')
			return !label[length] && strspn(label, "0123456789") < length &&
			       strlen(name) <= DNS_NAME_MAX;
		label += length + 1;
	}
}

struct names {
	const char *at[VALUES_MAX + COUNT_OF((struct prefix_list){0}.at)];
	size_t count;
};

static void
names_add(struct names *names, const char *name)
{
	for (size_t i = 0; i < names->count; i++)
		if (strcasecmp(names->at[i], name) == 0)
			return;
	names->at[names->count++] = name;
}

static int
write_certificate(
    const struct context *context, const struct values *words, const char *path)
{
	const struct prefix_list *vips = &context->cluster.vips;
	char addresses[COUNT_OF(vips->at)][ADDRESS_TEXT_MAX];
	struct names names = {0};
	AUTO(text) list = {0};
	AUTO_SECRET pem = {0};

	for (size_t i = 0; i < words->count; i++)
		names_add(&names, words->at[i]);
	for (size_t i = 0; i < vips->count; i++)
		names_add(&names, address_format(&vips->at[i].address, addresses[i]));
	if (self_signed_make(names.at, names.count, VALID_DAYS, &pem) < 0)
		return EX_SOFTWARE;
	if (file_replace(path, &pem, 0600) < 0)
		return EX_CANTCREAT;
	for (size_t i = 0; i < names.count; i++)
		text_add_item(&list, names.at[i]);
	printf("Wrote %s: a private key and a self-signed certificate\n"
	       "for %s, valid for %d days.\n",
	    path, text_string(&list), VALID_DAYS);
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
	struct address address;
	int status;

	for (size_t i = 0; i < arguments->words.count; i++) {
		char *name = arguments->words.at[i];

		if (!is_dns_name(name) && address_parse(name, &address))
			return usage_error("certificate",
			    "\"%s\" is neither a DNS name, such as cc.example.com, nor an "
			    "IP address",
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
	status = write_certificate(context, &arguments->words, path);
	if (status)
		return status;
	absolute = output ? realpath(output, NULL) : NULL;
	print_next_steps(context, absolute ? absolute : target);
	return 0;
}
