/*
 * A fixture: a controller that speaks TLS on a loopback port of its own, as one
 * of listening.h, which stops it. It says that it is the leader.
 */
#ifndef CMONHA_UNIT_TLS_SERVER_H
#define CMONHA_UNIT_TLS_SERVER_H

#include <openssl/ssl.h>
#include <stdbool.h>

/* Pins of its keys, as the openssl command computes them (RFC 7469, appendix A). */
#define TLS_SERVER_PIN       "sha256//XrCAf+WdZU8TwdiMs6EZV4K64F22W+5MppekGzKqEu4="
#define TLS_SERVER_OTHER_PIN "sha256//OQp/wLAxKrOvEH8IWfMTF6NAJ+S8eMWC8yldj6Hyttg="

/* Its key and certificate, in PEM, as a file has them. */
const char *tls_server_identity(bool other_key);

/* Returns the context of a server with that key. The caller frees it. */
SSL_CTX *tls_server_context(bool other_key);

/* A server that starts from now on waits so many milliseconds before each handshake. */
extern int tls_server_delay;

/* Begins to listen, with the other key or not; the port. */
int tls_server_start(bool other_key);

#endif
