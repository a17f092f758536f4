/*
 * Chooses the certificate for a cluster whose file has none yet. `init --certificate
 * auto` and `certificate --enable` both go by this choice.
 *
 * Users may trust the certificate that the web UIs have now. The web UI sets HSTS, so
 * their browsers would refuse a self-signed one in its place. But one node's
 * certificate cannot simply go to all nodes either, because it may name only that node.
 * So the choice depends on what the web UIs show:
 *
 *  - All have certificates from a CA, with a name in common. Each node goes on serving
 *    its own, and follows its renewals.
 *  - Those from a CA have no name in common. None of them fits the virtual IP, so the
 *    cluster gets a self-signed certificate.
 *  - Only some have one from a CA. If this node's is among them, all nodes get it.
 *    Otherwise the administrator must name the file.
 *  - None has one from a CA. The cluster gets a self-signed certificate.
 */
#ifndef CMONHA_PROGRAMS_SITE_CERTIFICATE_H
#define CMONHA_PROGRAMS_SITE_CERTIFICATE_H

#include "deploy/machine.h"

#define SITE_CERTIFICATE_REMEDY                                                        \
	"set \"certificate\" in section [ui] to your certificate's file"

enum site_choice {
	SITE_CHOICE_EACH_OWN, /* the key `certificate` stays unset */
	SITE_CHOICE_WEB_UI,   /* the key names WEB_UI_CERTIFICATE */
	SITE_CHOICE_OWN_FILE, /* it names `own_file`; a missing one is made self-signed
			       */
	SITE_CHOICE_UNKNOWN,  /* users may see a CA's certificate that neither file has
			       */
};

/*
 * Returns the choice, and appends its reason to `why`, as a clause. If the key is set
 * already, the choice is one of the last two. The nodes are asked, except for an image.
 */
enum site_choice site_certificate_choose(const struct machine *machine,
    const struct cluster *cluster, const char *own_file, struct text *why);

/* Prints a choice other than SITE_CHOICE_UNKNOWN with its reason. */
void site_certificate_print_choice(enum site_choice choice, const struct text *why);

/*
 * For an administrator who has asked for a self-signed certificate: warns if a web UI
 * has one from a CA. Only a node asks, since a workstation may not reach the nodes.
 */
void site_certificate_warn_of_loss(const struct cluster *cluster, const char *remedy);

#endif
