#include "apply/host_conf.h"

#include <glob.h>
#include <libgen.h>
#include <stdlib.h>
#include <string.h>

#include "base/file.h"
#include "base/value.h"

#define BETWEEN_WORDS " \t\"'"

void
host_conf_scan(
    struct host_conf *conf, const struct text *content, struct problems *problems)
{
	struct host_line line = {.problems = problems};
	char *copy = copy_string(text_string(content)), *rest = copy;

	while (rest) {
		line.text = value_trim(strsep(&rest, "\n"));
		line.place.line++;
		if (*line.text && *line.text != '#')
			conf->take(conf, &line);
	}
	free(copy);
}

static void
scan_file(struct host_conf *conf, const char *path, struct problems *problems)
{
	struct problems own = {.file = path};
	struct text content = {0};

	conf->files++;
	if (!machine_leads_out(conf->machine, path) &&
	    file_read(path, FILE_LIMIT, &content) == 0)
		host_conf_scan(conf, &content, &own);
	problems_append(problems, &own);
	text_free(&content);
}

static char *
path_beside(const char *file, const char *name)
{
	char *copy = copy_string(file);
	char *path = format_string("%s/%s", dirname(copy), name);

	free(copy);
	return path;
}

void
host_conf_include(
    struct host_conf *conf, const char *pattern, struct problems *problems)
{
	bool selects = conf->ignores && strchr(pattern, '*');
	glob_t found = {0};
	char *path;

	if (!conf->machine)
		return;
	path = *pattern == '/' ? machine_path(conf->machine, pattern)
			       : path_beside(problems->file, pattern);
	glob(path, GLOB_BRACE, NULL, &found);
	for (size_t i = 0; i < found.gl_pathc && conf->files < HOST_CONF_FILES; i++)
		if (!selects || !conf->ignores(basename(found.gl_pathv[i])))
			scan_file(conf, found.gl_pathv[i], problems);
	globfree(&found);
	free(path);
}

char *
host_conf_word(char **text)
{
	char *word = *text + strspn(*text, BETWEEN_WORDS);

	*text = word + strcspn(word, BETWEEN_WORDS);
	if (**text)
		*(*text)++ = '\0';
	return word;
}
