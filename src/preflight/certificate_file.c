#include "preflight/certificate_file.h"

#include <errno.h>
#include <openssl/pem.h>
#include <openssl/x509.h>
#include <string.h>
#include <time.h>

#include "base/file.h"
#include "probe/certificate.h"

#define SOON_DAYS  30
#define CONNECT_MS 1000

/* ProtectHome and PrivateTmp of HAProxy's unit hide these. */
static bool
is_hidden(const char *path)
{
	static const char *const hidden[] = {
	    "/home/", "/root/", "/run/user/", "/tmp/", "/var/tmp/"};

	for (size_t i = 0; i < COUNT_OF(hidden); i++)
		if (starts_with(path, hidden[i]))
			return true;
	return false;
}

/* The text may have had a key. */
static void
free_secret(struct text *text)
{
	if (text->data)
		explicit_bzero(text->data, text->length);
	text_free(text);
}

/* The first certificate of the file, which is the server's; NULL if there is none. */
static X509 *
read_certificate(const struct text *content)
{
	BIO *pem = BIO_new_mem_buf(text_string(content), (int)content->length);
	X509 *certificate = pem ? PEM_read_bio_X509(pem, NULL, NULL, NULL) : NULL;

	BIO_free(pem);
	return certificate;
}

static EVP_PKEY *
read_key(const struct text *content)
{
	BIO *pem = BIO_new_mem_buf(text_string(content), (int)content->length);
	/* Nobody is there to type one when HAProxy starts. */
	char password[] = "";
	EVP_PKEY *key = pem ? PEM_read_bio_PrivateKey(pem, NULL, NULL, password) : NULL;

	BIO_free(pem);
	return key;
}

/* In the same file, or beside it as FILE.key, where HAProxy searches it too. */
static void
check_key(const char *path, const struct text *content, const X509 *certificate,
    struct place place, struct problems *problems)
{
	EVP_PKEY *key = read_key(content);
	AUTO_FREE char *beside = format_string("%s.key", path);
	struct text other = {0};

	if (!key && file_read(beside, FILE_LIMIT, &other) == 0)
		key = read_key(&other);
	if (!key)
		problem_warning(problems, place,
		    "%s has no key that can be used: put it into the same file, "
		    "without a password",
		    path);
	else if (!X509_check_private_key(certificate, key))
		problem_warning(problems, place,
		    "%s has a key that does not fit its certificate", path);
	EVP_PKEY_free(key);
	free_secret(&other);
}

static void
check_end(const char *path, const X509 *certificate, struct place place,
    struct problems *problems)
{
	const ASN1_TIME *end = X509_get0_notAfter(certificate);
	int days = 0, seconds = 0;

	if (!ASN1_TIME_diff(&days, &seconds, NULL, end))
		return;
	if (days < 0 || seconds < 0)
		problem_warning(problems, place,
		    "the certificate in %s has ended: browsers warn of it", path);
	else if (days < SOON_DAYS)
		problem_warning(problems, place,
		    "the certificate in %s ends in %d days: renew it on every node, "
		    "and run \"systemctl reload cmonha-ui-haproxy\" there",
		    path, days);
}

void
certificate_file_check(const struct machine *machine, const struct cluster *cluster,
    struct place place, struct problems *problems)
{
	const char *path = BELOW(machine->root, cluster->certificate);
	struct text content = {0};
	X509 *certificate;

	if (is_hidden(cluster->certificate))
		problem_error(problems, place,
		    "%s: HAProxy's service sees no files there; put it into "
		    "/etc/cmonha-ui",
		    path);
	else if (file_read(path, FILE_LIMIT, &content) < 0 && errno != EACCES)
		problem_error(
		    problems, place, "cannot read %s: %s", path, strerror(errno));
	certificate = content.length ? read_certificate(&content) : NULL;
	if (certificate) {
		check_key(path, &content, certificate, place, problems);
		check_end(path, certificate, place, problems);
	} else if (content.length) {
		problem_error(problems, place, "%s has no certificate in PEM", path);
	}
	X509_free(certificate);
	free_secret(&content);
}

/* Of the first forward that HAProxy ends TLS for; 0: there is none. */
static int
find_port(const struct cluster *cluster)
{
	FOR_EACH_IN (forward, &cluster->forwards)
		if (!forward->bytes)
			return forward->listen;
	return 0;
}

void
certificate_file_compare(const struct machine *machine, const struct cluster *cluster,
    const struct node *self, struct place place, struct problems *problems)
{
	const char *path = BELOW(machine->root, cluster->certificate);
	struct text content = {0};
	int port = find_port(cluster);
	X509 *own = NULL, *other;

	if (port && file_read(path, FILE_LIMIT, &content) == 0)
		own = read_certificate(&content);
	for (size_t i = 0; own && i < cluster->node_count; i++) {
		const struct node *node = &cluster->nodes[i];

		if (node == self || !(node->roles & NODE_PROXY) ||
		    certificate_fetch(address_source(&self->address, &node->address),
			&node->address, port, CONNECT_MS, &other))
			continue;
		if (X509_cmp(own, other) != 0)
			problem_warning(problems, place,
			    "node %s shows users another certificate than %s: copy the "
			    "file there, and run \"systemctl reload cmonha-ui-haproxy\"",
			    node->name, path);
		X509_free(other);
	}
	X509_free(own);
	free_secret(&content);
}
