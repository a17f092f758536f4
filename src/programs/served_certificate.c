#include "programs/served_certificate.h"

#define MARK "# A copy made by cmonha-ui; see \"certificate\" in cmonha-ui.conf(5).\n"

void
certificate_update_free(struct certificate_update *update)
{
	pem_free_secret(&update->before);
	text_free(&update->why);
}

bool
served_certificate_is_wanted(const struct cluster *cluster, const struct node *self)
{
	return *cluster->certificate && self && (self->roles & NODE_PROXY);
}

X509 *
served_certificate_read(const struct machine *machine)
{
	AUTO(pem_bundle) bundle = {0};
	AUTO_SECRET content = {0};
	AUTO(text) why = {0};

	if (file_read_below(machine->root, SERVED_CERTIFICATE, &content) < 0 ||
	    pem_bundle_add(&bundle, SERVED_CERTIFICATE, &content, &why) < 0 ||
	    !pem_bundle_leaf(&bundle))
		return NULL;
	return X509_dup(pem_bundle_leaf(&bundle));
}

static bool
is_step_back(const struct machine *machine, const X509 *next)
{
	X509 *present = served_certificate_read(machine);
	bool is = present && pem_is_current(present) && !pem_is_current(next);

	X509_free(present);
	return is;
}

static int
write_copy(const struct machine *machine, const struct text *pem)
{
	const char *path = BELOW(machine->root, SERVED_CERTIFICATE);

	return file_make_parents(path) < 0 ? -1 : file_replace(path, pem, 0600);
}

static bool
is_private(const struct machine *machine)
{
	struct stat status;

	return lstat(BELOW(machine->root, SERVED_CERTIFICATE), &status) == 0 &&
	       (status.st_mode & (S_IRWXG | S_IRWXO)) == 0;
}

int
served_certificate_update(const struct machine *machine, const struct cluster *cluster,
    bool on_request, struct certificate_update *update)
{
	AUTO(certificate_source) source = {0};
	AUTO_SECRET copy = {0};
	const char *path = BELOW(machine->root, cluster->certificate);

	if (certificate_source_load(machine->root, cluster, &source) < 0) {
		text_add(&update->why, &source.why);
		return 0;
	}
	/* Links of an image may lead to the keys of the machine that builds it. */
	for (size_t i = 0; i < source.file_count; i++)
		if (machine_leads_out(machine, BELOW(machine->root, source.files[i])))
			return -1;
	/* An administrator's file that has the name of the copy is served as it is. */
	if (streq(cluster->certificate, SERVED_CERTIFICATE))
		return 0;
	if (!on_request && is_step_back(machine, source.leaf)) {
		text_addf(&update->why, "the certificate in %s %s", path,
		    X509_cmp_current_time(X509_get0_notAfter(source.leaf)) < 0
			? "has expired"
			: "is not valid yet");
		return 0;
	}
	file_read_below(machine->root, SERVED_CERTIFICATE, &update->before);
	text_addf(&copy, MARK "%s", text_string(&source.pem));
	update->changed = !text_equal(&update->before, &copy);
	return update->changed || !is_private(machine) ? write_copy(machine, &copy) : 0;
}

int
served_certificate_undo(
    const struct machine *machine, const struct certificate_update *update)
{
	if (!update->changed)
		return 0;
	return update->before.length ? write_copy(machine, &update->before)
				     : machine_remove(machine, SERVED_CERTIFICATE);
}

int
served_certificate_remove(const struct machine *machine)
{
	AUTO_SECRET content = {0};

	file_read_below(machine->root, SERVED_CERTIFICATE, &content);
	return starts_with(text_string(&content), MARK)
		   ? machine_remove(machine, SERVED_CERTIFICATE)
		   : 0;
}
