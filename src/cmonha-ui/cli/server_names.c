#include "cli/server_names.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <openssl/x509v3.h>
#include <stdio.h>
#include <sysexits.h>

#include "base/file.h"
#include "certificate/pem_bundle.h"
#include "certificate/self_signed.h"

/*
 * Apple's systems refuse a server's certificate that lasts longer, even a trusted one.
 */
#define VALID_DAYS 825
/* These limits are from RFC 1035, 2.3.4. */
#define DNS_NAME_MAX  253
#define DNS_LABEL_MAX 63

void
server_names_free(struct server_names *names)
{
	for (size_t i = 0; i < names->count; i++)
		free(names->at[i]);
	free(names->at);
	*names = (struct server_names){0};
}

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

bool
server_name_is_valid(const char *name)
{
	struct address address;

	return is_dns_name(name) || !address_parse(name, &address);
}

static bool
has_name(const struct server_names *names, const char *name)
{
	for (size_t i = 0; i < names->count; i++)
		if (strcasecmp(names->at[i], name) == 0)
			return true;
	return false;
}

void
server_names_add(struct server_names *names, const char *name)
{
	char text[ADDRESS_TEXT_MAX];
	struct address address;

	/* An IPv6 address has many spellings. */
	if (!address_parse(name, &address))
		name = address_format(&address, text);
	if (has_name(names, name))
		return;
	names->at = grow_array(names->at, names->count, sizeof(*names->at));
	names->at[names->count++] = copy_string(name);
}

void
server_names_add_vips(struct server_names *names, const struct cluster *cluster)
{
	const struct prefix_list entrances = cluster_entrances(cluster);

	/*
	 * The proxies' addresses only stand in for a missing name of the load balancer.
	 */
	if (cluster_is_balanced(cluster) && names->count)
		return;
	FOR_EACH_IN (entrance, &entrances)
		server_names_add(names, ADDRESS_TEXT(&entrance->address));
}

static void
add_dns_name(struct server_names *names, const ASN1_STRING *string)
{
	AUTO_FREE char *name = format_string("%.*s", ASN1_STRING_length(string),
	    (const char *)ASN1_STRING_get0_data(string));

	server_names_add(names, text_make_printable(name));
}

static void
add_address(struct server_names *names, const ASN1_STRING *string)
{
	size_t length = (size_t)ASN1_STRING_length(string);
	int family = length == sizeof(struct in_addr) ? AF_INET : AF_INET6;
	char text[INET6_ADDRSTRLEN];

	if (family == AF_INET || length == sizeof(struct in6_addr))
		server_names_add(names, inet_ntop(family, ASN1_STRING_get0_data(string),
					    text, sizeof(text)));
}

void
server_names_add_certified(struct server_names *names, const X509 *certificate)
{
	GENERAL_NAMES *alternatives =
	    X509_get_ext_d2i(certificate, NID_subject_alt_name, NULL, NULL);
	const X509_NAME *subject = X509_get_subject_name(certificate);
	int common = X509_NAME_get_index_by_NID(subject, NID_commonName, -1);

	for (int i = 0; i < sk_GENERAL_NAME_num(alternatives); i++) {
		const GENERAL_NAME *name = sk_GENERAL_NAME_value(alternatives, i);

		if (name->type == GEN_DNS)
			add_dns_name(names, name->d.dNSName);
		else if (name->type == GEN_IPADD)
			add_address(names, name->d.iPAddress);
	}
	if (!alternatives && common >= 0)
		add_dns_name(names,
		    X509_NAME_ENTRY_get_data(X509_NAME_get_entry(subject, common)));
	GENERAL_NAMES_free(alternatives);
}

void
server_names_list(const struct server_names *names, const struct server_names *others,
    struct text *list)
{
	for (size_t i = 0; i < names->count; i++)
		if (!others || !has_name(others, names->at[i]))
			text_add_item(list, names->at[i]);
}

int
server_names_certify(const struct server_names *names, const char *path)
{
	AUTO_SECRET pem = {0};

	if (self_signed_make(
		(const char *const *)names->at, names->count, VALID_DAYS, &pem) < 0)
		return EX_SOFTWARE;
	return file_replace(path, &pem, 0600) < 0 ? EX_CANTCREAT : 0;
}

bool
server_names_have_certified(X509 *certificate)
{
	return self_signed_is_own(certificate, VALID_DAYS);
}

void
server_names_print_certified(const struct server_names *names, const char *path)
{
	AUTO(text) list = {0};
	bool has_dns_name = false;

	server_names_list(names, NULL, &list);
	printf("Wrote %s: a private key and a self-signed certificate\n"
	       "for %s, valid for %d days.\n",
	    path, text_string(&list), VALID_DAYS);
	for (size_t i = 0; i < names->count; i++)
		has_dns_name |= is_dns_name(names->at[i]);
	if (has_dns_name)
		puts(
		    "If one of these DNS names has had a trusted certificate before, browsers that\n"
		    "have visited it refuse the self-signed one (HSTS).");
}
