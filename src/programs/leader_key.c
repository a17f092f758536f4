#include "programs/leader_key.h"

#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/x509.h>

#include "base/file.h"

#define VALID_SECONDS (20L * 365 * 24 * 3600)

static bool
fill_certificate(X509 *certificate, EVP_PKEY *key)
{
	X509_NAME *name = X509_get_subject_name(certificate);

	return X509_set_version(certificate, X509_VERSION_3) &&
	       ASN1_INTEGER_set(X509_get_serialNumber(certificate), 1) &&
	       X509_gmtime_adj(X509_getm_notBefore(certificate), -24L * 3600) &&
	       X509_gmtime_adj(X509_getm_notAfter(certificate), VALID_SECONDS) &&
	       X509_NAME_add_entry_by_txt(name, "CN", MBSTRING_ASC,
		   (const unsigned char *)"localhost", -1, -1, 0) &&
	       X509_set_issuer_name(certificate, name) &&
	       X509_set_pubkey(certificate, key) &&
	       X509_sign(certificate, key, EVP_sha256()) > 0;
}

/* Appends both in PEM; false if OpenSSL cannot make them. */
static bool
make_key(struct text *pem)
{
	EVP_PKEY *key = EVP_EC_gen("P-256");
	X509 *certificate = X509_new();
	BIO *memory = BIO_new(BIO_s_mem());
	char *bytes = NULL;
	long length = 0;

	if (key && certificate && memory && fill_certificate(certificate, key) &&
	    PEM_write_bio_X509(memory, certificate) &&
	    PEM_write_bio_PrivateKey(memory, key, NULL, NULL, 0, NULL, NULL))
		length = BIO_get_mem_data(memory, &bytes);
	if (length > 0)
		text_add_bytes(pem, bytes, (size_t)length);
	BIO_free(memory);
	X509_free(certificate);
	EVP_PKEY_free(key);
	return length > 0;
}

int
leader_key_ensure(const struct machine *machine)
{
	const char *path = BELOW(machine->root, LEADER_KEY_FILE);
	AUTO(text) pem = {0};

	if (file_exists(path))
		return 0;
	if (!make_key(&pem))
		return log_warnx("%s: OpenSSL cannot make a key", path);
	return file_make_parents(path) < 0 ? -1 : file_replace(path, &pem, 0600);
}
