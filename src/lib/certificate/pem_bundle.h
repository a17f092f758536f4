/*
 * A server's certificate, its chain and its key, collected from PEM, DER or PKCS #7 in
 * whatever order and layout people have them, and written in the one form that a TLS
 * server accepts. The functions are pure: one that fails appends the reason to `why`
 * and returns -1.
 */
#ifndef CMONHA_CERTIFICATE_PEM_BUNDLE_H
#define CMONHA_CERTIFICATE_PEM_BUNDLE_H

#include <openssl/x509.h>

#include "base/text.h"

#define BUNDLE_CERTIFICATES_MAX 256
#define BUNDLE_KEYS_MAX         8

/* A zeroed bundle is empty. */
struct pem_bundle {
	X509 *certificates[BUNDLE_CERTIFICATES_MAX];
	EVP_PKEY *keys[BUNDLE_KEYS_MAX];
	size_t certificate_count, key_count;
	EVP_PKEY *dh_parameters; /* NULL: none */
};

void pem_bundle_free(struct pem_bundle *bundle);

/* Adds the parts found in a file's content. `name` identifies the file in `why`. */
int pem_bundle_add(struct pem_bundle *bundle, const char *name,
    const struct text *content, struct text *why);

bool pem_bundle_has(const struct pem_bundle *bundle, const X509 *certificate);

/*
 * Returns the server's certificate, which is the one that matches a key, or NULL. If
 * several match, it prefers one that is valid, then one for servers, then an
 * authority's, and then the one that expires last. The bundle owns the result.
 */
X509 *pem_bundle_leaf(const struct pem_bundle *bundle);

/*
 * Appends the leaf, which must exist, its chain in order, its key and the DH
 * parameters. Fails if the TLS library of this host would refuse to serve them.
 */
int pem_bundle_write(const struct pem_bundle *bundle, const char *name,
    struct text *pem, struct text *why);

/* Appends a bundle with one key as it is. Returns false if OpenSSL fails. */
bool pem_bundle_print(const struct pem_bundle *chain, struct text *pem);

/*
 * Returns whether the content of a file has a private key, even one that cannot be
 * used.
 */
bool pem_has_key(const struct text *content);

/*
 * Returns the leaf certificate in one file's content, as pem_bundle_leaf() chooses it,
 * or NULL. The caller frees it.
 */
X509 *pem_read_leaf(const struct text *content);

/* Returns whether the certificate is already valid and has not expired. */
bool pem_is_current(const X509 *certificate);
bool pem_has_expired(const X509 *certificate);

/* Returns whether the certificate is its own issuer. The signature is not verified. */
bool pem_is_self_signed(X509 *certificate);

/* Declares a pointer to a certificate that is freed with its block. */
#define AUTO_X509 __attribute__((cleanup(pem_release_certificate))) X509
void pem_release_certificate(X509 **certificate);

/* Works like text_free(), for a text that may contain a private key. */
void pem_free_secret(struct text *text);
#define AUTO_SECRET __attribute__((cleanup(pem_free_secret))) struct text

#endif
