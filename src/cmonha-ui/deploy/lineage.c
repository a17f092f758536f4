#include "deploy/lineage.h"

#include "base/digest.h"
#include "base/member.h"
#include "certificate/pem_bundle.h"
#include "deploy/managed_file.h"

/*
 * This many versions of each name are kept. With all templates the file stays below
 * FILE_LIMIT.
 */
#define VERSIONS_KEPT 1000

bool
lineage_read_applied(
    const struct machine *machine, const char *name, struct text *content)
{
	AUTO_SECRET served = {0};
	const char *pem;

	if (!streq(name, LINEAGE_CERTIFICATE))
		return file_read_below(
			   machine->root, BELOW(CURRENT_LINK "/", name), content) == 0;
	file_read_below(machine->root, SERVED_CERTIFICATE, &served);
	/* The leading comment is skipped, because it is not sent to other nodes. */
	pem = strstr(text_string(&served), "-----BEGIN");
	if (pem)
		text_addf(content, "%s", pem);
	return pem != NULL;
}

static void
observe(const struct machine *machine, const char *name, json_t *lineage)
{
	AUTO_SECRET content = {0};

	if (lineage_read_applied(machine, name, &content))
		lineage_add(lineage, name, &content);
}

json_t *
lineage_observe(const struct machine *machine)
{
	AUTO_FREE char *templates = file_list(BELOW(machine->root, TEMPLATES_APPLIED));
	json_t *lineage = json_object();

	observe(machine, "cluster.conf", lineage);
	observe(machine, PASSWORDS_NAME, lineage);
	observe(machine, LINEAGE_CERTIFICATE, lineage);
	FOR_EACH_WORD (name, templates, "/")
		observe(machine, BELOW("templates/", name), lineage);
	return lineage;
}

/* Returns the index of the digest, or the size of the list if it is missing. */
static size_t
find(const json_t *versions, const char *digest)
{
	size_t at = 0;

	while (at < json_array_size(versions) &&
	       !streq(json_string_value(json_array_get(versions, at)), digest))
		at++;
	return at;
}

static void
add_digest(json_t *lineage, const char *name, const char *digest)
{
	json_t *versions;

	if (!json_object_get(lineage, name))
		json_object_set_new(lineage, name, json_array());
	versions = json_object_get(lineage, name);
	if (find(versions, digest) == json_array_size(versions))
		json_array_append_new(versions, json_string(digest));
	if (json_array_size(versions) > VERSIONS_KEPT)
		json_array_remove(versions, 0);
}

void
lineage_add(json_t *lineage, const char *name, const struct text *content)
{
	add_digest(lineage, name, DIGEST(content));
}

static void
add_all(json_t *lineage, const char *name, const json_t *versions)
{
	FOR_EACH_ITEM (digest, versions)
		if (json_string_length(digest) == DIGEST_LENGTH)
			add_digest(lineage, name, json_string_value(digest));
}

void
lineage_merge(json_t *lineage, const json_t *other)
{
	json_auto_t *copy = json_deep_copy(other);
	const char *name;
	json_t *versions;

	json_object_foreach (copy, name, versions)
		add_all(lineage, name, versions);
}

bool
lineage_has(const json_t *lineage, const char *name, const struct text *content)
{
	const json_t *versions = json_object_get(lineage, name);

	return find(versions, DIGEST(content)) < json_array_size(versions);
}

static bool
is_lineage(json_t *stored)
{
	const char *name;
	json_t *versions;

	json_object_foreach (stored, name, versions) {
		if (!json_array_size(versions))
			return false;
		FOR_EACH_ITEM (digest, versions)
			if (json_string_length(digest) != DIGEST_LENGTH)
				return false;
	}
	return json_is_object(stored);
}

/*
 * Adds the stored lineage. If that is damaged, logs a warning, adds the files in force
 * and returns false. The node has had at least those files, so a sender that lacks them
 * is still stopped.
 */
static bool
load(const struct machine *machine, json_t *lineage)
{
	const char *path = BELOW(machine->root, LINEAGE_FILE);
	json_auto_t *stored = members_read(path), *in_force = NULL;

	lineage_merge(lineage, stored);
	if (is_lineage(stored) || (!file_has_entry(path) && errno == ENOENT))
		return true;
	log_warnx(
	    "warning: %s is damaged or cannot be read, so \"apply --cluster\" knows "
	    "only this node's present files and may take it to be behind; a "
	    "successful apply writes the file again",
	    path);
	in_force = lineage_observe(machine);
	lineage_merge(lineage, in_force);
	return false;
}

json_t *
lineage_read(const struct machine *machine)
{
	json_t *lineage = json_object();

	load(machine, lineage);
	return lineage;
}

void
lineage_store(const struct machine *machine, const json_t *other)
{
	const char *path = BELOW(machine->root, LINEAGE_FILE);
	json_auto_t *lineage = json_object();
	AUTO(plan_file) file = {.wanted = true, .mode = 0600};
	bool is_whole = load(machine, lineage);

	lineage_merge(lineage, other);
	members_print(&file.content, lineage, JSON_COMPACT | JSON_SORT_KEYS);
	/* managed_file_write() would refuse to replace a file that it cannot read. */
	if (!is_whole)
		file_replace(path, &file.content, file.mode);
	else if (json_object_size(other))
		managed_file_write(machine, LINEAGE_FILE, &file);
	else
		file_discard_staged(path);
}

void
lineage_note(const struct machine *machine, const json_t *before)
{
	json_auto_t *after = lineage_observe(machine), *changed = json_object();
	json_auto_t *names = json_deep_copy(before);
	const char *name;
	json_t *ignored;

	json_object_update(names, after);
	json_object_foreach (names, name, ignored) {
		const json_t *then = json_object_get(before, name);
		const json_t *now = json_object_get(after, name);

		/*
		 * Each node makes up its first passwords, and nobody has chosen them.
		 */
		if (json_equal(then, now) || (!then && streq(name, PASSWORDS_NAME)))
			continue;
		add_all(changed, name, then);
		add_all(changed, name, now);
		if (!now)
			add_all(changed, BELOW(LINEAGE_REMOVED, name), then);
	}
	/*
	 * The lineage is stored even without a change, because the file may be damaged,
	 * or a run may have been killed here.
	 */
	lineage_store(machine, changed);
}
