/*
 * Finds out whether users see a certificate from an authority, which a self-signed one
 * must not replace unasked: the web UI sets HSTS, so browsers would not let users on.
 */
#ifndef CMONHA_PROGRAMS_SITE_CERTIFICATE_H
#define CMONHA_PROGRAMS_SITE_CERTIFICATE_H

#include "deploy/machine.h"

#define SITE_CERTIFICATE_REMEDY                                                        \
	"set \"certificate\" in section [ui] to your certificate's file"

/*
 * Returns the file that the key `certificate` can name without harm. That is the web
 * UI's if an authority has issued it and the key is not set, or else `own_file`, which
 * gets a self-signed certificate if it has none. Returns NULL, and appends the reason
 * to `why`, if users may see an authority's certificate that neither file has. The
 * nodes are asked, except for an image.
 */
const char *site_certificate_choose(const struct machine *machine,
    const struct cluster *cluster, const char *own_file, struct text *why);

#endif
