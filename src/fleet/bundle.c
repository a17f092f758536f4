#include "fleet/bundle.h"

#include "base/member.h"
#include "fleet/channel.h"
#include "host/certificate_paths.h"
#include "host/certificate_source.h"
#include "deploy/managed_file.h"

static void
add(struct bundle *bundle, enum bundle_kind kind, const char *path)
{
	FOR_EACH_IN (file, bundle)
		if (streq(file->path, path))
			return;
	bundle->at[bundle->count++] =
	    (struct bundle_file){.path = copy_string(path), .kind = kind};
}

/* All but the certificate, which may be in one file or in two. */
static void
add_fixed(struct bundle *bundle, const struct cluster *cluster)
{
	AUTO(plan) plan = {0};

	plan_begin(&plan);
	add(bundle, BUNDLE_CLUSTER, CLUSTER_FILE);
	FOR_EACH_FILE (file, &plan)
		if (file->rendered && file->service != SERVICE_OLD_PORT_SOCKET)
			add(bundle, BUNDLE_TEMPLATE,
			    BELOW(TEMPLATES_OWN "/", file->name));
	add(bundle, BUNDLE_TEMPLATE, TEMPLATES_OWN "/" NO_LEADER_PAGE);
	if (cluster->stats)
		add(bundle, BUNDLE_PASSWORDS, PASSWORDS_FILE);
}

void
bundle_free(struct bundle *bundle)
{
	FOR_EACH_IN (file, bundle) {
		free(file->path);
		plan_file_free(&file->file);
	}
	bundle->count = 0;
}

int
bundle_read(
    const struct bundle *bundle, const struct machine *machine, struct bundle *copy)
{
	int result = 0;

	FOR_EACH_IN (file, bundle)
		add(copy, file->kind, file->path);
	FOR_EACH_IN (file, copy)
		result |= managed_file_read(machine, file->path, &file->file);
	return result;
}

int
bundle_collect(
    const struct cluster *cluster, const struct machine *machine, struct bundle *bundle)
{
	AUTO(certificate_source) source = {0};
	AUTO(bundle) names = {0};

	add_fixed(&names, cluster);
	if (*cluster->certificate &&
	    certificate_source_load(machine->root, cluster, &source) < 0)
		return log_warnx("%s", text_string(&source.why));
	FOR_EACH (path, source.files, source.file_count)
		add(&names, BUNDLE_CERTIFICATE, *path);
	return bundle_read(&names, machine, bundle);
}

int
bundle_write(const struct bundle *bundle, const struct machine *machine)
{
	int result = 0;

	FOR_EACH_IN (file, bundle) {
		AUTO(plan_file) present = {0};

		if (managed_file_read(machine, file->path, &present) < 0)
			result = -1;
		else if (!bundle_file_equal(&present, &file->file))
			result |= managed_file_write(machine, file->path, &file->file);
	}
	return result;
}

bool
bundle_make_passwords(struct bundle *bundle)
{
	struct passwords passwords;

	FOR_EACH_IN (file, bundle) {
		if (file->kind != BUNDLE_PASSWORDS || file->file.wanted)
			continue;
		passwords_generate(&passwords);
		passwords_format(&passwords, &file->file.content);
		file->file.wanted = true;
		return true;
	}
	return false;
}

static mode_t
limit_mode(const struct bundle_file *file, mode_t mode)
{
	const struct text *content = &file->file.content;
	static const char key[] = "PRIVATE KEY";

	if (file->kind == BUNDLE_PASSWORDS ||
	    memmem(text_string(content), content->length, key, strlen(key)))
		return 0600;
	/* Its group is not copied, so what was only for that group is only for root. */
	return mode & S_IROTH ? 0644 : 0600;
}

json_t *
bundle_pack(const struct bundle *bundle)
{
	json_t *packed = json_object();

	FOR_EACH_IN (file, bundle)
		if (file->file.wanted)
			json_object_set_new_nocheck(packed, file->path,
			    json_pack("{s:i, s:o}", "mode",
				(int)limit_mode(file, file->file.mode), "content",
				channel_encode(&file->file.content)));
	return packed;
}

/* A key that is not sent is left alone: it may be that of another program. */
static void
add_sent_certificate(
    struct bundle *bundle, const struct cluster *cluster, const json_t *packed)
{
	struct key_paths keys;

	if (!*cluster->certificate)
		return;
	add(bundle, BUNDLE_CERTIFICATE, cluster->certificate);
	certificate_key_paths(cluster, &keys);
	FOR_EACH_IN (key, &keys)
		if (json_object_get(packed, *key))
			add(bundle, BUNDLE_CERTIFICATE, *key);
}

int
bundle_unpack(const json_t *packed, struct bundle *bundle)
{
	AUTO_FREE struct cluster *cluster = allocate(sizeof(*cluster));
	AUTO(problems) problems = {.file = CLUSTER_FILE};
	AUTO(text) source = {0};
	size_t count = 0;

	if (!channel_decode(
		member(json_object_get(packed, CLUSTER_FILE), "content"), &source))
		return log_warnx("the files that were sent lack " CLUSTER_FILE);
	if (cluster_parse(&source, cluster, &problems) < 0) {
		problems_print(&problems);
		return -1;
	}
	add_fixed(bundle, cluster);
	add_sent_certificate(bundle, cluster, packed);
	FOR_EACH_IN (file, bundle) {
		const json_t *sent = json_object_get(packed, file->path);

		file->file.wanted =
		    channel_decode(member(sent, "content"), &file->file.content);
		file->file.mode =
		    limit_mode(file, (mode_t)member_integer(sent, "mode"));
		count += file->file.wanted;
	}
	if (count != json_object_size(packed))
		return log_warnx("a file was sent that cmonha-ui " CMONHA_VERSION
				 " does not use with this cluster file; install the "
				 "same version on all nodes");
	return 0;
}

bool
bundle_file_equal(const struct plan_file *a, const struct plan_file *b)
{
	return a->wanted == b->wanted && text_equal(&a->content, &b->content);
}

const char *
bundle_file_name(const struct bundle_file *file)
{
	return file->kind == BUNDLE_TEMPLATE ? file->path + strlen(CONFIG_DIRECTORY "/")
					     : strrchr(file->path, '/') + 1;
}

bool
bundle_file_read_applied(const struct bundle_file *file, const struct machine *machine,
    struct plan_file *applied)
{
	if (file->kind == BUNDLE_CLUSTER)
		return managed_file_read(machine, CLUSTER_FILE_APPLIED, applied) == 0 &&
		       applied->wanted;
	return file->kind == BUNDLE_TEMPLATE &&
	       machine_has(machine, TEMPLATES_APPLIED) &&
	       managed_file_read(machine,
		   BELOW(TEMPLATES_APPLIED, strrchr(file->path, '/')), applied) == 0;
}
