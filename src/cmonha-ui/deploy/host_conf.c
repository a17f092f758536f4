#include "deploy/host_conf.h"

#include <glob.h>
#include <libgen.h>
#include <string.h>

#include "base/file.h"
#include "base/value.h"

#define BETWEEN_WORDS " \t\"'"

void
host_conf_scan(
    struct host_conf *conf, const struct text *content, struct problems *problems)
{
	struct host_line line = {.problems = problems};

	FOR_EACH_LINE (text, text_string(content)) {
		line.text = value_trim(text);
		line.place.line++;
		if (*line.text && *line.text != '#')
			conf->take(conf, &line);
	}
}

static void
scan_file(struct host_conf *conf, const char *path, struct problems *problems)
{
	struct problems own = {.file = path};
	AUTO(text) content = {0};

	conf->files++;
	if (!machine_leads_out(conf->machine, path) &&
	    file_read(path, FILE_LIMIT, &content) == 0)
		host_conf_scan(conf, &content, &own);
	problems_append(problems, &own);
}

void
host_conf_include(
    struct host_conf *conf, const char *pattern, struct problems *problems)
{
	bool selects = conf->ignores && strchr(pattern, '*');
	glob_t found = {0};
	const char *path;

	if (!conf->machine)
		return;
	path = *pattern == '/'
		   ? BELOW(conf->machine->root, pattern)
		   : PATH("%s/%s", dirname(PATH("%s", problems->file)), pattern);
	glob(path, GLOB_BRACE, NULL, &found);
	for (size_t i = 0; i < found.gl_pathc && conf->files < HOST_CONF_FILES; i++)
		if (!selects || !conf->ignores(basename(found.gl_pathv[i])))
			scan_file(conf, found.gl_pathv[i], problems);
	globfree(&found);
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
