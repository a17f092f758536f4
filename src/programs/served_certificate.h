/*
 * SERVED_CERTIFICATE, the one file from which HAProxy takes the certificate of section
 * [ui]. It is only ever replaced by a validated one, so no renewal can keep HAProxy
 * from starting. It lies outside the generations, which therefore hold no private key.
 * Whoever changes it holds the machine's lock.
 */
#ifndef CMONHA_PROGRAMS_SERVED_CERTIFICATE_H
#define CMONHA_PROGRAMS_SERVED_CERTIFICATE_H

#include "host/certificate_source.h"
#include "deploy/machine.h"

/* What an update has done, so that it can be undone. A zeroed one has done nothing. */
struct certificate_update {
	bool changed;
	bool is_received;   /* the source is what another node has sent */
	struct text before; /* empty: there was no copy */
	struct text why;    /* the source was not used; empty if it was */
	bool is_invalid;    /* because it cannot be loaded at all */
};

void certificate_update_free(struct certificate_update *update);

/* Whether the node, which may be NULL, has a copy under this cluster file. */
bool
served_certificate_is_wanted(const struct cluster *cluster, const struct node *self);

/* The certificate of the copy, which the caller frees; NULL if it cannot be read. */
X509 *served_certificate_read(const struct machine *machine);

/*
 * Says in a clause what happens if the copy is not replaced. The copy is tested for
 * that, because the host's crypto policy may have become stricter since it was made.
 */
const char *served_certificate_describe_fallback(const struct machine *machine);

/*
 * Makes the copy from the source, or from what was received for it, unless that is
 * invalid. What is no renewal of the copy (base/pem_judge.h) replaces it only
 * `on_request`, that of an administrator.
 * 0 also if the source is not used; -1 after a message if the copy cannot be written.
 */
int served_certificate_update(const struct machine *machine,
    const struct cluster *cluster, bool on_request, struct certificate_update *update);

/*
 * The same for the applied cluster file, without an administrator: HAProxy tests the
 * new copy too. Returns the machine's lock, which the caller closes; or -1 if there is
 * no certificate, or if the lock is taken: an inspection then tries again.
 */
int served_certificate_renew(
    const struct machine *machine, struct certificate_update *update);

/* Tells the health check what is served: host/certificate_record.h. */
void served_certificate_record(const struct machine *machine, const X509 *certificate);

/* 0, or -1 after a message. A file that is not our copy is not removed. */
int served_certificate_remove(const struct machine *machine);
int served_certificate_undo(
    const struct machine *machine, const struct certificate_update *update);

#endif
