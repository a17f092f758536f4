#include "remote/placeholders.h"

#include "base/digest.h"
#include "base/member.h"
#include "certificate/certificate_received.h"
#include "certificate/self_signed.h"
#include "remote/channel.h"

static void
set_content(json_t *packed, const char *name, const struct text *content)
{
	if (streq(name, BUNDLE_VALIDATED))
		json_object_set_new(packed, name, channel_encode(content));
	else
		json_object_set_new(
		    json_object_get(packed, name), "content", channel_encode(content));
}

/*
 * Makes a placeholder for the passwords. The original is checked here, since no other
 * node gets to see its errors.
 */
static int
imitate_passwords(const struct text *original, struct text *placeholder)
{
	AUTO(problems) problems = {.file = PASSWORDS_FILE};
	struct passwords passwords;

	if (passwords_parse(original, &passwords, &problems) < 0) {
		problems_print(&problems);
		return -1;
	}
	passwords_generate(&passwords);
	passwords_format(&passwords, placeholder);
	return 0;
}

json_t *
placeholders_insert(json_t *packed, const struct bundle *bundle)
{
	json_auto_t *digests = json_object();
	AUTO(text) pem = {0}, passwords = {0};

	if (bundle->certificate.length) {
		AUTO_X509 *leaf = pem_read_leaf(&bundle->certificate);

		if (self_signed_imitate(leaf, &pem) < 0)
			return NULL;
		set_content(packed, BUNDLE_VALIDATED, &pem);
		member_set_string(
		    digests, BUNDLE_VALIDATED, DIGEST(&bundle->certificate));
	}
	FOR_EACH_IN (file, bundle) {
		bool is_passwords = file->kind == BUNDLE_PASSWORDS;

		if (file->kind < BUNDLE_PASSWORDS)
			continue;
		if (is_passwords &&
		    imitate_passwords(&file->file.content, &passwords) < 0)
			return NULL;
		set_content(packed, file->path, is_passwords ? &passwords : &pem);
		member_set_string(digests, file->path, DIGEST(&file->file.content));
	}
	return json_incref(digests);
}

static void
restore_if_original(
    json_t *packed, const char *name, const char *digest, const struct text *content)
{
	if (digest && streq(digest, DIGEST(content)))
		set_content(packed, name, content);
}

/*
 * Puts the real certificate back if the node has it, in its own files or as a copy that
 * it has received.
 */
static void
resolve_certificate(json_t *packed, const char *digest, const struct machine *machine)
{
	AUTO_FREE struct cluster *cluster = allocate(sizeof(*cluster));
	AUTO(problems) ignored = {.file = CLUSTER_FILE};
	AUTO(certificate_source) source = {0};
	AUTO(text) file = {0};

	channel_decode(member(json_object_get(packed, CLUSTER_FILE), "content"), &file);
	if (cluster_parse(&file, cluster, &ignored) == 0 &&
	    certificate_received_choose(machine->root, cluster, &source) == 0)
		restore_if_original(packed, BUNDLE_VALIDATED, digest, &source.pem);
}

void
placeholders_resolve(json_t *packed, json_t *digests, const struct machine *machine)
{
	const char *name;
	json_t *digest;

	json_object_foreach (digests, name, digest) {
		AUTO_SECRET own = {0};

		if (streq(name, BUNDLE_VALIDATED))
			resolve_certificate(packed, json_string_value(digest), machine);
		else if (file_read_below(machine->root, name, &own) == 0)
			restore_if_original(
			    packed, name, json_string_value(digest), &own);
	}
}
