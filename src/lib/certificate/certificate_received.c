#include "certificate/certificate_received.h"

#include <inttypes.h>

#include "base/digest.h"
#include "base/file.h"

#define STANDS_FOR "# It stands for the own file with the digest"
#define NO_FILE    "none"

char *
certificate_received_path(const struct cluster *cluster)
{
	AUTO(text) name = {0};

	text_addf(&name, "%s", cluster->certificate);
	return format_string(
	    RECEIVED_DIRECTORY "/%016" PRIx64 ".pem", text_sum(&name, TEXT_SUM_START));
}

/*
 * Returns a digest of the machine's own certificate. It covers the content, so a file
 * that is merely rewritten counts as unchanged. The caller must have tried to load
 * `own`, and frees the digest.
 */
static char *
identify(const char *root, const struct cluster *cluster,
    const struct certificate_source *own)
{
	AUTO_SECRET content = {0};

	if (own->leaf)
		return copy_string(DIGEST(&own->pem));
	return copy_string(file_read_below(root, cluster->certificate, &content) < 0
			       ? NO_FILE
			       : DIGEST(&content));
}

bool
certificate_received_format(const char *root, const struct cluster *cluster,
    const struct text *pem, struct text *content)
{
	AUTO(certificate_source) own = {0};
	AUTO_FREE char *digest = NULL;

	if (certificate_source_load(root, cluster, &own) == 0 &&
	    text_equal(&own.pem, pem))
		return false;
	digest = identify(root, cluster, &own);
	text_addf(content,
	    "# Received by \"cmonha-ui apply --cluster\" for %s.\n" STANDS_FOR
	    " %s\n%s",
	    cluster->certificate, digest, text_string(pem));
	return true;
}

int
certificate_received_choose(
    const char *root, const struct cluster *cluster, struct certificate_source *source)
{
	AUTO_FREE char *path = certificate_received_path(cluster);
	AUTO_FREE char *now = NULL, *then = NULL;
	int result = certificate_source_load(root, cluster, source);
	AUTO_SECRET copy = {0};

	if (!file_has_entry(BELOW(root, path)))
		return result;
	now = identify(root, cluster, source);
	if (file_read_below(root, path, &copy) == 0)
		then = copy_first_line(text_find_directive(&copy, STANDS_FOR));
	if (then && !streq(now, NO_FILE) && !streq(now, then))
		return result;
	certificate_source_free(source);
	source->is_received = true;
	return certificate_source_load_file(root, path, source);
}

void
certificate_received_retire(const char *root, const struct cluster *cluster)
{
	AUTO_FREE char *path = certificate_received_path(cluster);
	AUTO(certificate_source) source = {0};

	if (file_has_entry(BELOW(root, path)) &&
	    certificate_received_choose(root, cluster, &source) == 0 &&
	    !source.is_received)
		file_remove(BELOW(root, path));
}
