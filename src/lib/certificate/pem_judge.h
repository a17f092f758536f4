/*
 * Judges whether a client would accept a server's certificate, and whether it may
 * replace another one automatically. Nothing here prints a message.
 */
#ifndef CMONHA_CERTIFICATE_PEM_JUDGE_H
#define CMONHA_CERTIFICATE_PEM_JUDGE_H

#include "certificate/pem_bundle.h"

/*
 * Returns why a client cannot get from the leaf to a root, with the remedy, or NULL if
 * it can. The roots that this host trusts stand for the client's. An authority that the
 * bundle has is taken to be signed by a root, which a company need not install on its
 * servers. The caller frees the sentence.
 */
char *pem_judge_chain(const struct pem_bundle *bundle);

/*
 * Returns whether `a` was made before `b`. It compares their dates, and reads no clock.
 */
bool pem_judge_is_earlier(const X509 *a, const X509 *b);

/*
 * Returns NULL if `next` renews `present`, or else a static reason, such as "has
 * expired".
 */
const char *pem_judge_renewal(const X509 *present, const X509 *next);

#endif
