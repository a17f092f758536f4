#include "plan/template_age.h"

#include <dirent.h>
#include <stdlib.h>
#include <string.h>

#include "base/file.h"
#include "base/value.h"

#define LINES_MAX 1000

#define NO_LEADER_PAGE "no-leader.http"

#define LETTERS   "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
#define IN_A_NAME LETTERS "0123456789_-"

/* The lines of a template, without blanks around them; empty ones do not count. */
struct lines {
	struct text text; /* cut into them */
	const char *at[LINES_MAX];
	size_t count;
};

static bool
read_lines(const char *path, struct lines *lines)
{
	char *rest, *line;

	lines->count = 0;
	text_clear(&lines->text);
	if (file_read(path, FILE_LIMIT, &lines->text) < 0)
		return false;
	rest = lines->text.data;
	while (rest && lines->count < LINES_MAX && (line = strsep(&rest, "\n")))
		if (*(line = value_trim(line)))
			lines->at[lines->count++] = line;
	return true;
}

/* How many lines of `a` are not in `b`. */
static size_t
count_missing(const struct lines *a, const struct lines *b)
{
	size_t missing = a->count;

	for (size_t i = 0; i < a->count; i++)
		for (size_t j = 0; j < b->count; j++)
			if (strcmp(a->at[i], b->at[j]) == 0) {
				missing--;
				break;
			}
	return missing;
}

/* How much was edited, if it was copied from there; SIZE_MAX: not even half is of it.
 */
static size_t
distance(const struct lines *own, const struct lines *from)
{
	size_t removed = count_missing(from, own);

	return 2 * removed > from->count ? SIZE_MAX
					 : removed + count_missing(own, from);
}

/*
 * Each name between line feeds: the first word of each line, which is a setting of the
 * program that reads the file, or all variables.
 */
static void
list_names(const struct lines *lines, bool variables, struct text *names)
{
	for (size_t i = 0; i < lines->count; i++) {
		const char *at = lines->at[i];

		if (!variables)
			text_addf(names, "\n%.*s\n", (int)strspn(at, IN_A_NAME), at);
		while (variables && (at = strstr(at, "{{"))) {
			at += 2 + strspn(at + 2, "#^ ");
			text_addf(
			    names, "\n{{%.*s}}\n", (int)strspn(at, IN_A_NAME), at);
		}
	}
}

/* Appends those that only `packaged` has, for people. */
static void
list_missing(const struct lines *packaged, const struct lines *own, bool variables,
    struct text *missing)
{
	struct text wanted = {0}, known = {0};
	char *rest, *name;

	list_names(packaged, variables, &wanted);
	list_names(own, variables, &known);
	text_addf(&known, "\n\n\n{{}}\n"); /* of lines and tags without a name */
	rest = wanted.data;
	while (rest && (name = strsep(&rest, "\n"))) {
		char *whole = format_string("\n%s\n", name);

		if (!strstr(known.data, whole)) {
			text_addf(missing, "%s%s", missing->length ? ", " : "", name);
			text_addf(&known, "%s", whole);
		}
		free(whole);
	}
	text_free(&wanted);
	text_free(&known);
}

/* The template of that name in the versions before this one. */
struct released {
	char *version; /* NULL: none is as near as the packaged one */
	char *path;
	size_t distance;
	bool is_unchanged;
};

/* Finds the one that `own` is nearer to than `least`; of equals the newest. */
static struct released
find_released(
    const char *directory, const char *name, const struct lines *own, size_t least)
{
	struct released nearest = {.distance = least};
	struct lines *lines = allocate(sizeof(*lines));
	struct dirent **versions;
	int count = scandir(directory, &versions, NULL, versionsort);
	bool found = count >= 0;

	while (count-- > 0) {
		char *path =
		    format_string("%s/%s/%s", directory, versions[count]->d_name, name);
		size_t apart =
		    read_lines(path, lines) ? distance(own, lines) : SIZE_MAX;

		if (apart < nearest.distance) {
			free(nearest.version);
			free(nearest.path);
			nearest = (struct released){
			    copy_string(versions[count]->d_name), copy_string(path),
			    apart, apart == 0 && own->count == lines->count};
		}
		free(path);
		free(versions[count]);
	}
	if (found)
		free(versions);
	text_free(&lines->text);
	free(lines);
	return nearest;
}

static void
report(const char *path, const char *packaged, const struct released *from,
    const struct text *missing, struct problems *problems)
{
	struct problems own = {.file = path};
	const char *lacks = missing->length ? ", and lacks " : "";

	if (from->is_unchanged)
		problem_warning(&own, (struct place){0},
		    "is the unchanged template of version %s%s%s: remove it, and \"cmonha-ui apply\" uses %s",
		    from->version, lacks, text_string(missing), packaged);
	else
		problem_warning(&own, (struct place){0},
		    "was copied from version %s%s%s: copy %s again, and repeat your changes, "
		    "which \"diff %s %s\" shows",
		    from->version, lacks, text_string(missing), packaged, from->path,
		    path);
	problems_append(problems, &own);
}

static void
check(const char *path, const char *name, const struct host_facts *facts,
    struct problems *problems)
{
	char *packaged_path = format_string("%s/%s", facts->templates_packaged, name);
	struct lines *own = allocate(sizeof(*own)), *packaged = allocate(sizeof(*own));
	struct released from = {NULL};
	struct text missing = {0};

	if (read_lines(path, own) && read_lines(packaged_path, packaged))
		from = find_released(
		    facts->templates_released, name, own, distance(own, packaged));
	if (from.version) {
		/* The words of a page are no settings. */
		if (strcmp(name, NO_LEADER_PAGE) != 0)
			list_missing(packaged, own, false, &missing);
		if (!missing.length)
			list_missing(packaged, own, true, &missing);
		report(path, packaged_path, &from, &missing, problems);
	}
	text_free(&missing);
	text_free(&packaged->text);
	text_free(&own->text);
	free(from.version);
	free(from.path);
	free(packaged_path);
	free(packaged);
	free(own);
}

void
template_age_check(
    const struct plan *plan, const struct host_facts *facts, struct problems *problems)
{
	char *page = format_string("%s/" NO_LEADER_PAGE, facts->templates_own);

	for (size_t i = 0; i < plan->file_count; i++) {
		const struct plan_file *file = &plan->files[i];

		if (file->template)
			check(file->template, file->name, facts, problems);
	}
	if (facts->no_leader_own && plan->services[SERVICE_HAPROXY])
		check(page, NO_LEADER_PAGE, facts, problems);
	free(page);
}
