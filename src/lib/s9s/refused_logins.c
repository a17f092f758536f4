#include "s9s/refused_logins.h"

#include <fcntl.h>
#include <inttypes.h>

#include "base/failed_reads.h"
#include "base/file.h"
#include "base/member.h"

#define OTHERS_NAME "/s9s-others.json"

static const char *const directories[] = {RUNTIME_DIRECTORY, STATE_DIRECTORY};

void
refused_logins_init(struct refused_logins *refusals, const struct config *config)
{
	*refusals = (struct refused_logins){
	    .config = config, .others = json_object(), .accepted = NEVER};
}

void
refused_logins_free(struct refused_logins *refusals)
{
	json_decref(refusals->others);
}

static uint64_t
stamp_files(const char *root)
{
	uint64_t stamp = 0;

	FOR_EACH_OF (directory, directories)
		stamp += file_stamp(PATH("%s%s" REFUSAL_NAME, root, *directory)) +
			 file_stamp(PATH("%s%s" OTHERS_NAME, root, *directory)) +
			 file_stamp(PATH("%s%s" ACCEPTED_NAME, root, *directory));
	return stamp;
}

/*
 * Writes a file in both directories, with the modification time `at`. This avoids
 * file_replace(), because a full disk still takes an empty file, which is enough to
 * remember a refusal. Only root can write to these directories.
 */
static void
store(struct refused_logins *refusals, const char *name, const struct text *content,
    int64_t at)
{
	const char *root = refusals->config->root;
	const struct timespec date = {at / 1000, at % 1000 * 1000000};

	if (!refusals->config->root_lists)
		return;
	FOR_EACH_OF (directory, directories) {
		const char *path = PATH("%s%s%s", root, *directory, name);
		AUTO_CLOSE int fd = open(
		    path, O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0600);

		if (fd < 0 || file_write_descriptor(fd, content) < 0)
			log_warn("%s: cannot write", path);
		if (fd >= 0 && futimens(fd, (struct timespec[]){date, date}) == 0)
			fsync(fd);
	}
	refusals->stamp = stamp_files(root);
}

static void
store_sum(struct refused_logins *refusals, const char *name, uint64_t sum, int64_t at)
{
	AUTO(text) content = {0};

	text_addf(&content, "%016" PRIx64 "\n", sum);
	store(refusals, name, &content, at);
}

static void
store_others(struct refused_logins *refusals)
{
	AUTO(text) content = {0};

	members_print(&content, refusals->others, JSON_COMPACT);
	store(refusals, OTHERS_NAME, &content, clock_wall());
}

static void
store_accepted(struct refused_logins *refusals, const struct login *login)
{
	refusals->accepted_sum = login->sum;
	store_sum(refusals, ACCEPTED_NAME, login->sum, clock_wall());
}

/*
 * Returns the contents of the first copy of a file that is not empty, or else "". The
 * caller frees the result.
 */
static char *
recall(const char *root, const char *name)
{
	AUTO(text) content = {0};

	FOR_EACH_OF (directory, directories)
		if (!content.length)
			file_read(PATH("%s%s%s", root, *directory, name), FILE_LIMIT,
			    &content);
	return copy_string(text_string(&content));
}

