/*
 * Which certificate a server shows, and which key it has. Only the tool asks that; the
 * check compares the key with the pins of the cluster file, see rpc.h.
 */
#ifndef CMONHA_CERTIFICATE_CERTIFICATE_H
#define CMONHA_CERTIFICATE_CERTIFICATE_H

#include <openssl/types.h>
#include <stdint.h>

#include "base/address.h"
#include "cluster/pin.h"

/*
 * Makes a TLS connection, from this host's address `source` (NULL: any), at most for
 * `milliseconds`, and sends no request. NULL, or a static reason why the server shows
 * no certificate. Uses no other query's connection. The caller frees the certificate.
 */
const char *certificate_fetch(const struct address *source,
    const struct address *address, int port, int milliseconds, X509 **certificate);

/* The same, and its key as a pin. */
const char *certificate_pin(const struct address *source, const struct address *address,
    int port, int milliseconds, char pin[static PIN_LENGTH + 1]);

/* One of a certificate's dates, in seconds since the Epoch. */
int64_t certificate_seconds(const ASN1_TIME *date);

/* Returns a copy of its first DNS name that is no wildcard, or NULL. */
char *certificate_find_name(const X509 *certificate);

/*
 * NULL if a browser accepts the certificate for a URL with this address. Otherwise a
 * sentence with the names that users must type instead, which the caller frees.
 */
char *certificate_explain_mismatch(X509 *certificate, const struct address *address);

#endif
