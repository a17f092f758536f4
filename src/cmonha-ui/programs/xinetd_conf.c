#include "programs/xinetd_conf.h"

#include <stdbool.h>
#include <string.h>

#include "deploy/host_conf.h"

#define SERVICE   "cmonhachk"
#define DIRECTORY "/etc/xinetd.d"
#define REMEDY    "; remove it, or set server = systemd in [check]"

struct findings {
	bool in_defaults;
	bool includes;               /* our file is included */
	bool enabled;                /* an "enabled" list names the service */
	struct problems not_enabled; /* reported if no such list names it */
};

/* Checks a line "attribute = value", "+= value" or "-= value" of the defaults. */
static void
check_attribute(const struct host_line *line, struct findings *findings)
{
	char *name = line->text, *equals = strchr(name, '=');
	const char *value;

	if (!equals)
		return;
	value = equals + 1;
	while (equals > name && strchr("+- \t", equals[-1]))
		equals--;
	*equals = '\0';
	if (streq(name, "only_from")) {
		problem_error(line->problems, line->place,
		    "only_from in defaults keeps xinetd from starting cmonhachk, whose "
		    "clients it cannot see (wait = yes)" REMEDY);
	} else if (streq(name, "disabled") && has_word(value, SERVICE)) {
		problem_error(line->problems, line->place,
		    "disabled in defaults has " SERVICE REMEDY);
	} else if (streq(name, "enabled")) {
		findings->enabled = findings->enabled || has_word(value, SERVICE);
		problems_free(&findings->not_enabled);
		findings->not_enabled = (struct problems){.file = line->problems->file};
		problem_error(&findings->not_enabled, line->place,
		    "enabled in defaults lacks " SERVICE
		    ": add it, or set server = systemd in [check]");
	}
}

/* Matches the files that xinetd skips in a directory, and our own file. */
static bool
is_ignored(const char *name)
{
	return strchr(name, '.') || name[strlen(name) - 1] == '~' ||
	       streq(name, SERVICE);
}

static void
include(struct host_conf *conf, char *path, bool directory, struct problems *problems)
{
	struct findings *findings = conf->context;

	while (*path && path[strlen(path) - 1] == '/')
		path[strlen(path) - 1] = '\0';
	if (streq(path, directory ? DIRECTORY : DIRECTORY "/" SERVICE))
		findings->includes = true;
	host_conf_include(conf, BELOW(path, directory ? "/*" : ""), problems);
}

static void
check_line(struct host_conf *conf, const struct host_line *line)
{
	struct findings *findings = conf->context;
	char *rest = line->text;

	if (starts_with(rest, "defaults")) {
		findings->in_defaults = true;
	} else if (*rest == '}') {
		findings->in_defaults = false;
	} else if (findings->in_defaults) {
		check_attribute(line, findings);
	} else if (starts_with(rest, "include")) {
		bool directory = streq(host_conf_word(&rest), "includedir");

		include(conf, host_conf_word(&rest), directory, line->problems);
	}
}

void
xinetd_conf_check(const struct machine *machine, const struct text *content,
    struct problems *problems)
{
	struct findings findings = {0};
	struct host_conf conf = {.machine = machine,
	    .take = check_line,
	    .context = &findings,
	    .ignores = is_ignored};

	host_conf_scan(&conf, content, problems);
	if (findings.enabled)
		problems_free(&findings.not_enabled);
	else
		problems_append(problems, &findings.not_enabled);
	if (!findings.includes)
		problem_error(problems, WHOLE_FILE,
		    "the line \"includedir " DIRECTORY
		    "\" is missing: add it, or set server = systemd in [check]");
}