/* Unchanged files are not read again, as they may lack what could not be written. */
void
refused_logins_load(struct refused_logins *refusals, const struct login *login)
{
	const struct config *config = refusals->config;
	AUTO_FREE char *sum = NULL, *others = NULL, *accepted = NULL;
	json_auto_t *read = NULL;
	COLLECT_FAILED_READS(failed);

	if (!config->root_lists || refusals->stamp == stamp_files(config->root))
		return;
	refusals->stamp = stamp_files(config->root);
	others = recall(config->root, OTHERS_NAME);
	sum = recall(config->root, REFUSAL_NAME);
	accepted = recall(config->root, ACCEPTED_NAME);
	refusals->at = s9s_result_find_refusal(config->root);
	/* Until the files can be read, an unknown refusal counts against this login. */
	if (failed_reads_report(&failed)) {
		refusals->stamp = UINT64_MAX;
		if (!refusals->sum)
			refusals->sum = login->sum;
		return;
	}
	read = json_loads(others, 0, NULL);
	json_object_clear(refusals->others);
	json_object_update(refusals->others, read);
	refusals->sum = strtoull(sum, NULL, 16);
	if (refusals->at && !*sum) {
		refusals->sum = login->sum;
		store_sum(refusals, REFUSAL_NAME, refusals->sum, refusals->at);
	}
	refusals->accepted_sum = strtoull(accepted, NULL, 16);
	if (!*accepted &&
	    file_exists(BELOW(config->root, STATE_DIRECTORY ACCEPTED_NAME)))
		store_accepted(refusals, login);
}

void
refused_logins_note_refusal(struct refused_logins *refusals, const struct login *login)
{
	refusals->at = clock_wall();
	refusals->sum = login->sum;
	store_sum(refusals, REFUSAL_NAME, refusals->sum, refusals->at);
}

void
refused_logins_forget(struct refused_logins *refusals)
{
	const struct config *config = refusals->config;
	bool has_changed = false;
	const char *name;
	json_t *other;

	if (refusals->at && config->root_lists) {
		FOR_EACH_OF (directory, directories)
			file_remove(
			    PATH("%s%s" REFUSAL_NAME, config->root, *directory));
		refusals->stamp = stamp_files(config->root);
	}
	refusals->at = 0;
	refusals->accepted = clock_now();
	json_object_foreach (refusals->others, name, other) {
		has_changed |= json_object_del(other, "counts") == 0;
		json_object_del(other, "barred");
	}
	if (has_changed)
		store_others(refusals);
}

void
refused_logins_note_success(struct refused_logins *refusals, const struct login *login)
{
	refused_logins_forget(refusals);
	if (refusals->accepted_sum != login->sum)
		store_accepted(refusals, login);
}

bool
refused_logins_has_worked(
    const struct refused_logins *refusals, const struct login *login)
{
	return !refusals->at && refusals->accepted_sum == login->sum;
}

/*
 * A refusal's date is used only to tell it from the next one. Whether it is older than
 * this node's last success is judged once, by its age. So the nodes' clocks need not
 * agree.
 */
bool
refused_logins_note_node(
    struct refused_logins *refusals, const char *name, const json_t *status)
{
	const json_t *refusal = member(status, "s9s.refusal");
	json_int_t at = member_integer(refusal, "at_ms");

	/* A check without a cluster file, as in a reinstallation, reads no record. */
	if (status && !json_is_null(member(status, "checksum")) &&
	    at != member_integer(json_object_get(refusals->others, name), "at_ms")) {
		bool counts = at && (refusals->accepted == NEVER ||
					member_integer(refusal, "ago_ms") <=
					    clock_now() - refusals->accepted);

		json_object_set_new(refusals->others, name,
		    json_pack("{s:I, s:o*}", "at_ms", at, "counts",
			counts ? json_true() : NULL));
		store_others(refusals);
	}
	return member_is_true(json_object_get(refusals->others, name), "counts");
}

/*
 * The mark `barred` ends together with its refusal, because that node's next refusal
 * may be one of the new password.
 */
void
refused_logins_note_bar(struct refused_logins *refusals, const struct login *login)
{
	const char *name;
	json_t *other;

	json_object_foreach (refusals->others, name, other)
		if (login->has_password && member_is_true(other, "counts") &&
		    !member(other, "barred")) {
			member_set_integer(other, "barred", (json_int_t)login->sum);
			store_others(refusals);
		}
}

bool
refused_logins_is_corrected(
    const struct refused_logins *refusals, const char *name, const struct login *login)
{
	json_int_t barred =
	    member_integer(json_object_get(refusals->others, name), "barred");

	return login->has_password && barred && barred != (json_int_t)login->sum;
}
