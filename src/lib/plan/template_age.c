#include "plan/template_age.h"

#include <dirent.h>

#include "base/file.h"
#include "base/member.h"
#include "base/value.h"

#define IN_A_NAME "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-"

#define CORRECTIONS "; \"diff %s %s\" shows the corrections that it lacks"

/*
 * The fixed version of earlier templates is the default of vrrp_version, so it does not
 * make them outdated. preflight/vrrp_version.h reports one that contradicts the key.
 */
static const char *
normalize(const char *line)
{
	return streq(line, "version {{vrrp_version}}") ? "version 3" : line;
}

/* Returns an object that maps each non-empty line to how often the file has it. */
static json_t *
read_lines(const char *path)
{
	json_t *lines = json_object();
	AUTO(text) content = {0};

	file_read(path, FILE_LIMIT, &content);
	FOR_EACH_LINE (written, text_string(&content)) {
		const char *line = normalize(value_trim(written));

		if (*line)
			json_object_set_new_nocheck(lines, line,
			    json_integer(
				json_integer_value(json_object_get(lines, line)) + 1));
	}
	return lines;
}

/* Counts the lines of `a` that are not in `b`, or all of them if `b` is NULL. */
static size_t
count_missing(json_t *a, const json_t *b)
{
	size_t missing = 0;
	const char *line;
	json_t *count;

	json_object_foreach (a, line, count)
		if (!json_object_get(b, line))
			missing += (size_t)json_integer_value(count);
	return missing;
}

/*
 * Returns how many lines were edited if `own` was copied from `from`, or SIZE_MAX if
 * less than half of `from` remains.
 */
static size_t
distance(json_t *own, json_t *from)
{
	size_t removed = count_missing(from, own), all = count_missing(from, NULL);

	return !all || 2 * removed > all ? SIZE_MAX
					 : removed + count_missing(own, from);
}

/* Returns whether `a` has a line that `b` lacks, other than a comment of fixed text. */
static bool
has_other_setting(json_t *a, const json_t *b)
{
	const char *line;
	json_t *count;

	json_object_foreach (a, line, count) {
		bool is_comment = starts_with(line, "# ") && !strstr(line, "{{");

		if (!is_comment && !json_equal(count, json_object_get(b, line)))
			return true;
	}
	return false;
}

static void
add_name(json_t *names, const char *at, bool is_variable)
{
	int length = (int)strspn(at, IN_A_NAME);
	AUTO_FREE char *name =
	    format_string(is_variable ? "{{%.*s}}" : "%.*s", length, at);

	if (length)
		member_set_bool(names, name, true);
}

/*
 * Lists the first word of each line, which is a setting of the file's program. With
 * `variables`, lists all template variables instead.
 */
static json_t *
list_names(json_t *lines, bool variables)
{
	json_t *names = json_object(), *count;
	const char *line;

	json_object_foreach (lines, line, count) {
		if (!variables)
			add_name(names, line, false);
		for (const char *at = line; variables && (at = strstr(at, "{{"));
		     at += 2)
			add_name(names, at + 2 + strspn(at + 2, "#^ "), true);
	}
	return names;
}

/* Appends the names that only `packaged` has, as part of a message. */
static void
list_missing(json_t *packaged, json_t *own, bool variables, struct text *missing)
{
	json_auto_t *wanted = list_names(packaged, variables),
		    *known = list_names(own, variables);
	const char *name;
	json_t *unused;

	json_object_foreach (wanted, name, unused)
		if (!json_object_get(known, name))
			text_addf(missing, "%s%s",
			    missing->length ? ", " : ", and lacks ", name);
}

/*
 * Returns the version whose template is nearest to `own`, or NULL if no distance is
 * below `least`. The newest version wins a tie.
 */
static char *
find_release(const char *directory, const char *name, json_t *own, size_t least)
{
	AUTO_FREE struct dirent **versions = NULL;
	char *nearest = NULL;

	if (least == 0) /* This holds for every packaged template. */
		return NULL;
	for (int i = scandir(directory, &versions, NULL, versionsort); i-- > 0;) {
		json_auto_t *lines =
		    read_lines(PATH("%s/%s/%s", directory, versions[i]->d_name, name));
		size_t apart = distance(own, lines);

		if (apart < least) {
			least = apart;
			free(nearest);
			nearest = copy_string(versions[i]->d_name);
		}
		free(versions[i]);
	}
	return nearest;
}

char *
template_age_release(const char *path, const char *name, const struct host_facts *facts)
{
	json_auto_t *own = read_lines(path),
		    *packaged =
			read_lines(PATH("%s/%s", facts->templates_packaged, name));

	return find_release(
	    facts->templates_released, name, own, distance(own, packaged));
}

static void
check(const char *path, const char *name, const struct host_facts *facts,
    struct problems *problems)
{
	const char *packaged_path = PATH("%s/%s", facts->templates_packaged, name),
		   *released_path;
	json_auto_t *own = read_lines(path), *packaged = read_lines(packaged_path),
		    *released = NULL;
	AUTO_FREE char *version = template_age_release(path, name, facts);
	AUTO(text) missing = {0};

	if (!version || !json_object_size(packaged))
		return;
	released_path = PATH("%s/%s/%s", facts->templates_released, version, name);
	released = read_lines(released_path);
	if (!has_other_setting(released, packaged) &&
	    !has_other_setting(packaged, released))
		return;
	/* The words of a page are not settings. */
	if (!streq(name, NO_LEADER_PAGE))
		list_missing(packaged, own, false, &missing);
	if (!missing.length)
		list_missing(packaged, own, true, &missing);
	if (json_equal(own, released))
		problem_warning(problems, IN_FILE(path),
		    "is the unchanged template of version %s%s: remove it, and "
		    "\"cmonha-ui apply\" uses %s" CORRECTIONS,
		    version, text_string(&missing), packaged_path, released_path,
		    packaged_path);
	else
		problem_warning(problems, IN_FILE(path),
		    "was copied from version %s%s: copy %s again, and repeat your "
		    "changes, which \"diff %s %s\" shows" CORRECTIONS,
		    version, text_string(&missing), packaged_path, released_path, path,
		    released_path, packaged_path);
}

void
template_age_check(
    const struct plan *plan, const struct host_facts *facts, struct problems *problems)
{
	FOR_EACH_FILE (file, plan)
		if (file->template)
			check(file->template, file->name, facts, problems);
	if (facts->no_leader_own && plan->services[SERVICE_HAPROXY])
		check(BELOW(facts->templates_own, "/" NO_LEADER_PAGE), NO_LEADER_PAGE,
		    facts, problems);
}
